import { type ClientOperation, cluster, runScenario, simulation } from '../../src/index';
import { shipped } from '../support/course-runs';
import { clusterInTicks } from '../support/cluster-in-ticks';

const SCENARIO = clusterInTicks({ nodes: 6, store: true, durationTicks: 120 });

test('operations are listed in invocation order with their outcomes', () => {
  const sim = simulation(SCENARIO).runUntil(30);
  sim.node('n3').create('k', 'v');
  sim.runUntil(40).node('n2').read('k');
  sim.node('n5').read('none');
  sim.runUntil(50).node('n2').update('k', 'w');
  sim.node('n2').update('none', 'w');
  sim.runUntil(60).node('n2').delete('k');
  sim.runUntil(70).node('n4').create('k', 'x');
  sim.runUntil(80).node('n4').put('k', 'y');
  sim.node('n4').put('other', 'z');
  const of = (id: number, at: number, operation: ClientOperation['operation'], key: string) => ({
    id: `step ${id}`,
    request: id,
    operation,
    key,
    invokedAt: at,
    completedAt: at + 2,
  });
  const missing = { outcome: 'fail', reason: 'no such key' } as const;
  expect(sim.finish().operations).toEqual([
    { ...of(1, 30, 'create', 'k'), value: 'v', coordinator: 'n3', outcome: 'ok' },
    { ...of(2, 40, 'read', 'k'), value: 'v', coordinator: 'n2', outcome: 'ok' },
    { ...of(3, 40, 'read', 'none'), value: '', coordinator: 'n5', ...missing },
    { ...of(4, 50, 'update', 'k'), value: 'w', coordinator: 'n2', outcome: 'ok' },
    { ...of(5, 50, 'update', 'none'), value: 'w', coordinator: 'n2', ...missing },
    { ...of(6, 60, 'delete', 'k'), value: '', coordinator: 'n2', outcome: 'ok' },
    { ...of(7, 70, 'create', 'k'), value: 'x', coordinator: 'n4', outcome: 'ok' },
    { ...of(8, 80, 'put', 'k'), value: 'y', replaced: 'x', coordinator: 'n4', outcome: 'ok' },
    {
      ...of(9, 80, 'put', 'other'),
      value: 'z',
      replaced: undefined,
      coordinator: 'n4',
      outcome: 'ok',
    },
  ] satisfies ClientOperation[]);
});

test('an in-flight operation has the requested value and an unknown outcome', () => {
  const sim = simulation(SCENARIO).runUntil(30);
  sim.node('n3').create('k', 'v');
  expect(sim.operations).toEqual([]);
  sim.runUntil(31);
  expect(sim.operations).toMatchObject([
    { value: 'v', outcome: 'unknown', completedAt: undefined, coordinator: 'n3' },
  ]);
  const [before] = sim.operations;
  sim.runUntil(60);
  expect(sim.operations).toMatchObject([{ outcome: 'ok', completedAt: 32 }]);
  expect(before!.outcome).toBe('unknown');
});

test('an operation that times out without a quorum has an unknown outcome', () => {
  const sim = simulation(SCENARIO).runUntil(30);
  for (const node of ['n1', 'n2', 'n4', 'n5', 'n6']) sim.crash(node);
  sim.node('n3').create('k', 'v');
  sim.node('n3').read('k');
  expect(sim.finish().operations).toMatchObject([
    { outcome: 'unknown', completedAt: 40 },
    { outcome: 'unknown', completedAt: 40, value: undefined },
  ]);
});

test('a read without a quorum has no value, although one replica returned it', () => {
  const sim = simulation(SCENARIO).runUntil(30);
  const [first, ...others] = sim.replicasOf('k');
  sim.node(first!).create('k', 'v');
  sim.runUntil(40).crash(others);
  sim.node(first!).read('k');
  const run = sim.finish();
  expect(run.events.where({ kind: 'completed', operation: 'read' })).toMatchObject([
    { value: 'v' },
  ]);
  expect(run.operations[1]).toMatchObject({ outcome: 'unknown', value: undefined });
});

test('an increment has a value only once it has succeeded', () => {
  const sim = simulation(cluster({ nodes: 3, duration: '2s', preset: 'production' }));
  sim.runUntil('1s').node('n1').put('text', 'v');
  sim.runUntil('1500ms').node('n1').increment('text', 5);
  sim.node('n1').increment('count', 5);
  const values = () => sim.operations.slice(1).map(({ outcome, value }) => [outcome, value]);
  sim.runUntil('1501ms');
  expect(values()).toEqual([
    ['unknown', undefined],
    ['unknown', undefined],
  ]);
  sim.finish();
  expect(values()).toEqual([
    ['fail', undefined],
    ['ok', '5'],
  ]);
});

describe('workload client operations', () => {
  const clients = {
    count: 2,
    loop: 'open',
    intervalTicks: 4,
    keys: { count: 2, distribution: 'uniform' } as const,
    mix: { read: 0.5, update: 0, put: 0.5, delete: 0 },
    timeoutTicks: 8,
    retries: 2,
    backoffTicks: 1,
    firstTick: 30,
    lastTick: 100,
  } as const;
  const workload = { announcements: [], operations: [], clients };
  const scenario = clusterInTicks({ nodes: 6, store: true, durationTicks: 120, workload });

  test('are listed alongside scripted operations with the same request numbers', () => {
    const sim = simulation(scenario);
    sim.runUntil(30).node('n3').create('own', 'v');
    sim.runUntil(50).node('n3').read('own');
    const { operations, events } = sim.finish();
    const times = operations.map(({ invokedAt }) => invokedAt);
    expect(times).toEqual([...times].sort((a, b) => a - b));
    expect(operations[0]).toMatchObject({ id: 'step 1', request: 1, key: 'own', completedAt: 32 });
    expect(operations[0]).not.toHaveProperty('client');
    const own = operations.filter(({ client }) => client !== undefined);
    expect(own.length).toBe(operations.length - 2);
    // Each operation matches the response that its client received.
    const answers = events.where({ kind: 'answered' });
    expect(answers.length).toBeGreaterThan(20);
    for (const { client, request, operation, key, value, outcome, time } of answers) {
      const id = `client ${client}, request ${request}`;
      const found = own.filter((each) => each.id === id);
      const isMiss = operation === 'read' && outcome === 'unknown';
      const end = { value: isMiss ? undefined : value, outcome, completedAt: time };
      expect(found).toMatchObject([{ client, request, operation, key, ...end }]);
    }
    // A put reports the value that it replaced.
    const [first, second] = own.filter(({ operation, key }) => operation === 'put' && key === 'k1');
    expect(second).toMatchObject({
      replaced: first!.value,
      outcome: 'ok',
      coordinator: `n${second!.client}`,
    });
  });

  test('name the coordinator that responded, if any', () => {
    const sim = simulation(scenario).runUntil(25);
    sim.crash('n1');
    const { operations } = sim.finish();
    expect(operations[0]).toMatchObject({ outcome: 'ok', client: 1, coordinator: 'n2' });
    const alone = simulation(scenario).runUntil(25);
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']) alone.crash(node);
    const [first, last] = [0, -1].map((i) => alone.finish().operations.at(i));
    expect(first).toMatchObject({ outcome: 'unknown', coordinator: undefined });
    expect(first!.completedAt).toBeGreaterThan(first!.invokedAt);
    expect(last).toMatchObject({ outcome: 'unknown', completedAt: undefined });
  });
});

test("course operations are named after the course's tests", () => {
  const run = runScenario(shipped('read'), { seed: '3' });
  const tests = run.operations.slice(100);
  expect(tests.map(({ id }) => id)).toEqual(['T1', 'T2', 'T3 part 1', 'T3 part 2', 'T4', 'T5']);
  expect(tests.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'unknown', 'ok', 'ok', 'fail']);
  const created = run.operations.find(({ key }) => key === tests[0]!.key)!;
  expect(tests[0]).toMatchObject({ operation: 'read', value: created.value, invokedAt: 150 });
  expect(run.operations.map(({ request }) => request)).toEqual(
    Array.from({ length: 106 }, (_, i) => i + 1),
  );
});

test('a membership-only run has no operations', () => {
  expect(runScenario(shipped('singlefailure')).operations).toEqual([]);
});
