/**
 * Rolls a cluster between this release and the previous one, so it needs the git history.
 * `STORAGE=lsm` selects that engine.
 */

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { ServeProcess, type StartOptions } from '../server/lsm/serve-process';
import { LOOPBACK } from '../support/real-nodes';
import { applicationOf, type Release } from './support/releases';

const STORAGE = process.env['STORAGE'] ?? 'log';
/** Enough for every node to be the primary replica of some deleted keys. */
const KEYS_PER_ROUND = 9;
/** Frequent scrapes of several clusters would take most of the CPU. */
const POLL_MS = 300;
const SIZE = 3;
const PASSWORD = 'rollback';
const DAY_MS = 86_400_000;

// Longer than a wait of `ServeProcess`, which reports the node's log and lets the test clean up.
jest.setTimeout(420_000);

/** What clients should see. */
class Expected {
  /** Null stands for a deleted or expired key. */
  readonly values = new Map<string, string | null>();
  readonly expiresAt = new Map<string, number>();

  get keys(): string[] {
    return [...this.values].flatMap(([key, value]) => (value === null ? [] : [key])).sort();
  }
}

class Cluster {
  readonly nodes: ServeProcess[];
  readonly first: ServeProcess;
  readonly expected = new Expected();
  private readonly releases = new Map<ServeProcess, Release>();
  private readonly passwordFlags: string[] = [];
  private round = 0;

  constructor() {
    this.nodes = Array.from({ length: SIZE }, (_, i) => new ServeProcess(`node${i + 1}`, POLL_MS));
    this.first = this.nodes[0]!;
    const file = join(this.first.folder, 'password');
    writeFileSync(file, PASSWORD, { mode: 0o600 });
    this.passwordFlags.push('--password-file', file);
  }

  /** Stops the nodes if they run, starts them with a release, and waits for the whole cluster. */
  async restart(release: Release, nodes = this.nodes): Promise<void> {
    for (const node of nodes) await node.kill('SIGTERM');
    for (const node of nodes) {
      this.releases.set(node, release);
      await node.spawn(this.startOptions(node, release));
    }
    const settled = { ringsim_members: SIZE, ringsim_owners: SIZE, ringsim_moves: 0 };
    for (const node of this.nodes) {
      for (const [name, value] of Object.entries(settled))
        await node.until(async () => (await node.metric(name)) === value);
      await node.untilHealthy();
    }
  }

  /** Writes, deletes and expires new keys through every node. */
  async write(): Promise<void> {
    const { values, expiresAt } = this.expected;
    this.round++;
    for (let i = 0; i < KEYS_PER_ROUND; i++) {
      const id = `${this.round}:${i}`;
      const deadline = Date.now() + DAY_MS;
      const count = Number(values.get('counter') ?? 0) + 1;
      await this.withClient(this.nodes[i % this.nodes.length]!, async (client) => {
        await client.set(`value:${id}`, id);
        await client.set(`ttl:${id}`, id, 'PXAT', deadline);
        await client.set(`expired:${id}`, id, 'PX', 1);
        await client.set(`deleted:${id}`, id);
        await client.del(`deleted:${id}`);
        expect(await client.incr('counter')).toBe(count);
      });
      values.set(`value:${id}`, id).set(`ttl:${id}`, id).set('counter', String(count));
      values.set(`expired:${id}`, null).set(`deleted:${id}`, null);
      expiresAt.set(`ttl:${id}`, deadline);
    }
  }

  async untilPurged(): Promise<void> {
    for (const node of this.nodes)
      await node.until(async () => (await node.metric('ringsim_tombstones')) === 0);
  }

  async verify(): Promise<void> {
    const { values, expiresAt, keys } = this.expected;
    for (const node of this.nodes) {
      await this.withClient(node, async (client) => {
        expect(await readEach(values, (key) => client.get(key))).toEqual(values);
        expect(await readEach(expiresAt, (key) => client.pexpiretime(key))).toEqual(expiresAt);
        const pages = (await client.scanStream({ count: 1_000 }).toArray()) as string[][];
        expect(pages.flat().sort()).toEqual(keys);
      });
    }
  }

  /** Dumps the cluster with the first node's release. */
  async dump(): Promise<void> {
    const { folder, port } = this.first;
    const application = applicationOf(this.releases.get(this.first)!);
    const flags = ['--out', join(folder, 'dump.jsonl'), '--host', LOOPBACK, '--port', String(port)];
    await promisify(execFile)(
      process.execPath,
      [application, 'dump', ...flags, ...this.passwordFlags],
      { timeout: 60_000 },
    );
  }

  private startOptions(node: ServeProcess, release: Release): StartOptions {
    return {
      application: applicationOf(release),
      storage: `kind: ${STORAGE}, snapshotEvery: 50`,
      timeout: '5s',
      replication: 'tombstoneGrace: 6s, offerRetry: 200ms',
      // The previous release checks its peers' handshakes further if the cluster has zones.
      serveFlags: [...this.passwordFlags, '--zone', `zone-${node.id}`],
      ...(node !== this.first && { join: this.first }),
    };
  }

  private async withClient(
    node: ServeProcess,
    use: (client: Redis) => Promise<void>,
  ): Promise<void> {
    const client = new Redis(node.port, LOOPBACK, { password: PASSWORD, retryStrategy: null });
    await use(client).finally(() => {
      client.disconnect();
    });
  }
}

async function withCluster(
  release: Release,
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const cluster = new Cluster();
  try {
    await cluster.restart(release);
    await use(cluster);
  } finally {
    for (const node of cluster.nodes) await node.remove();
  }
}

async function readEach<T>(
  expected: Map<string, T>,
  read: (key: string) => Promise<T>,
): Promise<Map<string, T>> {
  const entries = [...expected.keys()].map(async (key) => [key, await read(key)] as const);
  return new Map(await Promise.all(entries));
}

beforeAll(() => applicationOf('previous'));

test.each<[Release, Release]>([
  ['previous', 'current'],
  ['current', 'previous'],
])('a cluster goes from the %s to the %s release one node at a time', (from, to) =>
  withCluster(from, async (cluster) => {
    await cluster.write();
    await cluster.untilPurged();
    for (const node of cluster.nodes) {
      // The other release finds these tombstones on disk, and the mixed cluster must purge them.
      await cluster.write();
      await cluster.restart(to, [node]);
      // Peers must not hide a node that discards its files.
      expect(node.log).not.toMatch(/rebuild|damaged|set-aside/);
      await cluster.untilPurged();
      await cluster.verify();
    }
    await cluster.write();
    await cluster.dump();
    await cluster.restart(from);
    await cluster.untilPurged();
    await cluster.verify();
  }),
);
