import { changeOf } from '../../../../src/hash-table/data/change';
import { procedureChange, WATCH } from '../../../../src/hash-table/data/procedure';
import { NO_VERSION, VALUE_BYTES_MAX } from '../../../../src/hash-table/data/record';
import * as evaluation from '../../../../src/node/redis/sandbox/procedure';
import {
  encodeScript,
  encodeTransaction,
} from '../../../../src/node/redis/procedures/procedure-encoding';
import { MemoryBudget } from '../../../../src/hash-table/replica/memory-budget';
import {
  APPLIED,
  changeCommand,
  type Command,
  putCommand,
  type Result,
  success,
} from '../../../../src/hash-table/requests/command';
import { KeyCoordinator } from '../../../../src/hash-table/requests/linearizable/key-coordinator';
import { KeyState } from '../../../../src/hash-table/requests/linearizable/key-state';
import { Round } from '../../../../src/hash-table/requests/linearizable/round';
import { isUnchanged, watchOf } from '../../../../src/hash-table/requests/linearizable/watch';
import type { ScenarioSpec } from '../../../../src/scenario/fluent/input-types';
import { patchMethod } from '../../../support/patch-method';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';

const script = (source: string, isReadOnly = false, key = 'k') =>
  changeCommand(key, procedureChange(encodeScript(source, [key], []), isReadOnly));
const exec = (watch: string, ...words: string[]) =>
  changeCommand('k', procedureChange(encodeTransaction([words]), words[0] === 'GET', watch));
const COUNT = "return redis.call('INCR', KEYS[1])";
const READ = "return redis.call('GET', KEYS[1])";
/** Stopped like a runaway script, and as slow in simulated time, but quick in real time. */
const RUNAWAY = "redis.call('SET', KEYS[1], 'lost') redis.call('GET', 'other')";
const ABORTED = { outcome: 'ok', previous: '' };

afterEach(() => jest.restoreAllMocks());

class Cluster extends ProductionCluster {
  readonly evaluations = jest.spyOn(evaluation, 'evaluateProcedure').mock.calls;
  readonly rounds = jest.spyOn(Round.prototype, 'start').mock.calls;

  constructor(options: Partial<ScenarioSpec> = {}) {
    super({ nodes: 3, ...options });
    this.wait(3);
  }

  /** The coordinator of `k`, and then its other replicas. */
  get replicas() {
    const ring = this.active(1)!.store.context.ring();
    return ring.preferenceList('k', 3).map(({ address }) => address) as [number, number, number];
  }

  all(node: number, commands: readonly Command[]): Result[] {
    return this.await((done) => {
      const results: Result[] = [];
      let left = commands.length;
      for (const [i, command] of commands.entries())
        this.submit(node, command, (result) => {
          results[i] = result;
          if (--left === 0) done(results);
        });
    });
  }

  watch(): string {
    return this.execute(1, changeCommand('k', WATCH)).number;
  }
}

test('a retry through another coordinator gets the original reply, even a large one', () => {
  const cluster = new Cluster();
  const [first, second] = cluster.replicas;
  const stamp = cluster.active(second)!.store.context.clock.stamp();
  const source = "return {redis.call('INCR', KEYS[1]), string.rep('x', 500000)}";
  const { previous } = cluster.execute(first, { ...script(source), stamp });
  expect(previous).toMatch(/^\*2\r\n:1\r\n\$500000/);
  cluster.inject({ crash: { nodes: [first] } });
  const retry = cluster.execute(second, { ...script(source), stamp, isRetry: true });
  expect(retry.previous).toBe(previous);
  expect(cluster.evaluations).toHaveLength(1);
});

test('read-only procedures, WATCH and repeated procedures that write nothing need no round', () => {
  const cluster = new Cluster();
  cluster.request(1, 'put', 'k', 'v');
  expect(cluster.execute(2, script(READ, true)).previous).toBe('$1\r\nv\r\n');
  expect(cluster.execute(2, exec(cluster.watch(), 'GET', 'k')).previous).toBe('*1\r\n$1\r\nv\r\n');
  expect(cluster.rounds).toHaveLength(0);
  for (let i = 0; i < 3; i++) cluster.execute(2, script(READ));
  expect(cluster.rounds).toHaveLength(1);
  expect(cluster.execute(2, script("return redis.call('APPEND', KEYS[1], 'w')")).previous).toBe(
    ':2\r\n',
  );
  expect(cluster.request(3, 'read', 'k')).toBe('vw');
});

describe('TIME in a script', () => {
  const TIME = "local t = redis.call('TIME') local ms = t[1] * 1000 + t[2] / 1000 ";
  const timeOf = ({ previous }: Result) => Number(previous.slice(1));

  test('never goes back on one key, whichever node runs the script', () => {
    const cluster = new Cluster();
    const [first, second, third] = cluster.replicas;
    cluster.inject(
      { clock: { nodes: [first] }, stepTicks: 2_000 },
      { clock: { nodes: [third] }, stepTicks: -2_000 },
    );
    const scripts = [
      script(`${TIME} redis.call('SET', KEYS[1], ms) return ms`),
      script(`${TIME} return ms`),
      script(`${TIME} return ms`, true),
    ];
    const runAll = (nodes: number[]) =>
      scripts.flatMap((each) => nodes.map((node) => timeOf(cluster.execute(node, { ...each }))));
    const before = runAll([first, second, third, first, third]);
    cluster.inject({ crash: { nodes: [first] } });
    const times = [...before, ...runAll([third, second, third])];
    expect(times[0]).toBeGreaterThan(0);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test('follows the clocks once they have all been set back', () => {
    const cluster = new Cluster();
    const read = () => timeOf(cluster.wait(30).execute(1, script(`${TIME} return ms`)));
    cluster.inject({ clock: { nodes: [1, 2, 3] }, stepTicks: 3_600_000 });
    expect(read()).toBeGreaterThan(3_600_000);
    cluster.inject({ clock: { nodes: [1, 2, 3] }, stepTicks: -3_600_000 });
    expect(read()).toBeLessThan(3_600_000);
  });
});

describe('a runaway script', () => {
  test('has no effect, and does not fail the rest of its batch', () => {
    const cluster = new Cluster();
    const loop = script("redis.call('SET', KEYS[1], 'lost') while true do end");
    const results = cluster.all(1, [
      script(COUNT),
      loop,
      script(COUNT),
      commandOf('increment', 'k', '1'),
    ]);
    expect(results.map(({ status }) => status)).toEqual(['applied', 'unmet', 'applied', 'applied']);
    expect(results[1]!.previous).toMatch(/^-ERR .*limit/);
    expect(cluster.request(2, 'read', 'k')).toBe('3');
  });

  test('does not run again when its round is repeated', () => {
    const cluster = new Cluster();
    let refusals = 2;
    patchMethod(
      Round,
      'onReply',
      (original) =>
        function (from: number, reply: { kind: string }) {
          const refusal = {
            ...reply,
            kind: 'keyRefusal',
            refused: 'keyAccept',
            reason: 'stale',
            conflict: NO_VERSION,
          };
          if (reply.kind !== 'keyAccepted' || refusals-- <= 0) original.call(this, from, reply);
          else original.call(this, from, refusal);
        },
    );
    // As if no replica had accepted the earlier rounds.
    patchMethod(KeyState, 'find', () => () => 'new');
    expect(cluster.execute(1, script(RUNAWAY)).previous).toMatch(/^-ERR/);
    expect(cluster.rounds.length).toBeGreaterThan(1);
    expect(cluster.evaluations).toHaveLength(1);
  });

  test.each([
    ['one key', () => 'k'],
    ['many keys', (i: number) => `k${i}`],
  ])('in a flood on %s is paced, runs on one node, and lets other commands pass', (_, keyOf) => {
    const cluster = new Cluster();
    const [, sender, other] = cluster.replicas;
    const flood = Array.from({ length: 120 }, (_, i) =>
      script(`${RUNAWAY} -- ${i}`, false, keyOf(i)),
    );
    const results: Result[] = [];
    const startedAt = cluster.application.now;
    cluster.await((done) => {
      for (const command of flood)
        cluster.submit(sender, command, (result) => results.push(result));
      cluster.submit(sender, commandOf('increment', 'k', '1'), done);
    });
    expect(cluster.application.now - startedAt).toBeLessThan(300);
    // This node gets no other responses from which it could tell that the coordinator is alive.
    cluster.await((done) => {
      cluster.submit(other, script(RUNAWAY), () => undefined);
      done(0);
    });
    const commands = jest.spyOn(KeyCoordinator.prototype, 'onCommand').mock.calls;
    // Each takes 100 ms, and a node spends half of its time on them.
    expect(cluster.wait(1).evaluations.length).toBeLessThanOrEqual(3 * 8);
    const procedures = cluster.wait(6).evaluations.map(([{ program }]) => program);
    expect(new Set(procedures).size).toBe(procedures.length);
    expect(commands.filter(([, { isRetry }]) => isRetry)).toEqual([]);
    expect(results).toHaveLength(flood.length);
    expect(new Set(results.map(({ outcome, reason }) => `${outcome} ${reason}`))).toEqual(
      new Set(['ok ', 'fail overloaded']),
    );
  });
});

test('a reply that exceeds the size of a value discards the writes', () => {
  const cluster = new Cluster();
  const reply = 'x'.repeat(VALUE_BYTES_MAX + 1);
  jest
    .mocked(evaluation.evaluateProcedure)
    .mockReturnValue({ status: 'written', entry: { value: 'v' }, reply });
  expect(cluster.execute(1, script(COUNT))).toMatchObject({ outcome: 'ok', status: 'too large' });
  expect(cluster.request(1, 'read', 'k')).toBe('no such key');
});

test('at the memory limit, a script can delete a value but not add one', () => {
  const cluster = new Cluster();
  cluster.request(1, 'put', 'k', '9');
  patchMethod(MemoryBudget, 'admitsWrite', () => () => false);
  expect(cluster.execute(1, script(COUNT))).toMatchObject({
    outcome: 'fail',
    reason: 'out of memory',
  });
  expect(cluster.execute(1, script("return redis.call('DEL', KEYS[1])")).previous).toBe(':1\r\n');
});

describe('a watched transaction', () => {
  test.each<[string, Command[], Command[]]>([
    ['a value is restored', [putCommand('k', 'a')], [putCommand('k', 'b'), putCommand('k', 'a')]],
    ['a key comes and goes', [], [script(COUNT), commandOf('delete', 'k')]],
    [
      'a script writes the same value',
      [putCommand('k', 'a')],
      [script("redis.call('SET', KEYS[1], 'a')")],
    ],
    ['the key expires', [putCommand('k', 'a', 500, 'after')], []],
  ])('aborts if %s', (_, before, between) => {
    const cluster = new Cluster();
    for (const command of before) cluster.execute(2, command);
    const watch = cluster.watch();
    for (const command of between) cluster.execute(2, command);
    expect(cluster.wait(1).execute(1, exec(watch, 'GET', 'k'))).toMatchObject(ABORTED);
    expect(cluster.execute(1, exec(watch, 'SET', 'k', 'c'))).toMatchObject(ABORTED);
    expect(cluster.execute(1, exec(cluster.watch(), 'SET', 'k', 'c')).status).toBe('applied');
  });

  test('survives rounds that write nothing, and only the first of a batch runs', () => {
    const cluster = new Cluster();
    const outdated = cluster.watch();
    cluster.request(1, 'put', 'k', 'a');
    const watch = cluster.watch();
    for (let i = 0; i < 3; i++) cluster.execute(2, exec(outdated, 'DEL', 'k'));
    expect(cluster.rounds).toHaveLength(3);
    const noOp = changeCommand('k', changeOf({ condition: 'absent' }), 'id');
    const results = cluster.all(3, [
      noOp,
      exec(watch, 'APPEND', 'k', 'b'),
      exec(watch, 'APPEND', 'k', 'b'),
    ]);
    expect(results.map(({ previous }) => previous)).toEqual(['', '*1\r\n:2\r\n', '']);
  });

  test('survives a script that reads its key, however many other keys are read', () => {
    const cluster = new Cluster({ nodes: 1, replication: { n: 1, r: 1, w: 1 } });
    jest
      .mocked(evaluation.evaluateProcedure)
      .mockReturnValue({ status: 'unchanged', entry: undefined, reply: ':0\r\n' });
    const watch = cluster.watch();
    cluster.execute(1, script(READ));
    cluster.all(
      1,
      Array.from({ length: 1_100 }, (_, i) => script(READ, false, `other${i}`)),
    );
    expect(cluster.rounds).toHaveLength(1_101);
    expect(cluster.execute(1, exec(watch, 'SET', 'k', 'c')).previous).toBe(':0\r\n');
  });

  test.each([
    ['runs if its key was only read', script(READ), [], 'applied'],
    ['aborts if its key was purged', commandOf('delete', 'k'), [], 'unmet'],
    [
      'aborts if its key was purged and restored',
      commandOf('delete', 'k'),
      [putCommand('k', 'a')],
      'unmet',
    ],
  ])('that outlasts the grace period %s', (_, early, late, status) => {
    const cluster = new Cluster({
      nodes: 1,
      replication: { n: 1, r: 1, w: 1, tombstoneGrace: '90s' },
    });
    cluster.request(1, 'put', 'k', 'a');
    const watch = cluster.watch();
    cluster.execute(1, early);
    expect(cluster.wait(100).active(1)!.status().store!.tombstones).toBe(0);
    cluster.all(1, [script(READ, false, 'other'), ...late]);
    expect(cluster.execute(1, exec(watch, 'SET', 'k', 'c'))).toMatchObject({
      outcome: 'ok',
      status,
    });
  });

  test('aborts once a tombstone that is newer than its WATCH may have been purged', () => {
    const watch = watchOf(success(APPLIED, NO_VERSION), 1_000);
    const key = { since: NO_VERSION, exists: false };
    expect(isUnchanged(watch, { ...key, horizon: 1_000 })).toBe(true);
    expect(isUnchanged(watch, { ...key, horizon: 1_001 })).toBe(false);
  });
});

test.each([{ clock: 'vector' }, { atomic: false }] as const)(
  'procedures fail with %j',
  (replication) => {
    const cluster = new Cluster({ replication });
    for (const command of [script(COUNT), script(READ, true), changeCommand('k', WATCH)])
      expect(cluster.execute(1, command)).toMatchObject({ outcome: 'fail', reason: 'not atomic' });
  },
);

test('a node that starts while a peer is down runs procedures', () => {
  const cluster = new Cluster();
  cluster.inject({ crash: { nodes: [3] } }, { crash: { nodes: [1] }, restartAfter: 100 }).wait(8);
  expect(cluster.execute(1, script(COUNT)).previous).toBe(':1\r\n');
});
