import { createApplication } from '../../../src/application/create-application';
import { Expectations } from '../../../src/analysis/checks/expectations';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import type { RecordedEvent } from '../../../src/host/base/message';
import type { LogOptions } from '../../../src/hash-table/storage/storage-options';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../src/scenario/model/scenario';
import type { EventView } from '../../../src/host/base/events';
import type { OperationStep } from '../../../src/scenario/sections/workload';

const ALL = { nodes: [1, 2, 3] };
const KINDS = [
  'recovered',
  'tornTail',
  'storageDamaged',
  'snapshotTaken',
  'completed',
  'changed',
] as const;

function write(at: number, key: string, operation: 'create' | 'update' = 'create'): OperationStep {
  return { id: `${key} ${at}`, at, operation, key, value: `${key} at ${at}` };
}

function read(at: number, key: string): OperationStep {
  return { id: `${key} ${at}`, at, operation: 'read', key, value: '' };
}

function scenarioOf(
  operations: readonly OperationStep[],
  faults: readonly FaultStep[],
  log: Partial<LogOptions> = {},
  more: Partial<ClusterOptions> = {},
): Scenario {
  return cluster({
    nodes: 3,
    durationTicks: 300,
    store: true,
    ring: 'operator',
    storage: { kind: 'log', ...log },
    workload: { announcements: [], operations },
    faults,
    ...more,
  });
}

function runOf(scenario: Scenario) {
  const told: { kind: string; node: number; time: number; data: RecordedEvent }[] = [];
  const expectations = new Expectations(scenario);
  const sink = {
    kinds: KINDS,
    on: ({ kind, node, time, data }: EventView) =>
      told.push({ kind, node, time, data: data as RecordedEvent }),
  };
  const application = createApplication(scenario, 'seed', [sink, ...expectations.sinks]);
  application.advance();
  const run = application.run();
  const of = (kind: string) => told.filter((event) => event.kind === kind);
  const verdicts = expectations.finish(run).map(({ verdict }) => verdict.verdict);
  return { application, run, of, verdicts };
}

/** Returns the value of the last read, or its outcome if it did not succeed. */
function lastRead({ of }: ReturnType<typeof runOf>): unknown {
  const { data } = of('completed').at(-1)!;
  const { outcome, value } = data as unknown as { outcome: string; value: string };
  return outcome === 'ok' ? value : outcome;
}

const OPERATIONS = [write(50, 'k'), read(200, 'k')];
const crash = (more: object): FaultStep => ({
  id: 'c',
  at: 60,
  crash: ALL,
  restartAfter: 10,
  ...more,
});

test.each([
  ['always', {}, 'k at 50'],
  ['never', {}, 'k at 50'],
  ['always', { unsynced: 'lost' }, 'k at 50'],
  ['batch', { unsynced: 'lost' }, 'k at 50'],
  ['never', { unsynced: 'lost' }, 'fail'],
  ['always', { wipe: true }, 'fail'],
] as const)('with fsync %s and a crash with %j, a later read gives %s', (fsync, more, value) => {
  const run = runOf(scenarioOf(OPERATIONS, [crash(more)], { fsync }));
  expect(lastRead(run)).toBe(value);
});

test('fsync latency adds to the base disk latency', () => {
  const took = (fsyncTicks: number, fsync: LogOptions['fsync']) => {
    const disk = { latencyTicks: 1, fsyncTicks };
    const { of } = runOf(scenarioOf(OPERATIONS, [], { fsync }, { disk }));
    return of('completed')[0]!.time - 50;
  };
  const plain = took(0, 'never');
  const synced = took(0, 'always');
  const slow = took(2, 'always');
  // The WAL's directory entry was already synced when the node stored its identity.
  expect([synced - plain, slow - plain]).toEqual([1, 3]);
});

describe('bit rot', () => {
  const operations = ['a', 'b', 'c', 'd'].map((key, i) => write(50 + i, key));
  const rot = { id: 'rot', at: 80, disk: { nodes: [2] }, rot: 'log' } as const;
  const again = { id: 'again', at: 100, crash: { nodes: [2] }, restartAfter: 5 } as const;

  test('in the middle of the WAL is detected, and replicas restore the data', () => {
    const faults = [{ ...rot, bytes: [0, 50] as const }, again];
    const scenario = scenarioOf(operations, faults, {}, { expect: [{ check: 'replicated' }] });
    const { of, application, verdicts } = runOf(scenario);
    expect(of('storageDamaged').map(({ node, time }) => [node, time])).toEqual([[2, 105]]);
    expect(of('recovered').at(-1)!.data).toMatchObject({ records: 0 });
    const { store } = application.kernel.inspect(2) as { store: { records: object } };
    expect(Object.keys(store.records).sort()).toEqual(['a', 'b', 'c', 'd']);
    expect(verdicts).toEqual(['pass']);
  });

  test('records its offset, and the resolved plan replays it', () => {
    const plan: FaultStep[] = [
      { id: 'early', at: 1, disk: { nodes: [1, 2, 3] }, rot: 'log' },
      { ...rot, disk: { random: 2 } },
      { ...again, crash: { random: 3 }, unsynced: 'torn' },
      { id: 'late', every: 20, first: 150, last: 290, disk: { random: 1 }, rot: 'snapshot' },
    ];
    const log = { snapshotEvery: 3, checksum: false };
    const { run, of } = runOf(scenarioOf(operations, plan, log));
    const texts = of('changed').map(({ data }) => (data as unknown as { text: string }).text);
    expect(texts.slice(0, 2)).toEqual([
      expect.stringMatching(/^disk \{"rot":"log","offset":\d+\}$/),
      expect.stringMatching(/^disk \{"rot":"log","offset":\d+\}$/),
    ]);
    const { faults } = run.plan;
    const resolved = faults.map(({ rule: _, ...step }): FaultStep => step);
    expect(runOf(scenarioOf(operations, resolved, log)).run.fingerprint).toBe(run.fingerprint);
  });

  test('is reported as having no effect if the byte does not exist', () => {
    const { application, of } = runOf(scenarioOf(operations, [{ ...rot, rot: 'snapshot' }]));
    expect(application.idleSteps()).toEqual([{ id: 'rot', why: 'no node to act on' }]);
    expect(of('changed')).toEqual([]);
  });
});

test('recovery truncates a torn write after a power loss', () => {
  const operations = [write(70, 'before'), write(150, 'torn'), read(250, 'before')];
  const cut = { id: 'c', at: 160, crash: ALL, restartAfter: 10, unsynced: 'torn' } as const;
  const disk = { latencyTicks: 1, fsyncTicks: 20 };
  const store = { operationTimeoutTicks: 50 };
  const run = runOf(scenarioOf(operations, [cut], {}, { disk, store }));
  expect(run.of('tornTail').length).toBeGreaterThan(0);
  expect(run.of('storageDamaged')).toEqual([]);
  expect(lastRead(run)).toBe('before at 70');
});

test('a full disk rejects writes until space is available again', () => {
  const operations = [write(50, 'a'), write(70, 'b'), read(200, 'a')];
  const plan: FaultStep[] = [
    { id: 'full', at: 40, disk: ALL, full: true },
    { id: 'over', at: 60, disk: ALL, full: false },
    { id: 'c', at: 100, crash: ALL, restartAfter: 5, unsynced: 'lost' },
  ];
  const { of } = runOf(scenarioOf(operations, plan));
  const outcomes = of('completed').map(
    ({ data }) => (data as unknown as { outcome: string }).outcome,
  );
  expect(outcomes).toEqual(['fail', 'ok', 'fail']);
  expect(
    of('recovered')
      .slice(-3)
      .map(({ data }) => data),
  ).toEqual([1, 2, 3].map(() => ({ kind: 'recovered', records: 1 })));
});

describe('disk errors', () => {
  const disk = { nodes: [2] };
  const fails = (error: 'write' | 'sync' | 'read'): FaultStep[] => [
    { id: 'bad', at: 100, disk, fails: [error], restartAfter: 20 },
    { id: 'good', at: 150, disk, fails: [] },
  ];
  const livesOf = ({ run }: ReturnType<typeof runOf>) =>
    run.plan.faults.map(({ id, at }) => `${id} at ${at}`);

  test.each([
    ['write', 1],
    // The write reached the file, although it was never synced.
    ['sync', 2],
  ] as const)(
    'a %s error stops the node, which restarts until the disk works again',
    (error, records) => {
      const ran = runOf(
        scenarioOf([write(50, 'a'), write(110, 'b'), read(250, 'b')], fails(error)),
      );
      expect(livesOf(ran)).toContain('bad restart at 131');
      expect(ran.of('storageDamaged')).toEqual([]);
      expect(ran.of('recovered').at(-1)).toMatchObject({ node: 2, data: { records } });
      expect(lastRead(ran)).toBe('b at 110');
    },
  );

  test('the restarts of two nodes have distinct ids, which a saved run needs', () => {
    const both = fails('write').map((step) => ({ ...step, disk: { nodes: [2, 3] } }));
    const { run } = runOf(scenarioOf([write(110, 'a')], both));
    const ids = run.plan.faults.map(({ id }) => id);
    expect(ids).toEqual(expect.arrayContaining(['bad restart', 'bad #2 restart']));
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('a read error stops the node on every restart', () => {
    const crash: FaultStep = { id: 'c', at: 105, crash: disk, restartAfter: 5 };
    const ran = runOf(scenarioOf([write(50, 'a')], [...fails('read'), crash]));
    expect(livesOf(ran)).toEqual([
      'bad at 100',
      'c at 105',
      'c restart at 110',
      'bad restart at 130',
      'good at 150',
      'bad #2 restart at 150',
    ]);
    expect(ran.of('recovered').at(-1)).toMatchObject({ node: 2, time: 150, data: { records: 1 } });
  });

  test.each([
    [
      { fails: ['sync'] },
      { kind: 'memory' },
      "faults, f: fails: needs storage: { kind: 'log' }, because memory storage has no files",
    ],
    [{ restartAfter: 5 }, { kind: 'log' }, 'faults, f: restartAfter: applies only with `fails`'],
  ] as const)('%j with %j is rejected', (change, storage, problem) => {
    const step = { id: 'f', at: 9, disk, ...change };
    expect(() => scenarioOf([], [step], {}, { storage })).toThrow(problem);
  });
});
