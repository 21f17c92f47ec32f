import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import { findRejectedOwnerChanges } from '../../../src/scenario/validate/owner-changes';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { FaultRun } from '../../support/fault-runs';
import { scenarioOf } from '../../support/yaml-files';
import { countAccesses } from '../support/count-accesses';

const WHEN = { when: { kind: 'crashed' }, after: 1, times: 1 };
const EVERY = { every: 10, first: 20, last: 40 };

/** Four nodes, of which n4 is not an initial owner. */
const RING = {
  nodes: 4,
  later: [4],
  durationTicks: 100,
  store: { replicas: 2 },
  ring: { policy: 'operator', hash: 'murmur3' },
} as const;

function planned(...faults: object[]): FaultStep[] {
  return faults.map((step, i) => ({ id: `s${i + 1}`, ...step }) as FaultStep);
}

test.each<object[][]>([
  [[{ at: 20, addOwner: 4 }]],
  [[{ at: 20, removeOwner: 1 }]],
  [
    [
      { at: 20, removeOwner: 1 },
      { at: 40, addOwner: 1 },
    ],
  ],
  [
    [
      { at: 40, removeOwner: 4 },
      { at: 20, addOwner: 4 },
    ],
  ],
  [[{ at: 20, addOwner: 4, replaces: 1 }]],
  [
    [
      { at: 20, addOwner: 4, replaces: 1 },
      { at: 40, addOwner: 1 },
    ],
  ],
  // Repeating a command is valid, because the first recipient may have crashed.
  [
    [
      { at: 20, removeOwner: 1 },
      { at: 40, removeOwner: 1 },
    ],
  ],
  [
    [
      { at: 20, removeOwner: 4 },
      { ...WHEN, addOwner: 4 },
    ],
  ],
])('accepts the plan %j', (faults) => {
  expect(() => cluster({ ...RING, faults: planned(...faults) })).not.toThrow();
});

test('rejects a removal that leaves fewer owners than replicas, unless an owner may be added first', () => {
  const problem = 'removing n1 would leave 2 owners, but each key needs 3 replicas';
  const of = (...faults: object[]) => {
    const store = { replicas: 3 };
    return () =>
      cluster({ ...RING, store, faults: planned({ at: 20, removeOwner: 1 }, ...faults) });
  };
  expect(of()).toThrow(`faults, s1: ${problem}`);
  expect(of({ at: 30, addOwner: 4 })).toThrow(problem);
  for (const came of [{ at: 10 }, WHEN, EVERY]) expect(of({ ...came, addOwner: 4 })).not.toThrow();
});

test.each<[object, string]>([
  [{ at: 20, addOwner: 1 }, 'n1 is already an owner, and no step removes it'],
  [{ at: 20, removeOwner: 4 }, 'n4 is not an owner, and no step adds it'],
  [{ ...WHEN, removeOwner: 4 }, 'n4 is not an owner, and no step adds it'],
  [{ ...EVERY, addOwner: 2 }, 'n2 is already an owner, and no step removes it'],
])('rejects the step %j, which would fail in every run', (step, problem) => {
  const faults = planned(step, { at: 10, removeOwner: 3 });
  expect(() => cluster({ ...RING, faults })).toThrow(`faults, s1: ${problem}`);
});

test('without validation, the nodes reject those steps at run time', () => {
  const faults = planned({ at: 20, addOwner: 1 }, { at: 30, removeOwner: 4 });
  const run = new FaultRun({ ...cluster(RING), faults });
  expect(run.of('moveRefused')).toHaveLength(2);
});

/** Returns the warnings for a file with this cluster and these steps. */
function warningsFor(steps: string): readonly string[] {
  const text = `duration: 60s
cluster: { nodes: 4, later: [n4], ring: operator, replication: { n: 2 } }
faults: [${steps}]`;
  return readYaml('x.yaml', new TextEncoder().encode(text)).warnings;
}

test.each<[string, string[]]>([
  [
    '{ at: 5s, addOwner: n1 }, { at: 9s, removeOwner: n1 }',
    [
      'x.yaml:3:30: faults[0].addOwner: n1 is already an owner, and the step that removes it comes later',
    ],
  ],
  [
    '{ at: 9s, addOwner: n4 }, { every: 2s, to: 8s, removeOwner: { node: n4, by: n2 } }',
    [
      'x.yaml:3:70: faults[1].removeOwner: n4 is not an owner, and the step that adds it comes later',
    ],
  ],
  ['{ at: 9s, addOwner: n4 }, { every: 2s, to: 9s, removeOwner: n4 }', []],
  ['{ at: 9s, addOwner: n4 }, { when: crashed, removeOwner: n4 }', []],
  ['{ when: crashed, addOwner: n4 }, { at: 2s, removeOwner: n4 }', []],
  ['{ every: 9s, addOwner: n4 }, { at: 9s, removeOwner: n4 }', []],
])('warns only about a step that always comes too early: %s', (steps, warnings) => {
  expect(warningsFor(steps)).toEqual(warnings);
});

test('validating owner changes takes linear time', () => {
  const again = Array.from({ length: 500 }, () => [
    { at: 20, addOwner: 4 },
    { at: 40, removeOwner: 4 },
  ]);
  const scenario = cluster({ ...RING, faults: planned(...again.flat()) });
  const { things, accesses } = countAccesses(scenario.faults);
  expect(findRejectedOwnerChanges({ ...scenario, faults: things })).toEqual([]);
  expect(accesses() / things.length).toBeLessThan(20);
});

describe('a list of nodes', () => {
  test.each<[object, string]>([
    [{ addOwner: [] }, 'list at least one node'],
    [{ removeOwner: [1, 1] }, 'n1 is listed twice'],
    [{ addOwner: [4, 2] }, 'n2 is already an owner'],
    [{ addOwner: [4], replaces: 1 }, 'needs one new node, not a list'],
    [{ removeOwner: [1, 2] }, 'removing n2 would leave 1 owners'],
  ])('rejects %j', (step, problem) => {
    expect(() => cluster({ ...RING, faults: planned({ at: 20, ...step }) })).toThrow(problem);
  });
});

describe('a production node that starts later adds itself', () => {
  const problemsOf = (steps: string) => {
    const text = `duration: 40s
cluster: { preset: production, nodes: 5, later: [n4, n5] }
faults: [${steps}]`;
    return findRejectedOwnerChanges(scenarioOf(text)).map(({ problem }) => problem);
  };

  test.each([
    'removeOwner: n4',
    'removeOwner: n1',
    'removeOwner: [n4, n1]',
    'addOwner: { node: n5, replaces: n4 }',
  ])('so a step may have `%s`', (step) => {
    expect(problemsOf(`{ at: 10s, start: [n4, n5] }, { at: 25s, ${step} }`)).toEqual([]);
  });

  test.each([
    ['{ at: 30s, start: n4 }', 'the step that starts it comes later'],
    ['', 'no step starts it'],
  ])('but not before it starts: %s', (start, why) => {
    expect(problemsOf(`{ at: 25s, removeOwner: n4 }, ${start}`)).toEqual([
      `n4 is not an owner, and ${why}`,
    ]);
  });
});
