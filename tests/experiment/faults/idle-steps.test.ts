import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import { FaultRun, faultRun } from '../../support/fault-runs';

/** What is said of the steps of a run that did nothing. */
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
  ['start of one that is up', [{ id: 'x', at: 20, start: ONE }]],
  [
    'leave of one that is paused',
    [
      { id: 'p', at: 20, pause: ONE },
      { id: 'x', at: 21, leave: ONE },
    ],
  ],
  ['pause', [{ id: 'x', at: 20, pause: NOBODY, for: 5 }]],
  ['resume of one that runs', [{ id: 'x', at: 20, resume: ONE }]],
  ['clock', [{ id: 'x', at: 20, clock: NOBODY, stepTicks: 1 }]],
  ['disk', [{ id: 'x', at: 20, disk: NOBODY, slowTicks: 1, full: true }]],
  ['partition of one group', [{ id: 'x', at: 20, partition: [ONE, NOBODY], for: 2 }]],
  [
    'one-way partition from nobody',
    [{ id: 'x', at: 20, partition: [NOBODY, ...groups], oneWay: true }],
  ],
  ['link from nobody', [{ id: 'x', at: 20, link: { loss: 1 }, from: NOBODY }]],
  ['link to nobody', [{ id: 'x', at: 20, link: { loss: 1 }, to: NOBODY }]],
  [
    'crash that happens often, never of anybody',
    [{ id: 'x', every: 9, first: 9, last: 60, crash: NOBODY }],
  ],
])('a %s came to no node', (_, faults) => {
  expect(idle(...faults)).toEqual(['x: no node to act on']);
});

test('what did something is not named, nor what it brought about', () => {
  expect(
    idle(
      { id: 'crash', at: 20, crash: { nodes: [3, 4] } },
      { id: 'again', every: 1, first: 19, last: 22, crash: { nodes: [3, 5] } },
      { id: 'start', at: 25, start: { nodes: [3] } },
      { id: 'pause', at: 30, pause: ONE, for: 10 },
      // So that the end of the pause finds nobody.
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

test('a step that waits for what never happens did nothing, nor did one that came too late', () => {
  expect(
    idle(
      { id: 'never', when: { kind: 'replyForgotten' }, after: 1, times: 1, crash: ONE },
      { id: 'late', when: { kind: 'crashed' }, after: 75, times: 1, crash: ONE },
      { id: 'then', when: { kind: 'crashed' }, after: 5, times: 1, crash: ONE },
      { id: 'now', at: 20, crash: { nodes: [2] } },
    ),
  ).toEqual(['never: it never came to it', 'late: it never came to it']);
});

test('a message that is to be lost must have been sent', () => {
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

describe('what nothing meets while it lasts does nothing', () => {
  // Everybody gossips every tick, but nobody to itself.
  const self = { from: ONE, to: ONE };
  const last = 79;

  test.each<[string, FaultStep]>([
    ['a partition in the last tick', { id: 'x', at: last, partition: groups }],
    ['a link that nobody uses', { id: 'x', at: 20, link: { loss: 1 }, ...self, for: 10 }],
    ['one that stands to the end', { id: 'x', at: 20, link: { cut: true }, ...self }],
    [
      'however often',
      { id: 'x', every: 5, first: 20, last: 60, link: { loss: 1 }, ...self, for: 2 },
    ],
  ])('%s: no message', (_, step) => {
    expect(idle(step)).toEqual(['x: no message was sent over its links']);
  });

  test('a pause that is over before anything is due, or a disk that nobody uses', () => {
    expect(idle({ id: 'x', at: last, pause: ONE })).toEqual(['x: nothing was due meanwhile']);
    expect(idle({ id: 'x', at: 20, disk: ONE, slowTicks: 9 })).toEqual([
      'x: no disk operation followed',
    ]);
  });

  test('but what it met before it was healed, or its node crashed, counts', () => {
    expect(
      idle(
        { id: 'cut', at: 20, partition: groups, for: 2 },
        { id: 'often', every: 20, first: 19, last: last, partition: groups, for: 2 },
        { id: 'pause', at: 30, pause: { nodes: [3] } },
        { id: 'crash', at: 35, crash: { nodes: [3] } },
      ),
    ).toEqual([]);
  });

  test('a disk that is used is slow', () => {
    const faults: FaultStep[] = [{ id: 'x', at: 10, disk: ONE, slowTicks: 2 }];
    const operation = { operation: 'create', key: 'k', value: 'v', coordinator: 1 } as const;
    const operations = [{ id: 'w', at: 30, ...operation }];
    const workload = { announcements: [], operations };
    const scenario = cluster({ nodes: 3, store: true, durationTicks: 60, faults, workload });
    expect(new FaultRun(scenario).application.idleSteps()).toEqual([]);
  });
});

test('there is nothing to heal twice', () => {
  expect(
    idle(
      { id: 'cut', at: 20, partition: groups },
      { id: 'heal', at: 30, heal: 'cut' },
      { id: 'again', at: 31, heal: 'cut' },
    ),
  ).toEqual(['again: nothing to heal']);
});
