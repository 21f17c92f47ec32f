import { rmSync } from 'node:fs';
import { loadRecording } from '../../src/api/load-recording';
import '../../src/jest';
import type { ClientReply } from '../../src/hash-table/messages/client-messages';
import * as batch from '../../src/hash-table/requests/linearizable/batch';
import { type Change, changeOf } from '../../src/hash-table/data/change';
import { procedureChange, WATCH } from '../../src/hash-table/data/procedure';
import { encodeScript } from '../../src/node/redis/procedures/procedure-encoding';
import type { KeyState } from '../../src/hash-table/requests/linearizable/key-state';
import { RandomRoot } from '../../src/simulation/random';
import { tempDirectoryPerTest } from '../support/cli-program';
import { RecordedCluster, type RecordedClusterOptions } from '../support/recorded-cluster';
import { runCli } from '../support/run-cli';
import { changeCommand, deleteCommand } from '../../src/hash-table/requests/command';
import { commandOf } from '../support/production-cluster';

const INCREMENT = { action: 'increment', operand: '1' } as const;
const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

function atomicCluster(options: RecordedClusterOptions = {}): RecordedCluster {
  const cluster = new RecordedCluster({ replication: '{ atomic: true }', ...options });
  cluster.wait(2000);
  return cluster;
}

function change(cluster: RecordedCluster, node: number, fields: Partial<Change>, id?: string) {
  return cluster.execute(node, 'submit', changeCommand('k', changeOf(fields), id));
}

async function cli(...args: string[]) {
  const { code, stdout, stderr } = await runCli(a.here, ...args);
  return { code, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

async function check() {
  const { stdout } = await runCli(a.here, 'check', 'rec', '--json');
  return (JSON.parse(stdout) as { recordings: object }).recordings;
}

/** Changes the state from which each round of consensus starts. */
function alterState(changed: Partial<KeyState>): void {
  const { applyBatch } = batch;
  jest
    .spyOn(batch, 'applyBatch')
    .mockImplementation((input) =>
      applyBatch({ ...input, state: Object.assign(input.state, changed) }),
    );
}

test('every kind of change is an operation with the values that it found and left', async () => {
  const cluster = atomicCluster();
  change(cluster, 0, INCREMENT);
  change(cluster, 1, { action: 'append', operand: '0' }, 'request 1');
  change(cluster, 2, { action: 'append', operand: '0' }, 'request 1');
  change(cluster, 2, { action: 'set', condition: 'absent', operand: 'x' });
  change(cluster, 0, { action: 'set', condition: 'equal', expected: '10', operand: 'y' });
  change(cluster, 1, { condition: 'present', expiry: 'after', time: 100 });
  cluster.wait(200);
  cluster.execute(2, 'submit', deleteCommand('k'));
  const step = { cluster: 0, client: 7, request: 9, operation: 'change', key: 'k' } as const;
  const prepare = { ...step, kind: 'clientPrepare', ttlTicks: 0, expiresAt: 0 } as const;
  const { version } = cluster.execute(0, 'library', prepare) as ClientReply;
  const commit = { ...step, kind: 'clientCommit', value: '', version, expiresAt: 0 } as const;
  for (const node of [1, 2])
    cluster.execute(node, 'library', { ...commit, change: changeOf(INCREMENT), isRetry: node > 1 });
  cluster.get(1, 'k');
  cluster.execute(0, 'submit', deleteCommand('k'));
  const run = loadRecording(cluster.save(a.here.at('rec')));
  const replies = run.events.where({ kind: 'answered' });
  expect(replies.map(({ operation, outcome, change }) => [operation, outcome, change])).toEqual([
    ['increment', 'ok', { found: null, written: '1' }],
    ['update', 'ok', { found: '1', written: '10' }],
    ['setIfAbsent', 'fail', { found: '10' }],
    ['compareAndSet', 'ok', { found: '10', written: 'y' }],
    ['update', 'ok', { found: 'y', written: 'y' }],
    ['delete', 'fail', { found: null }],
    ['increment', 'ok', { found: null, written: '1' }],
    ['read', 'ok', undefined],
    ['delete', 'ok', { found: '1', written: null }],
  ]);
  expect(await check()).toMatchObject({ verdict: 'pass', operations: 9, unrecordedWrites: 0 });
  expect(run).acknowledgedWritesSurvive();
});

test('procedures replay exactly, and are operations with the values that they found and left', async () => {
  const cluster = atomicCluster();
  const run = (node: number, source: string, isReadOnly = false, watch = '') =>
    change(cluster, node, procedureChange(encodeScript(source, ['k'], []), isReadOnly, watch));
  const append = "redis.call('APPEND', KEYS[1], 'x') return 'reply'";
  const { number: watch } = change(cluster, 0, WATCH);
  run(0, append);
  run(1, append, false, watch);
  run(2, "return redis.call('GET', KEYS[1])", true);
  run(0, "return redis.call('PEXPIRE', KEYS[1], 1)");
  // Only a round can read a value that has just expired.
  run(1, 'return 1', true);
  run(2, append);
  cluster.get(0, 'k');
  const replies = loadRecording(cluster.save(a.here.at('rec'))).events.where({ kind: 'answered' });
  expect(replies.map(({ operation, outcome, change }) => [operation, outcome, change])).toEqual([
    ['update', 'fail', { found: null }],
    ['update', 'ok', { found: null, written: 'x' }],
    ['update', 'fail', { found: 'x' }],
    ['update', 'fail', { found: 'x' }],
    ['update', 'ok', { found: 'x', written: 'x' }],
    ['update', 'fail', { found: null }],
    ['update', 'ok', { found: null, written: 'x' }],
    ['read', 'ok', undefined],
  ]);
  expect(await check()).toMatchObject({ verdict: 'pass', unrecordedWrites: 0 });
  expect(await cli('replay', 'rec')).toMatchObject({ code: 0 });
});

test('explain follows the reply to a change across the nodes', async () => {
  const cluster = atomicCluster();
  cluster.put(0, 'k', '41');
  change(cluster, 1, INCREMENT);
  cluster.save(a.here.at('rec'));
  const { text } = await cli('explain', 'rec', '--key', 'k', '--full');
  expect(text).toMatch(/client 2's increment of "k" .* returned "42"/);
  expect(text).toContain('The operation found "41" and left "42".');
  expect(text).toMatch(/promised to reject.* proposed 1 change of "k".* received keyResponse/);
});

test('the causal chain of a timeout does not lead to the request that started the timer', async () => {
  const cluster = atomicCluster();
  change(cluster, 0, INCREMENT);
  cluster.stop(1);
  cluster.stop(2);
  change(cluster, 0, INCREMENT);
  cluster.save(a.here.at('rec'));
  const { text } = await cli('explain', 'rec', '--key', 'k', '--full');
  expect(text).toMatch(/Causal chain.*"requestTimer" fired.* issued the increment/);
  expect(new Set(text.match(/\(request \d+\)/g)).size).toBe(1);
});

test('explain says why a key had no value, and labels internal reads', async () => {
  const cluster = atomicCluster();
  const remove = deleteCommand('d');
  change(cluster, 0, { action: 'set', operand: 'brief', expiry: 'after', time: 100 });
  cluster.put(0, 'd', 'old');
  cluster.execute(0, 'submit', remove);
  cluster.wait(200);
  cluster.get(0, 'k');
  cluster.execute(0, 'submit', remove);
  cluster.save(a.here.at('rec'));
  const expired = (await cli('explain', 'rec', '--key', 'k', '--full')).text;
  expect(expired).toMatch(/"brief" was written by the put of "k".* had a TTL and may have expired/);
  expect(expired).toContain('executed the internal read of "k", which found no value');
  const deleted = (await cli('explain', 'rec', '--key', 'd', '--full')).text;
  expect(deleted).toMatch(/"old" was written by the put.* was deleted by the delete of "d"/);
  expect(deleted).not.toContain('found nothing');
});

test('check finds a lost update', async () => {
  const cluster = atomicCluster();
  change(cluster, 0, INCREMENT);
  alterState({ record: undefined });
  change(cluster, 1, INCREMENT);
  cluster.save(a.here.at('rec'));
  const { code, text } = await cli('check', 'rec');
  expect(text).toMatch(/(increment found nothing and left "1".*){2}is not linearizable/);
  expect(code).toBe(1);
});

test('check finds an increment that was applied twice', async () => {
  let slowNode = -1;
  const cluster = atomicCluster({ latencyMicros: (_, to) => (to === slowNode ? 2e6 : 200) });
  alterState({ find: () => 'new' });
  // If the coordinator's response is late, the node sends the command to the next replica.
  for (slowNode of [0, 1, 2]) {
    cluster.submit(slowNode, 'submit', changeCommand('k', changeOf(INCREMENT)), () => undefined);
    cluster.wait(10_000);
  }
  slowNode = -1;
  expect(Number(cluster.get(0, 'k').previous)).toBeGreaterThan(3);
  cluster.save(a.here.at('rec'));
  expect(await check()).toMatchObject({ verdict: 'fail' });
});

/** Runs concurrent changes of two keys. Nodes are killed if `kills` is positive. */
function recordWorkload(seed: number, kills: number): void {
  const random = new RandomRoot(String(seed)).stream('workload');
  const cluster = atomicCluster({
    skewMs: [0, 40, -40],
    latencyMicros: () => (random.below(100) === 0 ? 30_000 : random.integer(100, 2000)),
  });
  const submit = () => {
    const node = random.below(3);
    const key = `k${random.below(2)}`;
    const operand = `${random.below(4)}`;
    const changes: Partial<Change>[] = [
      INCREMENT,
      { action: 'append', operand },
      { action: 'set', condition: 'absent', operand, expiry: 'after', time: 5 },
      { action: 'set', condition: 'equal', expected: '1', operand, returns: 'previous' },
      { condition: 'no ttl', expiry: 'after', time: random.below(20) },
    ];
    const choice = random.below(changes.length + 3);
    const operation = (['read', 'put', 'delete'] as const)[choice - changes.length];
    const id = random.below(4) === 0 ? `${cluster.now} ${node}` : undefined;
    if (operation !== undefined)
      cluster.submit(node, 'submit', commandOf(operation, key, operand), () => undefined);
    else
      cluster.submit(node, 'submit', changeCommand(key, changeOf(changes[choice]!), id), () => 0);
    cluster.wait(random.integer(1, 3));
  };
  for (let round = 0; round <= kills; round++) {
    for (let i = 0; i < 100; i++) submit();
    if (round === kills) break;
    const victims = random.below(3) === 0 ? [0, 1, 2] : [random.below(3)];
    for (const node of victims) cluster.kill(node);
    for (const node of victims) cluster.start(node);
    cluster.wait(3000);
  }
  cluster.wait(3000);
  cluster.save(a.here.at('rec'));
}

describe.each([3, 6])('concurrent changes, seed %i', (seed) => {
  test('are all accounted for, and raise no false alarm if a recording is missing', async () => {
    recordWorkload(seed, 0);
    expect(await check()).toMatchObject({
      verdict: 'pass',
      operations: 100,
      unrecordedWrites: 0,
    });
    rmSync(a.here.at('rec', `node${1 + (seed % 3)}.1.rec`));
    expect(await check()).toMatchObject({ verdict: 'pass' });
  });

  test('raise no false alarm if killed nodes lose the ends of their recordings', async () => {
    recordWorkload(seed, 3);
    expect(await check()).toMatchObject({ verdict: 'pass' });
  });
});
