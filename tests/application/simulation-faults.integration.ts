/** The faults and durations that a step-by-step simulation and the matchers accept. */

import '../../src/jest';
import { cluster, runScenario, type Simulation, simulation } from 'ringsim';
import store from '../../examples/raft-store';
import { clusterInTicks } from '../support/cluster-in-ticks';

const RAFT = cluster({ nodes: 3, duration: '4s', replication: {} }, { store });

test('a run with every fault is identical to that of the equivalent scenario', () => {
  const sim = simulation(RAFT);
  const cut = sim.runUntil('1s').partition([['n1'], ['n2', 'n3']]);
  sim.partition([['n2'], ['n3']], { oneWay: true });
  sim.runUntil('1.2s').heal(cut);
  sim.pause('n2');
  sim.runUntil('1.5s').resume('n2');
  sim.heal();
  sim.crash('n3', { unsynced: 'lost' });
  sim.runUntil('2s').restart('n3');
  sim.restart('n1', { wipe: true });
  const faults = [
    { at: '1s', partition: { groups: [['n1'], ['n2', 'n3']] } },
    { at: '1s', partition: { groups: [['n2'], ['n3']], oneWay: true } },
    { at: '1200ms', heal: 'step 1' },
    { at: '1200ms', pause: 'n2' },
    { at: '1500ms', resume: 'n2' },
    { at: '1500ms', heal: 'step 2' },
    { at: '1500ms', crash: { nodes: 'n3', unsynced: 'lost' } },
    { at: '2s', start: 'n3' },
    { at: '2s', crash: 'n1' },
    { at: '2s', start: { nodes: 'n1', wipe: true } },
  ] as const;
  const named = faults.map((step, i) => ({ id: `step ${i + 1}`, ...step }));
  const options = { nodes: 3, duration: '4s', replication: {}, faults: named } as const;
  expect(sim.finish().fingerprint).toBe(runScenario(cluster(options, { store })).fingerprint);
});

describe('a fault method', () => {
  const options = { nodes: 6, duration: '2s', replication: {}, ring: 'auto', zones: 3 } as const;
  const primary = { replica: 'primary', of: 'k' } as const;
  const split = [{ zone: 'a' }, ['n3', 'n4'], 'n5'] as const;

  test.each<[keyof Simulation, unknown[], object[]]>([
    ['crash', [['n1', 'n2']], [{ crash: ['n1', 'n2'] }]],
    ['crash', ['random', { wipe: true }], [{ crash: { random: 1, wipe: true } }]],
    ['crash', [primary, { restartAfter: 50 }], [{ crash: { ...primary, restartAfter: '50ms' } }]],
    ['crash', [{ zone: 'b', wipe: true }], [{ crash: { zone: 'b', wipe: true } }]],
    ['crash', [{ nodeOf: 'started' }], [{ crash: { nodeOf: 'started' } }]],
    ['restart', [{ zone: 'a' }], [{ crash: { zone: 'a' } }, { start: { zone: 'a' } }]],
    ['pause', [{ random: 2, for: '200ms' }], [{ pause: { random: 2, for: '200ms' } }]],
    ['pause', [['n1', 'n2'], { for: '200ms' }], [{ pause: { nodes: ['n1', 'n2'], for: '200ms' } }]],
    ['partition', [split, { for: '300ms' }], [{ partition: { groups: split, for: '300ms' } }]],
    [
      'partition',
      [{ groups: split, oneWay: true }],
      [{ partition: { groups: split, oneWay: true } }],
    ],
  ])('%s(%j) has the effect of its step', (call, args, steps) => {
    const sim = simulation(cluster(options)).runUntil('1s');
    (sim[call] as (...given: unknown[]) => unknown)(...args);
    const faults = steps.map((step, i) => ({ id: `step ${i + 1}`, at: '1s', ...step })) as never;
    const written = runScenario(cluster({ ...options, faults }));
    expect(written.plan.faults).not.toEqual([]);
    expect(sim.finish().fingerprint).toBe(written.fingerprint);
  });

  test('selects among the nodes that earlier calls of the tick have left', () => {
    const sim = simulation(cluster(options)).runUntil('1s');
    const [first, second] = sim.replicasOf('k');
    sim.crash(primary);
    sim.crash([first!, second!]);
    sim.restart({ random: 4 }, { wipe: true });
    sim.runUntil('1100ms').pause({ random: 4 });
    sim.resume({ random: 4 });
    const run = sim.finish();
    const nodesOf = (kind: 'crashed' | 'resumed') =>
      run.events.where({ kind }).map(({ node }) => node);
    expect(nodesOf('crashed').slice(0, 2)).toEqual([first, second]);
    expect(nodesOf('resumed').sort()).toEqual(nodesOf('crashed').slice(2).sort());
    expect(nodesOf('resumed')).toHaveLength(4);
  });

  test('heals a step of the scenario by its ID, and no partition that has ended', () => {
    const sim = simulation(cluster(options).at('1s', { id: 'cut' }).partition(['n1', 'n2']));
    sim.runUntil('1s').partition(['n3', 'n4'], { for: '100ms' });
    sim.runUntil('1100ms').heal('cut');
    expect(() => {
      sim.heal();
    }).toThrow('no such partition');
    expect(sim.finish().plan.faults).toContainEqual(
      expect.objectContaining({ at: 1100, heal: 'cut' }),
    );
  });
});

describe('replicasOf', () => {
  const options = { nodes: 5, duration: '4s', replication: {} } as const;
  const servers = (sim: Simulation) => sim.events.where({ kind: 'served' }).map(({ node }) => node);

  test('follows the nodes that are up, with ring: auto', () => {
    const sim = simulation(cluster({ ...options, ring: 'auto' }));
    const [primary, ...others] = sim.replicasOf('k');
    sim.runUntil('2s').node('n1').put('k', 'v');
    sim.runUntil('3s').crash(primary!);
    expect(servers(sim).sort()).toEqual([primary, ...others].sort());
    expect(sim.finish().replicasOf('k')).toEqual([...others, expect.any(String)]);
  });

  test('keeps an owner that is down until an operator removes it', () => {
    const before = simulation(cluster(options)).replicasOf('k');
    const [primary, ...others] = before;
    const sim = simulation(
      cluster(options).at('1s').crash(primary!).at('2s').removeOwner(primary!),
    );
    expect(sim.runUntil('2s').replicasOf('k')).toEqual(before);
    expect(sim.finish().replicasOf('k')).toEqual([...others, expect.any(String)]);
  });
});

test('an operation fails during a partition, and succeeds after the heal', () => {
  const sim = simulation(RAFT);
  sim.runUntil('1s').partition([['n1'], ['n2', 'n3']]);
  const during = sim.node('n1').put('k', 'a');
  sim.runUntil('2.5s').heal();
  const after = sim.runUntil('3.5s').node('n1').put('k', 'b');
  expect(sim.finish()).toHaveOutcome(during, 'unknown');
  expect(sim).toHaveOutcome(after, 'ok');
});

test('a node accepts operations in the tick in which it restarts', () => {
  const sim = simulation(RAFT);
  sim.runUntil(10).crash('n1');
  expect(() => sim.runUntil(20).node('n1').read('k')).toThrow('n1 is down');
  sim.restart('n1');
  sim.node('n1').read('k');
  expect(sim.finish()).toHaveEventsInOrder([{ kind: 'invoked', node: 'n1', time: 20 }]);
});

test.each<[keyof Simulation, unknown[], string]>([
  ['resume', ['n1'], 'n1 is not paused at tick 10'],
  ['pause', ['n2'], 'n2 is paused at tick 10'],
  ['pause', ['n3'], 'n3 is down at tick 10'],
  ['resume', [['n1', 'n3']], 'n1 is not paused, n3 is down at tick 10'],
  ['resume', ['n2', 'n1'], 'too many arguments'],
  ['pause', ['n1', { fro: '1s' }], 'unknown option "fro"'],
  ['crash', ['n1', 'n2'], 'the options must be an object'],
  ['crash', [['n1', 'n4']], 'there is no n4'],
  ['crash', [[]], 'crash'],
  ['crash', [], 'crash'],
  ['crash', [{ coordinatorOf: 'k' }], 'the target selects no node at tick 10'],
  ['crash', ['n1', { unsynced: 'gone' }], 'unsynced'],
  ['restart', ['n1', { whipe: true }], 'whipe'],
  ['restart', ['n1', { wipe: 'yes' }], 'wipe'],
  ['partition', [[['n1']]], 'at least two groups'],
  ['partition', [[['n1'], ['n1']]], 'n1 is in two groups'],
  ['heal', [], 'no such partition'],
  ['heal', ['cut'], 'no such partition'],
  ['runUntil', ['30'], 'is not a duration'],
  ['runUntil', ['10500us'], 'must be a multiple of the tick length, 1ms'],
])('%s rejects %j, and changes nothing', (call, args, problem) => {
  const sim = simulation(RAFT).runUntil(10);
  sim.pause('n2');
  sim.crash('n3');
  expect(() => (sim[call] as (...given: unknown[]) => unknown)(...args)).toThrow(problem);
  expect(sim.runUntil(11).record().plan.faults).toHaveLength(2);
});

describe('a matcher', () => {
  const sim = simulation(cluster({ nodes: 4, duration: '40s', tick: '10ms', replication: {} }));
  sim.runUntil('5s').node('n1').put('k', 'v');
  sim.runUntil('6s').crash('n4');
  const run = sim.finish();

  test('converts a duration to ticks', () => {
    const removals = run.events.where({ kind: 'removed' }).map(({ time }) => time - 600);
    const ms = 10 * Math.max(...removals);
    expect(run).toHaveRemoved('n4', { within: `${ms}ms` });
    expect(run).not.toHaveRemoved('n4', { by: 'all', within: `${ms - 10}ms` });
    expect(run).detectionTime({ all: `${ms}ms` });
    expect(run).not.detectionTime({ all: `${ms - 10}ms` });
    expect(run).toHaveJoined(undefined, { within: '5s' });
    expect(run).toHaveJoined({ within: '5s' });
    expect(run).not.toHaveJoined({ within: 0 });
    expect(() => {
      expect(run).toReplicate('k', { within: '30s' });
    }).toThrow('for more than 30 s');
    expect(run).availability({ atLeast: 1, from: '1s', to: '6s' });
  });

  test('rejects a duration that it cannot convert, or that is given twice', () => {
    expect(() => {
      expect(runScenario(clusterInTicks({ nodes: 2, durationTicks: 9 }))).viewsAgree({
        within: '1s',
      });
    }).toThrow('needs a tick length');
    expect(() => {
      expect(run).viewsAgree({ within: '1s', withinTicks: 5 });
    }).toThrow('give either withinTicks or within');
  });
});
