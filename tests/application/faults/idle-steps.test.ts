import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import { FaultRun, faultRun } from '../../support/fault-runs';

/** Returns `id: reason` for each step that had no effect. */
function idle(...faults: FaultStep[]): string[] {
  return faultRun(faults)
    .application.idleSteps()
    .map(({ id, why }) => `${id}: ${why}`);
}

const NOBODY = { coordinatorOf: 'no such key' };
const ONE = { nodes: [1] };
const groups = [ONE, { nodes: [2] }];

test.each<[string, FaultStep[]]>([
  ['crash', [{ id: 'x', at: 20, crash: NOBODY }]],
  [
    'crash of a node that is down',
    [
      { id: 'c', at: 20, crash: ONE },
      { id: 'x', at: 21, crash: ONE },
    ],
  ],
  ['start of a running node', [{ id: 'x', at: 20, start: ONE }]],
  [
    'leave of a paused node',
    [
      { id: 'p', at: 20, pause: ONE },
      { id: 'x', at: 21, leave: ONE },
    ],
  ],
  ['pause', [{ id: 'x', at: 20, pause: NOBODY, for: 5 }]],
  ['resume of a running node', [{ id: 'x', at: 20, resume: ONE }]],
  ['clock change', [{ id: 'x', at: 20, clock: NOBODY, stepTicks: 1 }]],
  ['disk fault', [{ id: 'x', at: 20, disk: NOBODY, slowTicks: 1, full: true }]],
  ['partition with one non-empty group', [{ id: 'x', at: 20, partition: [ONE, NOBODY], for: 2 }]],
  [
    'one-way partition with an empty source',
    [{ id: 'x', at: 20, partition: [NOBODY, ...groups], oneWay: true }],
  ],
  ['link rule with an empty source', [{ id: 'x', at: 20, link: { loss: 1 }, from: NOBODY }]],
  ['link rule with an empty destination', [{ id: 'x', at: 20, link: { loss: 1 }, to: NOBODY }]],
  [
    'recurring crash that never selects a node',
    [{ id: 'x', every: 9, first: 9, last: 60, crash: NOBODY }],
  ],
])('a %s is reported as having no node to act on', (_, faults) => {
  expect(idle(...faults)).toEqual(['x: no node to act on']);
});

test('steps that had an effect are not reported, nor are their follow-up steps', () => {
  expect(
    idle(
      { id: 'crash', at: 20, crash: { nodes: [3, 4] } },
      { id: 'again', every: 1, first: 19, last: 22, crash: { nodes: [3, 5] } },
      { id: 'start', at: 25, start: { nodes: [3] } },
      { id: 'pause', at: 30, pause: ONE, for: 10 },
      // Resume early, so that the scheduled end of the pause finds no paused node.
      { id: 'resume', at: 32, resume: ONE },
      { id: 'cut', at: 35, partition: groups, for: 10 },
      { id: 'heal', at: 40, heal: 'cut' },
      { id: 'one way', at: 41, partition: [NOBODY, ...groups] },
      { id: 'links', at: 45, link: { loss: 0.5 } },
      { id: 'clock', at: 46, clock: ONE, stepTicks: 5 },
      { id: 'leave', at: 60, leave: ONE },
    ),
  ).toEqual([]);
});

test('reports a step whose trigger never fires, or fires too late', () => {
  expect(
    idle(
      { id: 'never', when: { kind: 'replyForgotten' }, after: 1, times: 1, crash: ONE },
      { id: 'late', when: { kind: 'crashed' }, after: 75, times: 1, crash: ONE },
      { id: 'then', when: { kind: 'crashed' }, after: 5, times: 1, crash: ONE },
      { id: 'now', at: 20, crash: { nodes: [2] } },
    ),
  ).toEqual(['never: it never came to it', 'late: it never came to it']);
});

test('reports a `lose` step whose message was never sent', () => {
  const lose = { from: 1, to: 2, order: 0 };
  const sent = faultRun([]).events.filter(
    ({ kind, node, a, time }) => kind === 'sent' && node === 1 && a === 2 && time > 20,
  );
  const { time } = sent[0]!;
  const later = Math.max(...sent.filter((event) => event.time === time).keys()) + 1;
  expect(
    idle(
      { id: 'lost', at: time, lose },
      { id: 'the same', at: time, lose },
      { id: 'one more', at: time, lose: { ...lose, order: later } },
      { id: 'before', at: time - 1, lose: { ...lose, order: 40 } },
    ),
  ).toEqual(['one more: no such message', 'before: no such message']);
});

describe('a temporary fault that affects nothing', () => {
  // Every node gossips in every tick, but never to itself.
  const self = { from: ONE, to: ONE };
  const last = 79;

  test.each<[string, FaultStep]>([
    ['a partition in the last tick', { id: 'x', at: last, partition: groups }],
    ['a rule on an unused link', { id: 'x', at: 20, link: { loss: 1 }, ...self, for: 10 }],
    ['a permanent cut of an unused link', { id: 'x', at: 20, link: { cut: true }, ...self }],
    [
      'a recurring rule on an unused link',
      { id: 'x', every: 5, first: 20, last: 60, link: { loss: 1 }, ...self, for: 2 },
    ],
  ])('%s is reported', (_, step) => {
    expect(idle(step)).toEqual(['x: no message was sent over its links']);
  });

  test('reports a pause with no pending events and a fault on an unused disk', () => {
    expect(idle({ id: 'x', at: last, pause: ONE })).toEqual(['x: nothing was due meanwhile']);
    expect(idle({ id: 'x', at: 20, disk: ONE, slowTicks: 9 })).toEqual([
      'x: no disk operation followed',
    ]);
  });

  test('is not reported if it had an effect before a heal or crash ended it', () => {
    expect(
      idle(
        { id: 'cut', at: 20, partition: groups, for: 2 },
        { id: 'often', every: 20, first: 19, last: last, partition: groups, for: 2 },
        { id: 'pause', at: 30, pause: { nodes: [3] } },
        { id: 'crash', at: 35, crash: { nodes: [3] } },
      ),
    ).toEqual([]);
  });

  test('a slow disk that is used is not reported', () => {
    const faults: FaultStep[] = [{ id: 'x', at: 10, disk: ONE, slowTicks: 2 }];
    const operation = { operation: 'create', key: 'k', value: 'v', coordinator: 1 } as const;
    const operations = [{ id: 'w', at: 30, ...operation }];
    const workload = { announcements: [], operations };
    const scenario = cluster({ nodes: 3, store: true, durationTicks: 60, faults, workload });
    expect(new FaultRun(scenario).application.idleSteps()).toEqual([]);
  });
});

test('reports a second heal of the same step', () => {
  expect(
    idle(
      { id: 'cut', at: 20, partition: groups },
      { id: 'heal', at: 30, heal: 'cut' },
      { id: 'again', at: 31, heal: 'cut' },
    ),
  ).toEqual(['again: nothing to heal']);
});
