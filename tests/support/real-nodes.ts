import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as poll } from 'node:timers/promises';
import { RunningNode, type ServeOptions } from '../../src/server/running-node';
import { defaultSettings } from '../../src/server/config/settings';
import { freePort } from './free-port';

export const LOOPBACK = '127.0.0.1';

/** Real nodes in this process, each with a temporary data directory. Call `end` to clean up. */
export class RealNodes {
  readonly ports: number[] = [];
  private readonly folder = mkdtempSync(join(tmpdir(), 'ringsim-nodes-'));
  private readonly running: RunningNode[] = [];

  /** Starts a node. `node1` bootstraps the cluster, and the others join it. */
  async start(number: number, options: Partial<ServeOptions> = {}): Promise<RunningNode> {
    const port = await freePort();
    const node = await RunningNode.start({
      id: `node${number}`,
      host: LOOPBACK,
      port,
      directory: join(this.folder, String(number)),
      join: number === 1 ? [] : [{ host: LOOPBACK, port: this.ports[0]! }],
      settings: defaultSettings(),
      log: () => undefined,
      onPeerFailure: () => undefined,
      onExit: () => undefined,
      ...options,
    });
    this.ports.push(port);
    this.running.push(node);
    return node;
  }

  /** Starts a cluster, and waits until all of its nodes are healthy ring owners. */
  async startSettled(count: number): Promise<void> {
    for (let number = 1; number <= count; number++) await this.start(number);
    const isReady = (node: RunningNode) =>
      node.status().ring?.owners.length === count && node.healthProblem() === undefined;
    while (!this.running.every(isReady)) await poll(20);
  }

  /** Stops all nodes but keeps their data directories. */
  async stop(): Promise<void> {
    for (const node of this.running.splice(0)) await node.stop();
  }

  async end(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }
}
