/** The faults and durations that a step-by-step simulation and the matchers accept. */

import '../../src/jest';
import { cluster, runScenario, type Simulation, simulation } from 'ringsim';
import store from '../../examples/raft-store';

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
  ['pause', ['n1', { for: '1s' }], 'too many arguments'],
  ['crash', ['n1', { unsynced: 'gone' }], 'unsynced'],
  ['restart', ['n1', { whipe: true }], 'whipe'],
  ['restart', ['n1', { wipe: 'yes' }], 'wipe'],
  ['partition', [['n1', 'n2']], 'expected groups of nodes'],
  ['partition', [[['n1']]], 'at least two groups'],
  ['partition', [[['n1'], ['n1']]], 'n1 is in two groups'],
  ['heal', [], 'no such partition'],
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
    expect(() => {
      expect(run).toReplicate('k', { within: '30s' });
    }).toThrow('for more than 30 s');
    expect(run).availability({ atLeast: 1, from: '1s', to: '6s' });
  });

  test('rejects a duration that it cannot convert, or that is given twice', () => {
    expect(() => {
      expect(runScenario(cluster({ nodes: 2, durationTicks: 9 }))).viewsAgree({ within: '1s' });
    }).toThrow('needs a tick length');
    expect(() => {
      expect(run).viewsAgree({ within: '1s', withinTicks: 5 });
    }).toThrow('give either withinTicks or within');
  });
});
