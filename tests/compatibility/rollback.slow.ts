/**
 * Runs each row of "Roll back" in docs/operations/upgrade.md with the real releases, so it needs the
 * git history. `STORAGE=lsm` selects that engine for the rolling restarts.
 */

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { ServeProcess, type StartOptions } from '../server/lsm/serve-process';
import { readDocument } from '../support/documents';
import { LOOPBACK } from '../support/real-nodes';
import { applicationOf, CURRENT, EARLIER_RELEASES, type Release } from './support/releases';

const ROLLING: [Release, Release][] = [
  [CURRENT, '0.12'],
  [CURRENT, '0.11'],
  [CURRENT, '0.10'],
  [CURRENT, '0.9'],
  [CURRENT, '0.8'],
  [CURRENT, '0.7'],
  [CURRENT, '0.6'],
  [CURRENT, '0.5'],
  [CURRENT, '0.4'],
  ['0.5', '0.4'],
];
const STORAGE = process.env['STORAGE'] ?? 'log';
/** Enough for every node to be the primary replica of some deleted keys. */
const KEYS_PER_ROUND = 9;
/** Frequent scrapes of several clusters would take most of the CPU. */
const POLL_MS = 300;
const DAY_MS = 86_400_000;

// Longer than a wait of `ServeProcess`, which reports the node's log and lets the test clean up.
jest.setTimeout(420_000);

interface ClusterOptions {
  readonly size: number;
  readonly storage?: string;
  readonly password?: string;
}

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

  constructor(private readonly options: ClusterOptions) {
    this.nodes = Array.from(
      { length: options.size },
      (_, i) => new ServeProcess(`node${i + 1}`, POLL_MS),
    );
    this.first = this.nodes[0]!;
    if (options.password === undefined) return;
    const file = join(this.first.folder, 'password');
    writeFileSync(file, options.password, { mode: 0o600 });
    this.passwordFlags.push('--password-file', file);
  }

  /** Stops the nodes if they run, starts them with a release, and waits for the whole cluster. */
  async restart(release: Release, nodes = this.nodes): Promise<void> {
    for (const node of nodes) await node.kill('SIGTERM');
    for (const node of nodes) {
      this.releases.set(node, release);
      await node.spawn(this.startOptions(node, release));
    }
    const { size } = this.options;
    const settled = { ringsim_members: size, ringsim_owners: size, ringsim_moves: 0 };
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

  /** Version 0.4 lacks the metric, but its peers reach zero only if it takes part in each purge. */
  async untilPurged(): Promise<void> {
    for (const node of this.nodes.filter((each) => this.releases.get(each) !== '0.4'))
      await node.until(async () => (await node.metric('ringsim_tombstones')) === 0);
  }

  async verify({ values, expiresAt, keys } = this.expected): Promise<void> {
    for (const node of this.nodes) {
      await this.withClient(node, async (client) => {
        expect(await readEach(values, (key) => client.get(key))).toEqual(values);
        expect(await readEach(expiresAt, (key) => client.pexpiretime(key))).toEqual(expiresAt);
        const pages = (await client.scanStream({ count: 1_000 }).toArray()) as string[][];
        expect(pages.flat().sort()).toEqual(keys);
      });
    }
  }

  /** Runs a command of the first node's release against that node. */
  async command(...args: string[]): Promise<void> {
    const address = ['--host', LOOPBACK, '--port', String(this.first.port)];
    const application = applicationOf(this.releases.get(this.first)!);
    await promisify(execFile)(
      process.execPath,
      [application, ...args, ...address, ...this.passwordFlags],
      { timeout: 60_000 },
    );
  }

  /** Returns the path of a new dump. */
  async dump(): Promise<string> {
    const file = join(this.first.folder, `dump-${this.releases.get(this.first)}.jsonl`);
    await this.command('dump', '--out', file);
    return file;
  }

  private startOptions(node: ServeProcess, release: Release): StartOptions {
    return {
      application: applicationOf(release),
      storage: `kind: ${this.options.storage ?? 'log'}, snapshotEvery: 50`,
      timeout: '5s',
      replication: 'tombstoneGrace: 6s, offerRetry: 200ms',
      serveFlags: this.passwordFlags,
      ...(node !== this.first && { join: this.first }),
    };
  }

  private async withClient(
    node: ServeProcess,
    use: (client: Redis) => Promise<void>,
  ): Promise<void> {
    const { password } = this.options;
    const client = new Redis(node.port, LOOPBACK, { password, retryStrategy: null });
    await use(client).finally(() => {
      client.disconnect();
    });
  }
}

async function withCluster(
  release: Release,
  options: ClusterOptions,
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const cluster = new Cluster(options);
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

function filesOf({ directory }: ServeProcess): string[][] {
  return readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'hex')]);
}

beforeAll(() => {
  for (const release of EARLIER_RELEASES) applicationOf(release);
});

test('the page lists the rollbacks that this suite runs', () => {
  const [, section = ''] = readDocument('docs/operations/upgrade.md').split('## Roll back\n');
  const rows = section.matchAll(/^\| (\d[^|]*) \| ([\d.]+) \| (\w+)/gm);
  expect([...rows].map((row) => row.slice(1))).toEqual([
    ...ROLLING.map((pair) => [...pair, 'Yes']),
    ['0.4 or later', '0.3', 'No'],
    ['0.3 or later', '0.2', 'No'],
  ]);
});

test.concurrent.each(ROLLING)('%s rolls back to %s one node at a time', (from, to) =>
  withCluster(from, { size: 3, storage: STORAGE, password: 'rollback' }, async (cluster) => {
    await cluster.write();
    await cluster.untilPurged();
    for (const node of cluster.nodes) {
      // The earlier release finds these tombstones on disk, and the mixed cluster must purge them.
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

test.concurrent('0.3 exposes the purge mark as a key, but restores a dump', () =>
  withCluster(CURRENT, { size: 3 }, async (cluster) => {
    await cluster.write();
    await cluster.untilPurged();
    const dump = await cluster.dump();
    await withCluster('0.3', { size: 1 }, async (restored) => {
      await restored.command('restore', dump);
      await restored.verify(cluster.expected);
    });

    await cluster.restart('0.3', [cluster.first]);
    await expect(cluster.dump()).rejects.toThrow('must not start with a NUL byte');
    await cluster.restart(CURRENT);
    await cluster.verify();
  }),
);

test.concurrent('0.2 refuses the data directory and leaves it unchanged', () =>
  withCluster(CURRENT, { size: 1 }, async (cluster) => {
    const { first: node } = cluster;
    await cluster.write();
    await node.kill('SIGTERM');
    const before = filesOf(node);
    expect(await node.run({ application: applicationOf('0.2'), storage: 'kind: log' })).toBe(2);
    expect(node.log).toMatch(/node\.json.*format/);
    expect(filesOf(node)).toEqual(before);
    await cluster.restart(CURRENT);
    await cluster.verify();
  }),
);

test.each(['0.2', '0.3', '0.4', '0.5'] as const)(
  '%s rejects tombstoneRetention',
  async (release) => {
    const node = new ServeProcess();
    const settings = { storage: 'kind: log', replication: 'tombstoneRetention: 240min' };
    try {
      expect(await node.run({ application: applicationOf(release), ...settings })).toBe(2);
      expect(node.log).toMatch(/unknown key.*tombstoneRetention/);
    } finally {
      await node.remove();
    }
  },
);
