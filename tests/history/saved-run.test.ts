import { RUN_VERSION } from '../../src/history/run';
import {
  detectEdits,
  readSavedRun,
  createSavedRun,
  type SavedRun,
} from '../../src/history/saved-run';
import { cluster } from '../../src/scenario/builder/cluster';
import { EVERY_ACTION } from '../support/every-action';
import { EVERY_STORE_SETTING } from '../support/every-store-setting';
import { savedRun, throughJson } from '../support/random-plans';

const saved = savedRun(EVERY_ACTION, '3');

/** Modifies the saved run and returns the error from reading it back. */
function problemWith(change: (run: Record<string, never>) => void): string {
  const copy = throughJson(saved);
  change(copy as unknown as Record<string, never>);
  try {
    readSavedRun('run.json', JSON.stringify(copy));
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

test.each([
  ['every fault action', EVERY_ACTION],
  ['every store setting', EVERY_STORE_SETTING],
])('a saved run with %s round-trips and is not reported as edited', (_, scenario) => {
  const kept = savedRun(scenario, '3');
  const back = readSavedRun('run.json', JSON.stringify(kept, null, 2));
  expect(back).toEqual(kept);
  expect(detectEdits(back)).toEqual({ world: false, plan: false });
});

test('edits to the scenario and to the plan are detected separately', () => {
  const plan: SavedRun = { ...saved, plan: { ...saved.plan, faults: saved.plan.faults.slice(1) } };
  expect(detectEdits(plan)).toEqual({ world: false, plan: true });
  expect(detectEdits({ ...saved, seed: '4' })).toEqual({ world: true, plan: false });
  const sorted = JSON.stringify(saved, Object.keys(flat(saved)).sort());
  expect(detectEdits(JSON.parse(sorted) as SavedRun)).toEqual({ world: false, plan: false });
});

test('a run saved before a protocol parameter existed gets the legacy value', () => {
  const kept = savedRun(
    cluster({ nodes: 3, durationTicks: 50, membership: { protocol: 'swim' } }),
    '3',
  );
  const old = throughJson(kept) as unknown as {
    scenario: { cluster: { membership: Record<string, unknown> } };
  };
  const { membership } = old.scenario.cluster;
  for (const name of ['reliablePingTicks', 'healLimitTicks', 'wire']) {
    expect(membership).toHaveProperty(name);
    Reflect.deleteProperty(membership, name);
  }
  const back = readSavedRun('run.json', JSON.stringify(old));
  const before = { reliablePingTicks: 0, healLimitTicks: 0x7fff_ffff, wire: 'own' };
  expect(back.scenario.cluster.membership).toMatchObject(before);
  // The old digest did not include these parameters.
  const digests = createSavedRun(old as never, { ...kept }, '').digests;
  expect(detectEdits({ ...back, digests })).toEqual({ world: false, plan: false });
});

/** Collects all nested field names, for use as a `JSON.stringify` key list. */
function flat(value: unknown): Record<string, true> {
  if (typeof value !== 'object' || value === null) return {};
  const own = Object.keys(value).map((name) => [name, true] as const);
  return Object.assign(Object.fromEntries(own), ...Object.values(value).map(flat)) as Record<
    string,
    true
  >;
}

test.each<[(run: never) => unknown, string]>([
  [
    (run: SavedRun) => Object.assign(run.plan.faults[0]!, { leave: { nodes: [1] }, heal: 'x' }),
    'run.json: run.plan.faults[0]: needs exactly one of crash, start, ',
  ],
  [
    (run: SavedRun) => Object.assign(run.plan.faults[0]!, { at: 120 }),
    'at: cannot be 120: expected an integer from 0 to 119',
  ],
  [
    (run: SavedRun) => Object.assign(run.plan.operations[0]!, { coordinator: 7 }),
    'run.json: workload.operations, first: node: cannot be 7: expected an integer from 1 to 6',
  ],
  [
    (run: SavedRun) => Object.assign(run.scenario.cluster, { nodes: 100_000 }),
    "run.json: expect: viewsAgree tracks every node's view and supports at most 2000 nodes",
  ],
  [
    (run: SavedRun) => Object.assign(run, { version: RUN_VERSION + 1 }),
    `run.json: version ${RUN_VERSION + 1} of the format "ringsim run" is too new for this ringsim, which uses version ${RUN_VERSION}; upgrade ringsim`,
  ],
  [
    (run: SavedRun) => Object.assign(run, { fingerprint: 'x' }),
    'run.fingerprint: must be 16 hexadecimal digits',
  ],
])('an invalid saved run is rejected: case %#', (change, expected) => {
  expect(problemWith(change as (run: Record<string, never>) => void)).toContain(expected);
});
