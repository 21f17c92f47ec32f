/** Real nodes with RocksDB. `MEGABYTES=2048` sets how much data the node with a small heap stores. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { ConnectionError } from '../../../src/server/client/resp-client';
import { STORED_KEYS } from '../../compatibility/support/stored-keys';
import { APPLICATION } from '../../support/cli-program';
import { call } from '../../support/node-client';
import { LOOPBACK } from '../../support/real-nodes';
import { scaledTrials, sweep } from '../../support/trials';
import { corruptTable } from '../support/table-files';
import { ServeProcess } from './serve-process';

const MIB = 1024 * 1024;
const nodes: ServeProcess[] = [];

jest.setTimeout(1_800_000);
afterEach(() => Promise.all(nodes.splice(0).map((node) => node.remove())));

function create(id?: string): ServeProcess {
  const node = new ServeProcess(id);
  nodes.push(node);
  return node;
}

/** An incompressible value that is different for each key. */
function valueOf(i: number, bytes: number): string {
  return createHash('shake128', { outputLength: bytes }).update(String(i)).digest('binary');
}

function fill(node: ServeProcess, count: number, bytes: number): Promise<void> {
  return node.forEachKey(count, async (client, i) => {
    const reply = await client.send('SET', `key${i}`, valueOf(i, bytes));
    if (reply.isError) throw new Error(String(reply.bytes));
  });
}

async function wrongKeys(node: ServeProcess, keys: number[], bytes: number): Promise<number[]> {
  const wrong: number[] = [];
  await node.forEachKey(keys.length, async (client, at) => {
    const i = keys[at]!;
    const reply = await client.send('GET', `key${i}`);
    if (reply.bytes?.toString('latin1') !== valueOf(i, bytes)) wrong.push(i);
  });
  return wrong;
}

const upTo = (count: number) => Array.from({ length: count }, (_, i) => i);

test('a node with a 128 MB heap stores more than that, and frees the space of deleted keys', async () => {
  // The time depends more on the number of keys than on their size.
  const bytes = (160 * MIB) / scaledTrials(10_240, 2_560);
  const count = (Number(process.env['MEGABYTES'] ?? 160) * MIB) / bytes;
  const node = create();
  const options = { nodeFlags: ['--max-old-space-size=128'] };
  await node.start(options);
  await fill(node, count, bytes);
  await node.kill();
  await node.start(options);
  expect(await wrongKeys(node, upTo(count), bytes)).toEqual([]);
  expect(await node.metric('ringsim_keys')).toBe(count);
  expect(await node.metric('ringsim_lsm_cache_reads_total{result="miss"}')).toBeGreaterThan(0);
  const diskBytes = () => node.metric('ringsim_lsm_disk_bytes');
  expect(await diskBytes()).toBeGreaterThan((count * bytes) / 2);
  await node.forEachKey(count, async (client, i) => {
    await client.send('DEL', `key${i}`);
  });
  await node.until(async () => (await diskBytes()) < 16 * MIB);
});

test('acknowledged writes survive SIGKILL during checkpoints and compactions', async () => {
  const node = create();
  const options = { storage: 'kind: lsm, snapshotEvery: 50' };
  const acknowledged: number[] = [];
  let next = 0;
  for (const writes of sweep([300], [470, 640])) {
    await node.start(options);
    const goal = acknowledged.length + writes;
    const writing = node.forEachKey(Infinity, async (client) => {
      const i = next++;
      if ((await client.send('SET', `key${i}`, valueOf(i, 1_500))).isError) return;
      if (acknowledged.push(i) === goal) void node.kill();
    });
    await expect(writing).rejects.toThrow(ConnectionError);
    await node.kill();
  }
  await node.start(options);
  expect(await wrongKeys(node, acknowledged, 1_500)).toEqual([]);
});

test('a table that release 0.9 wrote serves its keys', async () => {
  const node = create('node1');
  cpSync(join(__dirname, '../../compatibility/stored/lsm'), node.directory, { recursive: true });
  await node.start();
  for (const [key, value] of STORED_KEYS) expect(await call(node.port, 'GET', key)).toBe(value);
});

test('a directory of version 0.2 is migrated, and log storage then refuses it', async () => {
  const node = create();
  cpSync(join(__dirname, 'version-0.2-data'), node.directory, { recursive: true });
  await node.start();
  expect(node.log).toContain('migrating to lsm storage: 100%');
  const client = await node.connect();
  const get = async (key: string) => (await client.send('GET', key)).bytes?.toString('latin1');
  const keys = ['key0', 'key3', 'key4', 'key24', 'ttl', 'cl\xc3\xa9'];
  const values = ['value0', undefined, 'changed', 'value24', 'value', '\x00\xff'];
  expect(await Promise.all(keys.map(get))).toEqual(values);
  await client.send('SET', 'key0', 'only in the WAL');
  client.close();
  await node.kill();

  expect(await node.run({ storage: 'kind: log' })).not.toBe(0);
  expect(node.log).toContain('the data directory uses lsm storage');
  const out = join(node.folder, 'dump.jsonl');
  spawnSync(process.execPath, [APPLICATION, 'dump', '--data-dir', node.directory, '--out', out]);
  expect(readFileSync(out, 'utf8')).toMatch(/"key0","value":"only in the WAL"[^]*"keys":26/);
});

test.each(sweep<[string, boolean]>([['before', false]], [['after', true]]))(
  'salvage recovers most keys of a single node, %s it has found the damage',
  async (_, isFound) => {
    const node = create();
    const options = { storage: 'kind: lsm, snapshotEvery: 2000' };
    const salvage = () => {
      const flags = ['--data-dir', node.directory, '--yes'];
      return String(spawnSync(process.execPath, [APPLICATION, 'salvage', ...flags]).stdout);
    };
    await node.start(options);
    await fill(node, 2_500, 200);
    await node.until(() => !readdirSync(node.directory).includes('log.old'));
    await node.kill();
    expect(salvage()).toContain('Nothing was changed');
    corruptTable(node.directory, { onlyLargest: true });
    if (isFound) {
      await node.spawn(options);
      await node.until(async () => {
        await node
          .forEachKey(1, async (client) => {
            await client.send('KEYS', '*');
          })
          .catch(() => undefined);
        return node.log.includes('loaded 0 records');
      });
      await node.kill();
    }
    const keys = Number(/Keys that can be recovered: (\d+)/.exec(salvage())?.[1]);
    expect(keys).toBeGreaterThan(2_400);
    expect(keys).toBeLessThan(2_500);
    await node.start(options);
    expect(await wrongKeys(node, upTo(2_500), 200)).toHaveLength(2_500 - keys);
    expect(await node.metric('ringsim_keys')).toBe(keys);
  },
);

test.each(sweep(['lsm'], ['log']))(
  'only the owner can read what a node with %s writes',
  async (kind) => {
    const node = create();
    const out = join(node.folder, 'dump.jsonl');
    const wrapper = ['sh', '-c', 'umask 0 && exec "$@"', 'sh'];
    const serveFlags = ['--record', join(node.folder, 'recordings')];
    await node.start({ storage: `kind: ${kind}, snapshotEvery: 20`, wrapper, serveFlags });
    await fill(node, 100, 4_000);
    await node.until(() => readdirSync(node.directory).includes('snapshot'));
    await node.kill('SIGTERM');
    const dump = [
      process.execPath,
      APPLICATION,
      'dump',
      '--data-dir',
      node.directory,
      '--out',
      out,
    ];
    spawnSync('sh', [...wrapper.slice(1), ...dump]);
    const names = readdirSync(node.folder, { recursive: true, encoding: 'utf8' });
    expect(names).toEqual(
      expect.arrayContaining(['dump.jsonl', 'data/snapshot', 'data/node.json']),
    );
    const shared = names.filter((name) => (statSync(join(node.folder, name)).mode & 0o077) !== 0);
    expect(shared.filter((name) => name !== 'config.yaml')).toEqual([]);
  },
);

test('recordings replay without the table', async () => {
  const node = create();
  const recordings = join(node.folder, 'recordings');
  const options = { storage: 'kind: lsm, snapshotEvery: 20', serveFlags: ['--record', recordings] };
  await node.start(options);
  await fill(node, 100, 2_000);
  await node.kill('SIGTERM');
  await node.start(options);
  expect(await wrongKeys(node, upTo(100), 2_000)).toEqual([]);
  await node.kill('SIGTERM');
  const replay = spawnSync(process.execPath, [APPLICATION, 'replay', recordings]);
  expect([replay.status, String(replay.stderr)]).toEqual([0, '']);
});

test('scripts and transactions use keys from the table, and their recordings replay', async () => {
  const node = create();
  const recordings = join(node.folder, 'recordings');
  const options = { storage: 'kind: lsm, snapshotEvery: 20', serveFlags: ['--record', recordings] };
  const add = (key: string) =>
    call(node.port, 'EVAL', "return redis.call('incrby', KEYS[1], 2)", '1', key);
  await node.start(options);
  for (const i of upTo(30)) await add(`key${i}`);
  await node.until(() => readdirSync(node.directory).includes('snapshot'));
  await node.kill('SIGTERM');

  await node.start(options);
  expect(await add('key0')).toBe(4);
  const redis = new Redis(node.port, LOOPBACK);
  try {
    await redis.watch('key1');
    expect(await redis.multi().incr('key1').exec()).toEqual([[null, 3]]);
    await redis.watch('key2');
    await add('key2');
    expect(await redis.multi().incr('key2').exec()).toBeNull();
  } finally {
    redis.disconnect();
  }
  await node.kill('SIGTERM');
  for (const command of ['replay', 'check']) {
    const { status, stderr } = spawnSync(process.execPath, [APPLICATION, command, recordings]);
    expect([command, status, String(stderr)]).toEqual([command, 0, '']);
  }
});

test('in a mixed cluster, a node with a corrupt table rebuilds from its peers', async () => {
  const first = create('n1');
  const second = create('n2');
  const third = create('n3');
  const options = { storage: 'kind: lsm, snapshotEvery: 500', timeout: '5s', join: first };
  await first.start({ storage: 'kind: log', timeout: '5s' });
  await Promise.all([second.start(options), third.start(options)]);
  const isSettled = async () =>
    (await third.metric('ringsim_owners')) === 3 && (await third.metric('ringsim_moves')) === 0;
  await third.until(isSettled);
  await fill(first, 2_000, 200);
  await third.until(async () => (await third.metric('ringsim_keys')) === 2_000);
  await third.kill();
  corruptTable(third.directory);
  await third.spawn(options);
  // A scan reads every row on every node.
  await third.until(async () => {
    await first.forEachKey(1, async (client) => {
      await client.send('SCAN', '0', 'COUNT', '1000');
    });
    return third.log.includes('found corrupt data');
  });
  expect(await wrongKeys(first, upTo(2_000), 200)).toEqual([]);
  await third.until(() => third.log.includes('rebuild from peers finished'));
  expect(await third.metric('ringsim_keys')).toBe(2_000);
  expect(readdirSync(third.directory)).toContain('table.damaged-1');
});
