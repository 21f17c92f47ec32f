/** Logs the status of the nodes that a proxy contacts, and selects its seeds. */

import { addressOf } from '../../../host/base/contact';
import type { Seed } from '../../../node/cluster/seeds';
import { CONNECTION_REFUSED } from '../../../server/client/client-socket';
import type { ServeLog } from '../serve/serve-log';

export class NodeWatcher {
  /** The addresses from `--join`. Once a node has responded, unused ports of ranges are left out. */
  seeds: readonly string[];
  private readonly joined: readonly string[];
  /** The ports of `--join` ranges at which no node has responded yet. */
  private readonly unused: Set<string>;
  private readonly problems = new Map<string, string>();
  private isReady = false;

  /** @param client the command that connects to the proxy */
  constructor(
    seeds: readonly Seed[],
    private readonly log: ServeLog,
    private readonly client: string,
  ) {
    this.joined = seeds.map(addressOf);
    this.seeds = this.joined;
    this.unused = new Set(seeds.filter(({ origin }) => origin === 'range').map(addressOf));
  }

  /** @param problem undefined if the node has responded */
  onStatus(node: string, problem: string | undefined): void {
    const { log, problems, unused } = this;
    if (problem === undefined) this.onResponse(node);
    else if (
      problem !== problems.get(node) &&
      !(problem === CONNECTION_REFUSED && unused.has(node))
    ) {
      problems.set(node, problem);
      log.write('unanswered', `${node}: ${problem}; retrying`);
    }
  }

  private onResponse(node: string): void {
    const { log, problems, unused, client } = this;
    if (problems.delete(node)) log.write('answered', `${node} is responding`);
    unused.delete(node);
    this.seeds = this.joined.filter((seed) => !unused.has(seed));
    if (this.isReady) return;
    this.isReady = true;
    log.write('started', `proxy is ready for clients: ${client}. Press Ctrl-C to stop.`);
  }
}
