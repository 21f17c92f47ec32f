import * as fc from 'fast-check';
import type { FaultStep, ResolvedFault } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../src/scenario/model/scenario';
import type { OperationStep } from '../../../src/scenario/sections/workload';
import { asPlan, FaultRun, faultRun } from '../../support/fault-runs';
import { plan, PLAN_KEYS, PLAN_NODES, PLAN_TICKS, quietPlan } from '../../support/plan-arbitraries';
import { scaledTrials } from '../../support/trials';

const NAMES = ['create', 'update', 'read', 'delete'] as const;
const OPERATIONS = Array.from({ length: 12 }, (_, i): OperationStep => {
  const operation = NAMES[i % 4]!;
  const key = PLAN_KEYS[i % PLAN_KEYS.length]!;
  return { id: `op ${i}`, at: 8 + 4 * i, operation, key, value: `v${i}` };
});

function scenarioOf(faults: readonly FaultStep[]): Scenario {
  return cluster({
    nodes: PLAN_NODES,
    durationTicks: PLAN_TICKS,
    faults,
    store: true,
    network: { loss: { probability: 0.05, firstTick: 10, lastTick: 40 } },
    workload: { announcements: [], operations: OPERATIONS },
  });
}

/** Returns the resolved steps, excluding step `without` and its follow-up steps. */
function others(resolved: readonly ResolvedFault[], without: string): readonly ResolvedFault[] {
  return resolved.filter(({ id }) => id.split(' ')[0] !== without);
}

test('a plan is deterministic, and replaying its resolved steps gives the same run', async () => {
  let actions = 0;
  const property = fc.property(plan, fc.nat(), (faults, seed) => {
    const scenario = scenarioOf(faults);
    const first = new FaultRun(scenario, `${seed}`);
    expect(new FaultRun(scenario, `${seed}`).fingerprint).toBe(first.fingerprint);
    const resolved = { ...scenario, faults: asPlan(first.resolved) };
    const replayed = new FaultRun(resolved, `${seed}`);
    expect(replayed.fingerprint).toBe(first.fingerprint);
    expect(asPlan(replayed.resolved)).toEqual(resolved.faults);
    // The resolved plan survives JSON serialization.
    const read = JSON.parse(JSON.stringify(first.resolved)) as ResolvedFault[];
    expect(read).toEqual(first.resolved);
    actions += first.resolved.length;
  });
  const numRuns = scaledTrials(200);
  await fc.assert(property, { seed: 11, numRuns });
  expect(actions).toBeGreaterThan(5 * numRuns);
});

test('resolved step ids are unique', async () => {
  const property = fc.property(plan, fc.nat(), (faults, seed) => {
    const { resolved } = new FaultRun(scenarioOf(faults), `${seed}`);
    const ids = resolved.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });
  await fc.assert(property, { seed: 12, numRuns: scaledTrials(100) });
});

test('removing a step does not change the random choices of the others', async () => {
  const property = fc.property(quietPlan, fc.nat(), fc.nat(), (faults, pick, seed) => {
    const { id } = faults[pick % faults.length]!;
    const all = new FaultRun(scenarioOf(faults), `${seed}`);
    const fewer = new FaultRun(scenarioOf(faults.filter((step) => step.id !== id)), `${seed}`);
    expect(fewer.resolved).toEqual(others(all.resolved, id));
  });
  await fc.assert(property, { seed: 13, numRuns: scaledTrials(150) });
});

test('random choices do not depend on the order of steps', async () => {
  const property = fc.property(quietPlan, fc.nat(), (faults, seed) => {
    const byId = (run: FaultRun) =>
      [...run.resolved].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
    const there = new FaultRun(scenarioOf(faults), `${seed}`);
    const back = new FaultRun(scenarioOf([...faults].reverse()), `${seed}`);
    expect(byId(back)).toEqual(byId(there));
  });
  await fc.assert(property, { seed: 14, numRuns: scaledTrials(100) });
});

const partition = [{ nodes: [1] }, { nodes: [2] }];
const changes = { nodes: 5, durationTicks: 80 };

test('the resolved plan is valid if a step healed all occurrences of another', () => {
  const plan: FaultStep[] = [
    { id: 'p', every: 10, first: 20, last: 40, partition },
    { id: 'h', at: 50, heal: 'p' },
  ];
  const faults = asPlan(faultRun(plan).resolved);
  expect(() => cluster({ ...changes, faults })).not.toThrow();
});

test('the resolved plan is valid if a heal had nothing to heal', () => {
  const plan: FaultStep[] = [
    { id: 'p', when: { kind: 'stopped' }, after: 1, times: 1, partition },
    { id: 'h', at: 50, heal: 'p' },
  ];
  const faults = asPlan(faultRun(plan).resolved);
  expect(() => cluster({ ...changes, faults })).not.toThrow();
});

test.each<[string, FaultStep[]]>([
  [
    'an occurrence',
    [
      { id: 'p', every: 10, first: 20, last: 40, partition },
      { id: 'p #1', at: 30, partition },
    ],
  ],
  [
    'the heal',
    [
      { id: 'p', at: 20, partition, for: 10 },
      { id: 'p heal', at: 25, partition },
    ],
  ],
  [
    'the restart',
    [
      { id: 'c', at: 20, crash: { nodes: [3] }, restartAfter: 5 },
      { id: 'c restart', at: 22, partition },
    ],
  ],
])('rejects an id that collides with %s of another step', (_name, faults) => {
  expect(() => cluster({ ...changes, faults })).toThrow('faults');
});
