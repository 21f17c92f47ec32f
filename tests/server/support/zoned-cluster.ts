/** Real `serve` processes, for the tests of zones. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { APPLICATION } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { LOOPBACK } from '../../support/real-nodes';
import { ServeProcess, type StartOptions } from '../lsm/serve-process';

/** Frequent scrapes of several nodes would take most of the CPU. */
const POLL_MS = 200;

export class ZonedCluster {
  readonly nodes: ServeProcess[] = [];

  async add(count: number): Promise<ServeProcess[]> {
    for (let i = 0; i < count; i++) {
      const node = new ServeProcess(`node${this.nodes.length + 1}`, POLL_MS);
      node.port = await freePort();
      this.nodes.push(node);
    }
    return this.nodes.slice(-count);
  }

  /** Returns the options of a node that joins through the given nodes. */
  options(
    seeds: readonly ServeProcess[],
    flags: readonly string[],
    application = APPLICATION,
  ): StartOptions {
    const join = seeds.flatMap((seed) => ['--join', addressOf(seed)]);
    return { application, storage: 'kind: log', timeout: '5s', serveFlags: [...join, ...flags] };
  }

  async owners(node: ServeProcess, ...words: string[]): Promise<string> {
    const command = [APPLICATION, 'owners', ...words, '--host', LOOPBACK, '--port', `${node.port}`];
    return (await promisify(execFile)(process.execPath, command)).stdout;
  }

  async remove(): Promise<void> {
    for (const node of this.nodes) await node.remove();
  }
}

export function addressOf({ port }: ServeProcess): string {
  return `${LOOPBACK}:${port}`;
}
