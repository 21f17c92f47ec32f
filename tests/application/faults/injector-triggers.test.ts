import type { FaultStep, Trigger } from '../../../src/scenario/model/fault-plan';
import type { OperationStep } from '../../../src/scenario/sections/workload';
import { faultRun } from '../../support/fault-runs';

const MOVE = { clock: { nodes: [5] }, stepTicks: 1 } as const;

/** Returns the ticks at which a step with this trigger runs. */
function times(trigger: Trigger, others: readonly FaultStep[] = [], changes = {}): number[] {
  const run = faultRun([...others, { id: 'f', ...trigger, ...MOVE }], changes);
  return run.resolved.filter(({ id }) => id === 'f' || id.startsWith('f #')).map(({ at }) => at);
}

function crash(node: number, at: number, restartAfter = 3): FaultStep {
  return { id: `crash n${node} at ${at}`, at, crash: { nodes: [node] }, restartAfter };
}

test('at: runs in that tick, including the first and last tick of the run', () => {
  expect(times({ at: 0 })).toEqual([0]);
  expect(times({ at: 79 })).toEqual([79]);
});

test('every: runs from `first` through `last`, and numbers the occurrences', () => {
  expect(times({ every: 10, first: 5, last: 35 })).toEqual([5, 15, 25, 35]);
  expect(times({ every: 10, first: 5, last: 34 })).toEqual([5, 15, 25]);
  expect(times({ every: 10, first: 5, last: 5 })).toEqual([5]);
  expect(times({ every: 1, first: 77, last: 79 })).toEqual([77, 78, 79]);
  const run = faultRun([{ id: 'f', every: 10, first: 5, last: 25, ...MOVE }]);
  expect(run.resolved.map(({ id }) => id)).toEqual(['f #1', 'f #2', 'f #3']);
  expect(run.resolved[0]).toEqual({
    id: 'f #1',
    at: 5,
    clock: { nodes: [5] },
    stepTicks: 1,
    rule: MOVE,
  });
});

test('every: follow-up steps are named after their occurrence', () => {
  const step = { crash: { nodes: [3] }, restartAfter: 4 };
  const run = faultRun([{ id: 'f', every: 20, first: 10, last: 30, ...step }]);
  expect(run.resolved.map(({ id, at }) => `${id} ${at}`)).toEqual([
    'f #1 10',
    'f #1 restart 14',
    'f #2 30',
    'f #2 restart 34',
  ]);
});

test('every: ranges are sampled again for each occurrence', () => {
  const ranges = [
    { field: ['every'], low: 5, high: 9 },
    { field: ['restartAfter'], low: 1, high: 4 },
    { field: ['crash', 'random'], low: 1, high: 3 },
  ];
  const step = { id: 'f', every: 5, first: 10, last: 990, crash: { random: 1 }, restartAfter: 1 };
  const { resolved } = faultRun([{ ...step, ranges }], { durationTicks: 1000 });
  const at = new Map(resolved.map((each) => [each.id, each.at]));
  const down = resolved.flatMap((each) => ('crash' in each ? [each] : []));
  const numbers = {
    gaps: down.slice(1).map((each, i) => each.at - down[i]!.at),
    pauses: down.map(({ id }) => at.get(`${id} restart`)! - at.get(id)!),
    nodes: down.map(({ crash: nodes }) => (nodes as { nodes: unknown[] }).nodes.length),
  };
  expect(new Set(numbers.gaps)).toEqual(new Set([5, 6, 7, 8, 9]));
  expect(new Set(numbers.pauses)).toEqual(new Set([1, 2, 3, 4]));
  expect(new Set(numbers.nodes)).toEqual(new Set([1, 2, 3]));
});

describe('when', () => {
  const three = [crash(3, 20), crash(4, 30), crash(3, 40)];

  test('runs `after` ticks after each matching event, at most `times` times', () => {
    const when = { kind: 'crashed' };
    expect(times({ when, after: 1, times: 9 }, three)).toEqual([21, 31, 41]);
    expect(times({ when, after: 7, times: 2 }, three)).toEqual([27, 37]);
    expect(times({ when, after: 7, times: 1 }, three)).toEqual([27]);
    expect(times({ when: { kind: 'stopped' }, after: 1, times: 9 }, three)).toEqual([]);
  });

  test('skips occurrences after the end of the run', () => {
    expect(times({ when: { kind: 'crashed' }, after: 40, times: 9 }, three)).toEqual([60, 70]);
  });

  test('samples an `after` range for each occurrence', () => {
    const step = { id: 'f', when: { kind: 'crashed' }, after: 1, times: 9, ...MOVE };
    const ranges = [{ field: ['after'], low: 1, high: 9 }];
    const { resolved } = faultRun([...three, { ...step, ranges }]);
    const moves = resolved.filter(({ id }) => id.startsWith('f #'));
    const after = moves.map(({ at }, i) => at - [20, 30, 40][i]!);
    expect(after).toHaveLength(3);
    expect(Math.min(...after)).toBeLessThan(Math.max(...after));
  });

  test('filters by node', () => {
    const when = { kind: 'crashed', node: 3 };
    expect(times({ when, after: 1, times: 9 }, three)).toEqual([21, 41]);
    expect(times({ when: { ...when, node: 5 }, after: 1, times: 9 }, three)).toEqual([]);
  });

  test('filters by member', () => {
    const down = [{ id: 'c', at: 20, crash: { nodes: [3] } }];
    const removed = faultRun(down).of('removed');
    const [atOne] = removed.filter(({ node }) => node === 1);
    const one = { kind: 'removed', node: 1, member: 3 };
    expect(times({ when: one, after: 2, times: 9 }, down)).toEqual([atOne!.time + 2]);
    const all = removed.map(({ time }) => time + 2).sort((a, b) => a - b);
    expect(all).toHaveLength(4);
    expect(times({ when: { kind: 'removed', member: 3 }, after: 2, times: 9 }, down)).toEqual(all);
    expect(times({ when: { kind: 'removed', member: 4 }, after: 2, times: 9 }, down)).toEqual([]);
  });

  test('filters by key', () => {
    const operation = (id: string, at: number, key: string): OperationStep => ({
      id,
      at,
      operation: 'create',
      key,
      value: 'v',
      coordinator: 1,
    });
    const operations = [operation('a', 20, 'k'), operation('b', 30, 'l'), operation('c', 40, 'k')];
    const store = { store: true, workload: { announcements: [], operations } };
    const when = { kind: 'completed', key: 'k' };
    expect(times({ when, after: 3, times: 9 }, [], store)).toEqual([25, 45]);
    expect(times({ when: { ...when, key: 'm' }, after: 3, times: 9 }, [], store)).toEqual([]);
    // An event without a key does not match.
    expect(times({ when: { kind: 'started', key: 'k' }, after: 3, times: 9 })).toEqual([]);
  });

  test("numbers the occurrences and can target the operation's coordinator", () => {
    const operations: OperationStep[] = [20, 40].map((at, i) => ({
      id: `${at}`,
      at,
      operation: 'create',
      key: 'k',
      value: 'v',
      coordinator: 2 + i,
    }));
    const run = faultRun(
      [
        {
          id: 'f',
          when: { kind: 'invoked', key: 'k' },
          after: 1,
          times: 5,
          crash: { coordinatorOf: 'k' },
        },
      ],
      { store: true, workload: { announcements: [], operations } },
    );
    expect(run.resolved).toMatchObject([
      { id: 'f #1', at: 21, crash: { nodes: [2] } },
      { id: 'f #2', at: 41, crash: { nodes: [3] } },
    ]);
    expect(run.lifecycle).toEqual(['crashed n2 at 21', 'crashed n3 at 41']);
  });

  test('a step can trigger another step, or itself up to `times` times', () => {
    const chain: FaultStep[] = [
      { id: 'a', at: 20, crash: { nodes: [3] } },
      { id: 'b', when: { kind: 'crashed', node: 3 }, after: 5, times: 1, crash: { nodes: [4] } },
      { id: 'c', when: { kind: 'crashed', node: 4 }, after: 5, times: 1, start: { nodes: [3] } },
    ];
    expect(faultRun(chain).lifecycle).toEqual([
      'crashed n3 at 20',
      'crashed n4 at 25',
      'started n3 at 30',
    ]);
    const self = { when: { kind: 'changed' }, after: 2, times: 4 };
    expect(times(self, [{ id: 'g', at: 10, ...MOVE }])).toEqual([12, 14, 16, 18]);
  });
});

test('steps in the same tick run in plan order', () => {
  const plan: FaultStep[] = ['c', 'a', 'b'].map((id) => ({ id, at: 9, ...MOVE }));
  const early: FaultStep = { id: 'z', at: 8, ...MOVE };
  expect(faultRun([...plan, early]).resolved.map(({ id }) => id)).toEqual(['z', 'c', 'a', 'b']);
});

test('a follow-up step runs after planned steps in the same tick', () => {
  const plan: FaultStep[] = [
    { id: 'c', at: 20, crash: { nodes: [3] }, restartAfter: 5 },
    { id: 'd', at: 25, crash: { nodes: [4] } },
  ];
  expect(faultRun(plan).lifecycle).toEqual([
    'crashed n3 at 20',
    'crashed n4 at 25',
    'started n3 at 25',
  ]);
});
