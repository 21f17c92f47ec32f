import { appendFileSync, cpSync, mkdirSync, rmSync } from 'node:fs';
import { loadRecording } from '../../src/api/load-recording';
import '../../src/jest';
import type { ClientReply } from '../../src/hash-table/messages/client-messages';
import { valueBlock } from '../../src/recording/format/blocks';
import { tempDirectoryPerTest } from '../support/cli-program';
import {
  RecordedCluster,
  staleReadIncident,
  WALL_START_MS,
  WEAK_QUORUMS,
} from '../support/recorded-cluster';
import { runCli } from '../support/run-cli';
import { deleteCommand } from '../../src/hash-table/requests/command';
import { put } from '../support/retried-writes';

const MODES = ['{ atomic: true }', '{ atomic: false }'];
const a = tempDirectoryPerTest();

async function cli(...args: string[]) {
  const { code, stdout, stderr } = await runCli(a.here, ...args);
  return { code, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

function load(cluster: RecordedCluster, ...missing: string[]) {
  const directory = cluster.save(a.here.at('rec'));
  for (const name of missing) rmSync(a.here.at('rec', name));
  return loadRecording(directory, { events: 'messages' });
}

test('recordings merge in causal order although their clocks differ', () => {
  const cluster = new RecordedCluster({ skewMs: [0, -3_600_000, 4000], drift: [4e-4, 0, -4e-4] });
  for (let i = 0; i < 5; i++) {
    cluster.put(0, 'k', `v${i}`);
    cluster.get(1, 'k');
    cluster.wait(500);
  }
  const run = load(cluster);
  const events = [...run.events];
  const delivered = run.events.where({ kind: 'delivered' });
  expect(delivered.length).toBeGreaterThan(100);
  const unmatched = delivered.filter(({ cause, node, from, type, time }) => {
    const sent = events[cause - 1];
    if (sent?.kind !== 'sent') return true;
    return sent.node !== from || sent.to !== node || sent.type !== type || time > sent.time + 5;
  });
  expect(unmatched).toEqual([]);
  expect(run.operations.map(({ operation, value }) => `${operation} ${value}`)).toEqual(
    [0, 1, 2, 3, 4].flatMap((i) => [`put v${i}`, `read v${i}`]),
  );
  expect(run.gaps).toEqual([]);
  expect(run).toBeLinearizable();
});

test('asymmetric latency, which misleads the clock estimate, raises no false alarm', () => {
  // Messages from the third node are slow, so its events appear about 20 ms later than they were.
  const cluster = new RecordedCluster({
    replication: WEAK_QUORUMS,
    latencyMicros: (from) => (from === 2 ? 40_000 : 100),
  });
  for (const key of ['a', 'b', 'c', 'd']) {
    expect(cluster.get(2, key)).toMatchObject({ outcome: 'ok', existed: false });
    cluster.put(0, key, 'value');
    cluster.wait(200);
  }
  const run = load(cluster);
  expect(run.operations.slice(0, 2).map(({ operation }) => operation)).toEqual(['put', 'read']);
  expect(run).toBeLinearizable();
});

test.each(MODES)(
  'missing recordings are named, and their writes raise no false alarm, with %s',
  (replication) => {
    const cluster = new RecordedCluster({ replication });
    for (const value of ['a', 'b', 'a']) {
      cluster.put(0, 'k', 'recorded');
      cluster.put(2, 'k', value);
      cluster.get(1, 'k');
    }
    cluster.execute(2, 'submit', deleteCommand('k'));
    cluster.get(0, 'k');
    const run = load(cluster, 'node3.1.rec');
    expect(run.gaps).toEqual(['There is no recording of node3.']);
    // At startup, nodes discard the messages to peers that they have not admitted yet.
    const losses = run.events.where({ kind: ['lost', 'dropped'] });
    expect(losses.filter(({ time }) => time > 1000)).toEqual([]);
    expect(run).toBeLinearizable();
    expect(run).acknowledgedWritesSurvive();
  },
);

test('a killed node loses the end of its recording without causing a false alarm', () => {
  const cluster = new RecordedCluster();
  cluster.put(1, 'k', 'old');
  cluster.flush(0);
  cluster.put(0, 'k', 'new');
  cluster.kill(0);
  cluster.start(0);
  cluster.wait(2000);
  expect(cluster.get(0, 'k').previous).toBe('new');
  const run = load(cluster);
  expect(run.gaps).toEqual([expect.stringContaining('node1.1.rec has no end marker')]);
  expect(run).toBeLinearizable();
});

test.each(MODES)(
  'a write of the client library begins at its prepare step and survives retries, with %s',
  (replication) => {
    const cluster = new RecordedCluster({ replication });
    const write = { cluster: 0, client: 7, request: 99, operation: 'put', key: 'k' } as const;
    const prepare = { ...write, kind: 'clientPrepare', ttlTicks: 0, expiresAt: 0 } as const;
    const { version } = cluster.execute(0, 'library', prepare) as ClientReply;
    cluster.put(1, 'k', 'newer');
    const commit = {
      ...write,
      kind: 'clientCommit',
      value: 'late',
      version,
      expiresAt: 0,
      isRetry: false,
    } as const;
    for (const node of [1, 2])
      expect(cluster.execute(node, 'library', commit)).toMatchObject({ outcome: 'ok' });
    expect(cluster.get(2, 'k').previous).toBe('newer');
    const run = load(cluster);
    expect(run.operations.map(({ value }) => value)).toEqual(['late', 'newer', 'newer']);
    expect(run).toBeLinearizable();
    rmSync(a.here.at('rec', 'node1.1.rec'));
    expect(loadRecording(a.here.at('rec'))).toBeLinearizable();
  },
);

test('a read whose reply omits the cached value still has that value', () => {
  const cluster = new RecordedCluster();
  const { version: known } = cluster.put(0, 'k', 'cached');
  const read = { kind: 'clientRead', cluster: 0, client: 7, request: 99, key: 'k' } as const;
  const reply = cluster.execute(0, 'library', { ...read, cache: { known, reader: 0 } });
  expect(reply).toMatchObject({ kind: 'clientCacheable', value: '' });
  expect(load(cluster).operations[1]).toMatchObject({ outcome: 'ok', value: 'cached' });
});

test.each(MODES)(
  'a retried gRPC write and an expired key raise no false alarm, with %s',
  (replication) => {
    const cluster = new RecordedCluster({ replication });
    const write = put('1/1', 'first');
    cluster.execute(0, 'submit', write);
    cluster.execute(1, 'submit', put(undefined, 'second', 'k', 300));
    cluster.execute(2, 'submit', write);
    expect(cluster.get(1, 'k').previous).toBe('second');
    cluster.wait(400);
    expect(cluster.get(1, 'k')).toMatchObject({ outcome: 'ok', existed: false });
    expect(load(cluster)).toBeLinearizable();
    rmSync(a.here.at('rec', 'node1.1.rec'));
    expect(loadRecording(a.here.at('rec'))).toBeLinearizable();
  },
);

describe('a stale read', () => {
  test('fails the matchers, which can explain it', () => {
    const run = load(staleReadIncident());
    expect(run).not.acknowledgedWritesSurvive();
    process.env['RINGSIM_EXPLAIN'] = 'yes';
    try {
      expect(() => {
        expect(run).toBeLinearizable();
      }).toThrow(/read returned "apple"[^]*recorded[^]*not\s+received\s+the\s+write/);
    } finally {
      delete process.env['RINGSIM_EXPLAIN'];
    }
  });

  test('is found by check and followed by explain, for any node IDs', async () => {
    staleReadIncident({ ids: ['east', 'west', 'north'] }).save(a.here.at('rec'));
    const check = await cli('check', 'rec');
    expect(check.text).toMatch(/n\d{7} is west.* 3 operations is not linearizable/);
    expect(check.code).toBe(1);
    const [, event] = /explain rec --event (\d+)/.exec(check.text)!;
    const { text } = await cli('explain', 'rec', '--key', 'cart');
    expect(text).toContain(`Explaining event ${event} `);
    expect(text).toMatch(/returned "apple". The read is stale.* dropped at .* because n\d+ exited/);
    const at = new Date(WALL_START_MS + 3000).toISOString();
    expect((await cli('explain', 'rec', '--at', at)).text).toMatch(/put of "cart".* succeeded/);
    expect((await cli('explain', 'rec', '--check', 'linearizable')).text).toContain('is stale');
  });

  test('is found if the old value was written before the recordings', async () => {
    const cluster = new RecordedCluster({ replication: WEAK_QUORUMS });
    cluster.put(2, 'cart', 'apple');
    cluster.stop(1);
    cluster.stop(2);
    cluster.put(0, 'cart', 'pear');
    cluster.stop(0);
    cluster.start(1);
    cluster.wait(4000);
    cluster.get(1, 'cart');
    load(cluster, 'node3.1.rec');
    const { code, text } = await cli('check', 'rec');
    expect(text).toContain('There is no recording of node3. Operations saw 1 write whose success');
    expect(code).toBe(1);
    expect((await cli('explain', 'rec', '--key', 'cart', '--full')).text).toContain(
      'n3: the request has no recorded arrival (the recordings of n3 are incomplete)',
    );
  });
});

test('a reply that is not found is reported with the recording that stopped early', async () => {
  const cluster = new RecordedCluster({ ids: ['node1'] });
  cluster.flush(0);
  cluster.kill(0);
  cluster.save(a.here.at('rec'));
  appendFileSync(a.here.at('rec', 'node1.1.rec'), valueBlock('end', { problem: 'it is full' }));
  for (const flag of ['--key=late', '--at=2h'])
    expect((await cli('explain', 'rec', flag)).text).toContain('1.rec stopped early: it is full.');
});

test.each(['replay', 'view', 'check', 'explain'])(
  '%s says what to pass instead of a directory without recordings',
  async (command) => {
    mkdirSync(a.here.at('data'));
    const { code, text } = await cli(command, 'data');
    expect(text).toMatch(/contains no recordings.*; pass a directory written by --record/);
    expect(code).toBe(2);
  },
);

test('replay names missing recordings, and explain maps names to node IDs', async () => {
  const cluster = new RecordedCluster({ ids: ['a', 'b', 'c'] });
  cluster.put(0, 'k', 'v');
  cluster.save(a.here.at('rec'));
  expect((await cli('replay', 'rec')).text).not.toContain('no recording');
  rmSync(a.here.at('rec', 'c.1.rec'));
  const { code, text } = await cli('replay', 'rec');
  expect(text).toContain('There is no recording of c. The replay matches all 2 recordings.');
  expect(code).toBe(0);
  expect((await cli('explain', 'rec', '--key', 'k')).text).toMatch(/Nodes: .*n5366200 is a\b/);
});

test('bad arguments are reported', async () => {
  new RecordedCluster({ ids: ['node1'] }).save(a.here.at('rec'));
  new RecordedCluster({ ids: ['other', 'another'] }).save(a.here.at('foreign'));
  cpSync(a.here.at('rec'), a.here.at('copy'), { recursive: true });
  const errors = {
    'explain rec': 'specify an operation or event',
    'explain rec --key k': 'no reply for the key "k"',
    'explain rec --at noon': 'must be a time of day',
    'explain rec --at 2h': 'is outside the recordings',
    'explain rec --at 1s --seed 1': 'cannot be used with recordings',
    'explain testcases --key k': 'contains no recordings',
    'view rec --from 2s --to 1s': 'must be later',
    'check rec foreign': 'recorded in another cluster',
    'check rec copy': 'is a copy of',
    'serve --node-id n --port 1 --data-dir d --record-limit 5MiB': 'requires --record',
    'cluster --record r --record-limit 5': 'must be a size of at least 1MiB',
  };
  for (const [command, message] of Object.entries(errors)) {
    const text = expect.stringContaining(message) as string;
    expect(await cli(...command.split(' '))).toEqual({ code: 2, text });
  }
});
