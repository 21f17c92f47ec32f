import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import { InputError } from '../../../src/common/input-error';
import { requireStepReferences } from '../../../src/scenario/validate/faults';
import { countAccesses } from '../support/count-accesses';

const ID = { id: 'f' };
const AT = { ...ID, at: 5 };
const ONE = { nodes: [1] };
const CRASH = { crash: ONE };
const GROUPS = [ONE, { nodes: [2] }];
const REPEATED = { ...ID, every: 5, first: 10, last: 50 };
const EVERY = { ...REPEATED, ...CRASH };
const WHEN = { ...ID, when: { kind: 'crashed' }, after: 1, times: 1, ...CRASH };

function build(...faults: FaultStep[]): () => unknown {
  return () => cluster({ nodes: 3, durationTicks: 100, faults });
}

test.each<FaultStep>([
  { ...AT, at: 0, ...CRASH },
  { ...AT, at: 99, ...CRASH, restartAfter: 1, wipe: true },
  { ...EVERY, every: 1, first: 0, last: 99 },
  { ...EVERY, first: 10, last: 10 },
  { ...WHEN, when: { kind: 'removed', node: 3, member: 1 }, times: 100_000 },
  { ...WHEN, when: { kind: 'completed', key: 'any' } },
  { ...AT, crash: { random: 3 } },
  { ...AT, crash: { replicas: 3, of: 'k' } },
  { ...AT, crash: { slots: [511, 0] } },
  { ...AT, partition: GROUPS, for: 1 },
  { ...AT, clock: ONE, driftPpm: -900_000, stepTicks: -2_147_483_647 },
  { ...AT, clock: ONE, driftPpm: 900_000, stepTicks: 2_147_483_647 },
  { ...AT, disk: ONE, slowTicks: 0, full: false },
  { ...AT, lose: { from: 1, to: 2, order: 0 } },
])('accepts %j', (step) => {
  expect(build(step)).not.toThrow();
});

test.each<[FaultStep, string]>([
  [{ ...AT, at: -1, ...CRASH }, 'faults, f: at: cannot be -1: expected an integer from 0 to 99'],
  [{ ...AT, at: 100, ...CRASH }, 'faults, f: at: cannot be 100: expected an integer from 0 to 99'],
  [{ ...AT, at: 1.5, ...CRASH }, 'faults, f: at: cannot be 1.5'],
  [
    { ...EVERY, every: 0 },
    'faults, f: every: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [{ ...EVERY, first: -1 }, 'faults, f: first: cannot be -1: expected an integer from 0 to 99'],
  [{ ...EVERY, first: 100, last: 100 }, 'faults, f: first: cannot be 100'],
  [{ ...EVERY, last: 9 }, 'faults, f: last: cannot be 9: expected an integer from 10 to 99'],
  [{ ...EVERY, last: 100 }, 'faults, f: last: cannot be 100: expected an integer from 10 to 99'],
  [
    { ...WHEN, when: { kind: 'crash' } },
    'faults, f: when: unknown event "crash", did you mean crashed?',
  ],
  [
    { ...WHEN, when: { kind: '?' } },
    'unknown event "?", expected one of started, crashed, sent, delivered, lost, dropped, timer, stored, command, note and ',
  ],
  [
    { ...WHEN, when: { kind: 'removed', node: 4 } },
    'faults, f: when: there is no n4: nodes are n1 to n3',
  ],
  [
    { ...WHEN, when: { kind: 'removed', member: 0 } },
    'faults, f: when: there is no n0: nodes are n1 to n3',
  ],
  [
    { ...WHEN, after: 0 },
    'faults, f: after: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [{ ...WHEN, times: 0 }, 'faults, f: times: cannot be 0: expected an integer from 1 to 100000'],
  [{ ...WHEN, times: 100_001 }, 'faults, f: times: cannot be 100001'],
  [{ ...AT, crash: { nodes: [1, 4] } }, 'faults, f: there is no n4: nodes are n1 to n3'],
  [{ ...AT, start: { nodes: [0] } }, 'faults, f: there is no n0'],
  [{ ...AT, leave: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, pause: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, resume: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, clock: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, disk: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, partition: [ONE, { nodes: [4] }] }, 'faults, f: there is no n4'],
  [{ ...AT, link: {}, from: { nodes: [4] } }, 'faults, f: there is no n4'],
  [{ ...AT, link: {}, to: { nodes: [4] } }, 'faults, f: there is no n4'],
  [
    { ...AT, crash: { random: 0 } },
    'faults, f: random: cannot be 0: expected an integer from 1 to 3',
  ],
  [{ ...AT, crash: { random: 4 } }, 'faults, f: random: cannot be 4'],
  [
    { ...AT, crash: { replicas: 4, of: 'k' } },
    'faults, f: replicas: cannot be 4: expected an integer from 1 to 3',
  ],
  [
    { ...AT, crash: { slots: [0, 512] } },
    'faults, f: slots: cannot be 512: expected an integer from 0 to 511',
  ],
  [{ ...AT, crash: { slots: [-1, 5] } }, 'faults, f: slots: cannot be -1'],
  [
    { ...AT, ...CRASH, restartAfter: 0 },
    'faults, f: restartAfter: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [
    { ...AT, pause: ONE, for: 0 },
    'faults, f: for: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [{ ...AT, partition: GROUPS, for: 0.5 }, 'faults, f: for: cannot be 0.5'],
  [
    { ...AT, disk: ONE, slowTicks: -1 },
    'faults, f: slowTicks: cannot be -1: expected an integer from 0 to 2147483647',
  ],
  [
    { ...AT, clock: ONE, driftPpm: 900_001 },
    'faults, f: driftPpm: cannot be 900001: expected an integer from -900000 to 900000',
  ],
  [{ ...AT, clock: ONE, driftPpm: -900_001 }, 'faults, f: driftPpm: cannot be -900001'],
  [{ ...AT, clock: ONE, stepTicks: 0.5 }, 'faults, f: stepTicks: cannot be 0.5'],
  [{ ...AT, partition: [ONE] }, 'faults, f: a partition needs at least two groups'],
  [
    { ...EVERY, crash: undefined, lose: { from: 1, to: 2, order: 0 } },
    'faults, f: `lose` needs `at`, the tick when the message is sent',
  ],
  [{ ...AT, lose: { from: 0, to: 2, order: 0 } }, 'faults, f: there is no n0'],
  [{ ...AT, lose: { from: 1, to: 4, order: 0 } }, 'faults, f: there is no n4'],
  [{ ...AT, partition: [{ nodes: [1, 2] }, { random: 1 }, { nodes: [2] }] }, 'n2 is in two groups'],
  [{ ...AT, lose: { from: 1, to: 2, order: -1 } }, 'faults, f: lose.order: cannot be -1'],
  [{ ...AT, heal: 'p' }, 'faults, f: no partition, link, slow or surge has the id "p"'],
])('%j is rejected', (step, problem) => {
  // Validation rejects fields that are present but undefined.
  const fields = Object.entries(step).filter(([, value]) => value !== undefined);
  const faults = build(Object.fromEntries(fields) as unknown as FaultStep);
  expect(faults).toThrow(InputError);
  expect(faults).toThrow(problem);
});

test('rejects a step with too many occurrences', () => {
  const faults: FaultStep[] = [{ ...EVERY, every: 1, first: 0, last: 100_000 }];
  expect(() => cluster({ nodes: 3, durationTicks: 200_000, faults })).toThrow(
    'faults, f: number of occurrences: cannot be 100001: expected an integer from 1 to 100000',
  );
});

test('rejects duplicate step ids', () => {
  expect(build({ ...AT, ...CRASH }, { ...AT, at: 9, pause: ONE })).toThrow(
    'faults: two steps have the id "f"',
  );
});

test('`heal` accepts the id of a step or an occurrence, in any order', () => {
  const cut: FaultStep = { id: 'p', every: 5, first: 10, last: 50, partition: GROUPS };
  expect(build({ id: 'h', at: 60, heal: 'p' }, cut)).not.toThrow();
  expect(build(cut, { id: 'h', at: 60, heal: 'p #3' })).not.toThrow();
  expect(build(cut, { id: 'h', at: 60, heal: 'p#3' })).toThrow(
    'faults, h: no partition, link, slow or surge has the id "p#3"',
  );
});

/** Returns a recurring step that samples `field` for each occurrence. */
function drawing(field: string, low: number, high: number, step: object = {}): FaultStep {
  const ranges = [{ field: field.split('.'), low, high }];
  const base = 'link' in step ? REPEATED : { ...EVERY, restartAfter: 1 };
  return { ...base, ...step, ranges } as FaultStep;
}
const UNIFORM = { delay: { distribution: 'uniform', minTicks: 2, maxTicks: 5 } };

test.each([
  drawing('every', 1, 50),
  drawing('restartAfter', 1, 2_147_483_647),
  drawing('crash.random', 1, 3, { crash: { random: 1 } }),
  drawing('link.loss', 0, 0.5, { link: { loss: 0 } }),
  drawing('link.delay.minTicks', 1, 5, { link: UNIFORM }),
])('accepts %j', (step) => {
  expect(build(step)).not.toThrow();
});

test.each<[FaultStep, string]>([
  [drawing('every', 0, 9), 'faults, f: every: cannot be 0'],
  [drawing('restartAfter', 5, 4), 'faults, f: restartAfter: cannot be 5'],
  [drawing('restartAfter', 1, 1.5), 'faults, f: restartAfter: cannot be 1.5'],
  [drawing('link.loss', 0, 2, { link: { loss: 0 } }), 'faults, f: link.loss: cannot be 2'],
  [drawing('link.loss', 1, 0, { link: { loss: 0 } }), 'faults, f: link.loss: cannot be 1'],
  [
    drawing('link.delay.minTicks', 1, 6, { link: UNIFORM }),
    'faults, f: link.delay.maxTicks: cannot be',
  ],
  [
    drawing('first', 10, 20),
    'faults, f: ranges: "first" is not a number that can be sampled per occurrence',
  ],
  [
    drawing('crash.random', 1, 2),
    'faults, f: ranges: "crash.random" is not a number that can be sampled per occurrence',
  ],
])('%j is rejected', (step, problem) => {
  expect(build(step)).toThrow(InputError);
  expect(build(step)).toThrow(problem);
});

/** Builds a link step without type checks, as plain JavaScript can. */
function link(settings: object): FaultStep {
  return { id: 'f', at: 1, link: settings };
}

test.each<[FaultStep, string]>([
  [link({ loss: 1.5 }), 'faults, f: link.loss: cannot be 1.5: expected a number from 0 to 1'],
  [link({ loss: '30%' }), 'faults, f: link.loss: cannot be "30%"'],
  [link({ duplicate: -1 }), 'faults, f: link.duplicate: cannot be -1'],
  [link({ reorder: 2 }), 'faults, f: link.reorder: cannot be 2'],
  [
    link({ capacity: 0 }),
    'faults, f: link.capacity: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [
    link({ delay: { distribution: 'constant', ticks: 0 } }),
    'faults, f: link.delay.ticks: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [
    { ...link({ loss: 1 }), messages: ['gosip'] },
    'faults, f: messages: unknown message kind "gosip", did you mean gossip?',
  ],
  [
    { id: 'f', at: 1, addOwner: 3, replaces: 3 },
    'faults, f: replaces: a node cannot replace itself',
  ],
  [
    link({ delay: 5 }),
    'faults, f: link.delay: cannot be 5: expected an object whose distribution is constant, uniform, exponential or tail',
  ],
])('rejects %j', (step, problem) => {
  expect(build(step)).toThrow(InputError);
  expect(build(step)).toThrow(problem);
});

test('only a partition or a link can be healed', () => {
  const faults: FaultStep[] = [
    { id: 'c', at: 1, crash: { nodes: [1] } },
    { id: 'h', at: 5, heal: 'c' },
  ];
  expect(() => cluster({ nodes: 3, faults })).toThrow('faults, h');
});

test.each([[{}], [{ replica: 'fourth', of: 'k' }], [{ draw: 'two' }]])(
  'rejects the invalid target %j',
  (target) => {
    const faults = [{ id: 'c', at: 1, crash: target as never }];
    expect(() => cluster({ nodes: 3, faults })).toThrow('faults, c');
  },
);

test('validating step references takes linear time', () => {
  const faults = Array.from({ length: 1000 }, (_, i): FaultStep[] => [
    { id: `p${i}`, at: 1, partition: GROUPS, for: 5 },
    { id: `h${i}`, at: 2, heal: `p${i}` },
  ]);
  const { things, accesses } = countAccesses(faults.flat());
  requireStepReferences(things);
  expect(accesses() / things.length).toBeLessThan(10);
});
