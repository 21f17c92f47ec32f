import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { asPlan, faultRun } from '../../support/fault-runs';

const pause = { nodes: [2] };

function lives(faults: readonly FaultStep[]): string[] {
  return faultRun(faults).lifecycle;
}

test.each<[string, FaultStep[], string[]]>([
  [
    'overlapping pauses last until the later one ends',
    [
      { id: 'a', at: 20, pause, for: 10 },
      { id: 'b', at: 25, pause, for: 15 },
    ],
    ['paused n2 at 20', 'resumed n2 at 40'],
  ],
  [
    'nested pauses last until the outer one ends',
    [
      { id: 'a', at: 20, pause, for: 20 },
      { id: 'b', at: 25, pause, for: 5 },
    ],
    ['paused n2 at 20', 'resumed n2 at 40'],
  ],
  [
    'two pauses that end in the same tick resume once',
    [
      { id: 'a', at: 20, pause, for: 20 },
      { id: 'b', at: 25, pause, for: 15 },
    ],
    ['paused n2 at 20', 'resumed n2 at 40'],
  ],
  [
    'consecutive pauses are independent',
    [
      { id: 'a', at: 20, pause, for: 5 },
      { id: 'b', at: 30, pause, for: 5 },
    ],
    ['paused n2 at 20', 'resumed n2 at 25', 'paused n2 at 30', 'resumed n2 at 35'],
  ],
  [
    'a resume ends both pauses and cancels their scheduled ends',
    [
      { id: 'a', at: 20, pause, for: 10 },
      { id: 'b', at: 20, pause, for: 20 },
      { id: 'go on', at: 25, resume: pause },
      { id: 'c', at: 27, pause, for: 30 },
    ],
    ['paused n2 at 20', 'resumed n2 at 25', 'paused n2 at 27', 'resumed n2 at 57'],
  ],
  [
    'a pause without a duration lasts until a resume',
    [
      { id: 'a', at: 20, pause },
      { id: 'b', at: 25, pause, for: 5 },
      { id: 'go on', at: 50, resume: pause },
    ],
    ['paused n2 at 20', 'resumed n2 at 50'],
  ],
  [
    'overlapping occurrences of one step merge',
    [{ id: 'a', every: 10, first: 20, last: 40, pause, for: 15 }],
    ['paused n2 at 20', 'resumed n2 at 55'],
  ],
  [
    'a crash ends a pause, whose scheduled end does not affect a later pause',
    [
      { id: 'a', at: 20, pause, for: 20 },
      { id: 'c', at: 25, crash: pause, restartAfter: 5 },
      { id: 'b', at: 32, pause, for: 30 },
    ],
    [
      'paused n2 at 20',
      'crashed n2 at 25',
      'started n2 at 30',
      'paused n2 at 32',
      'resumed n2 at 62',
    ],
  ],
])('%s, also when replayed', (_, faults, expected) => {
  const run = faultRun(faults);
  expect(run.lifecycle).toEqual(expected);
  const again = faultRun(asPlan(run.resolved));
  expect(again.fingerprint).toBe(run.fingerprint);
  expect(asPlan(again.resolved)).toEqual(asPlan(run.resolved));
});

describe('removing one of two overlapping pauses', () => {
  const faults = asPlan(
    faultRun([
      { id: 'a', at: 20, pause, for: 10 },
      { id: 'b', at: 25, pause, for: 15 },
    ]).resolved,
  );
  const without = (name: string) => faults.filter(({ id }) => id.split(' ')[0] !== name);

  test.each([
    ['a', ['paused n2 at 25', 'resumed n2 at 40']],
    ['b', ['paused n2 at 20', 'resumed n2 at 30']],
  ])('without %s, the other keeps its start and end', (name, expected) => {
    expect(lives(without(name))).toEqual(expected);
  });
});

test('a resume with the id "<pause> resume" ends only that pause; any other ends all', () => {
  const two = ['a', 'b'].map((id): FaultStep => ({ id, at: 20, pause }));
  const ends = (...ids: string[]) =>
    lives([...two, ...ids.map((id, i): FaultStep => ({ id, at: 30 + i, resume: pause }))]);
  expect(ends('a resume')).toEqual(['paused n2 at 20']);
  expect(ends('a resume', 'b resume')).toEqual(['paused n2 at 20', 'resumed n2 at 31']);
  expect(ends('c resume')).toEqual(['paused n2 at 20', 'resumed n2 at 30']);
});

test('the scheduled end of a pause selects no node if a crash already ended it', () => {
  const { resolved } = faultRun([
    { id: 'a', at: 20, pause, for: 20 },
    { id: 'c', at: 25, crash: pause, restartAfter: 5 },
    { id: 'b', at: 32, pause, for: 30 },
  ]);
  const ends = resolved.filter((step) => 'resume' in step);
  expect(ends).toMatchObject([
    { id: 'a resume', at: 40, resume: { nodes: [] } },
    { id: 'b resume', at: 62, resume: pause },
  ]);
});
