import {
  casRegisterModel,
  checkLinearizability,
  counterModel,
  formatConflict,
  type HistoryOperation,
  keyValueModel,
  type Model,
  registerModel,
} from '../../../src/index';
import { storeModel } from '../../../src/analysis/linearizability/models/store';
import { RandomRoot } from '../../../src/simulation/random';
import { randomHistory, WORKLOADS } from '../support/random-histories';

type AnyModel = Model<unknown, unknown>;

/**
 * Parses operations that run one after another, such as `write a` or `read = a`. A final `?` marks
 * an unknown outcome.
 */
function sequential(...steps: readonly string[]): HistoryOperation[] {
  const parse = (word?: string): unknown =>
    word !== undefined && /^(-?\d+|false|null)$/.test(word) ? JSON.parse(word) : word;
  return steps.map((step, i) => {
    const [call, result] = step.replace('?', '').split(' = ');
    const [type, ...words] = call!.split(' ');
    return {
      input: { type, value: parse(words.at(-1)), expected: parse(words[0]) },
      output: parse(result),
      invokedAt: 2 * i,
      completedAt: step.endsWith('?') ? undefined : 2 * i + 1,
    };
  });
}

function conflictOf(model: AnyModel, history: readonly HistoryOperation[]) {
  const result = checkLinearizability(model, history);
  if (result.verdict !== 'fail') throw new Error(`the verdict is ${result.verdict}`);
  return result.conflict;
}

test.each<[AnyModel, string, number[]]>([
  [registerModel(), 'read = null, write a, write b?, read = a, read = b', []],
  [registerModel(0), 'read = null', [0]],
  [registerModel(), 'write a, read = null', [0, 1]],
  [registerModel(), 'write a, write b, read = b, read = a', [2, 3]],
  [registerModel(), 'write a, write b?, read = b, read = a', [2, 3]],
  [registerModel(), 'read = a, write a?', [0]],
  [casRegisterModel(), 'write 1, cas 1 2, cas 1 3 = false, cas 2 4?, read = 4', []],
  [casRegisterModel(), 'write 1, cas 1 2, cas 1 3', [1, 2]],
  [casRegisterModel(1), 'cas 1 2 = false', [0]],
  [counterModel(), 'add 2, add 5?, add -1 = 1, read = 1, read = 6', []],
  [counterModel(), 'add 1, add 1, read = 1', [0, 1, 2]],
  [counterModel(), 'add 1 = 1, add 1 = 1', [0, 1]],
  [keyValueModel(), 'get = null, put a, append b, append c?, get = ab, get = abc', []],
  [keyValueModel(), 'append a, append b, get = ba', [2]],
  [storeModel, 'update a = false, create a, create b = false, update c, delete, read = null', []],
  [storeModel, 'create a, create b', [0, 1]],
  [storeModel, 'put a, delete, delete', [1, 2]],
  [storeModel, 'put a, expire a?, read = a, read = null', []],
  [storeModel, 'put a, expire a?, read = null, read = a', [2, 3]],
  [storeModel, 'put a, expire a?, put b, read = null', [2, 3]],
  [storeModel, 'put a, delete?, read = null, put b, read = null', [0, 2, 3, 4]],
])('finds the minimal conflict, if any, in history %#', (model, steps, conflicting) => {
  const history = sequential(...steps.split(', '));
  if (conflicting.length === 0) expect(checkLinearizability(model, history).verdict).toBe('pass');
  else expect(conflictOf(model, history).operations).toEqual(conflicting.map((i) => history[i]));
});

test('operations that share an instant are concurrent', () => {
  const verdictAt = (invokedAt: number) =>
    checkLinearizability(registerModel(), [
      { input: { type: 'write', value: 1 }, invokedAt: 0, completedAt: 5 },
      { input: { type: 'read' }, output: null, invokedAt, completedAt: 9 },
    ]).verdict;
  expect([verdictAt(5), verdictAt(6)]).toEqual(['pass', 'fail']);
});

test("a user's model needs only an initial state and a step function", () => {
  const queue: Model<readonly string[], { push?: string }, string> = {
    initial: [],
    step: (items, { push }, output) => {
      if (push !== undefined) return [...items, push];
      return output === undefined || output === items[0] ? items.slice(1) : undefined;
    },
  };
  const history = (secondPushAt: number) => [
    { input: { push: 'a' }, invokedAt: 0, completedAt: 2 },
    { input: { push: 'b' }, invokedAt: secondPushAt, completedAt: 4 },
    { input: {}, output: 'b', invokedAt: 5, completedAt: 6 },
  ];
  expect(checkLinearizability(queue, history(1)).verdict).toBe('pass');
  expect(formatConflict(queue, conflictOf(queue, history(3)) as never)).toEqual([
    'No order of the operations explains these 2 results together:',
    '  [==]               {"push":"a"} (0 to 2)',
    '        (--)         {"push":"b"} (3 to 4)',
    '              [==]   {} returned "b" (5 to 6)',
    '[==] conflicts; (--) shows where a value came from.',
  ]);
});

test('states that are sets are compared by content, and class instances are rejected', () => {
  const lastAdded: Model<Set<number>, number> = {
    initial: new Set(),
    step: (set, item) => (item > 0 ? new Set([...set, item]) : set.size === 1 ? set : undefined),
  };
  const history = [1, 0, 2, 0].map((input, i) => ({ input, invokedAt: i, completedAt: i }));
  expect(checkLinearizability(lastAdded, history.slice(0, 3)).verdict).toBe('pass');
  expect(checkLinearizability(lastAdded, history).verdict).toBe('fail');
  expect(() => checkLinearizability({ initial: new Date(0), step: (s) => s }, history)).toThrow(
    'cannot compare states',
  );
});

test.each([
  [{ invokedAt: NaN }, 'operations[0].invokedAt'],
  [{ invokedAt: 2, completedAt: 1 }, 'operations[0].completedAt'],
  [{ invokedAt: 0, completedAt: null }, 'operations[0].completedAt'],
  [{ invokedAt: 0, completedAt: 1, input: { type: 'get' } }, 'expected the type read'],
])('rejects the operation %j', (fields, message) => {
  const operation = { input: { type: 'read' }, ...fields };
  expect(() => checkLinearizability(registerModel(), [operation as never])).toThrow(message);
});

describe('the budget', () => {
  // No subset of these even numbers has an odd sum, but the search has to try all of them.
  const adds = Array.from({ length: 30 }, (_, i) => `add ${2 << i}?`);
  const hard = sequential(...adds, 'read = 1').map((each) => ({ ...each, key: 'hard' }));
  const check = (history: readonly HistoryOperation[]) =>
    checkLinearizability(counterModel() as AnyModel, history, { budget: 50_000 });

  test('makes the verdict unknown after the same number of steps every time', () => {
    const result = check(hard);
    expect(result).toMatchObject({ verdict: 'unknown', keys: ['hard'] });
    expect(result.steps).toBeLessThan(51_000);
    expect(check(hard)).toEqual(result);
  });

  test('is shared, so a hard key does not hide a violation on another key', () => {
    expect(check([...hard, ...sequential('read = 1')]).verdict).toBe('fail');
  });
});

test.each(['register', 'put and delete'] as const)(
  'work grows linearly with 40 concurrent clients and unknown outcomes: %s',
  (name) => {
    const { model } = WORKLOADS[name];
    const check = (isStale: (index: number) => boolean) => {
      const shape = { operations: 3000, concurrency: 40, unknownPercent: 5, isStale };
      const history = randomHistory(new RandomRoot('1').stream(name), WORKLOADS[name], shape);
      return checkLinearizability(model, history, { budget: 3000 * 100 });
    };
    expect(check(() => false).verdict).toBe('pass');
    expect(check((i) => i > 2900)).toMatchObject({ conflict: { isMinimal: true } });
  },
);

test('a late retry of a write does not keep the search from pruning', () => {
  const values = Array.from({ length: 30 }, (_, i) => `v${i}`);
  const history = values.flatMap((value, i): HistoryOperation[] => [
    { input: { type: 'put', value }, output: true, invokedAt: 0, completedAt: 100 + i },
    { input: { type: 'read' }, output: value, invokedAt: i === 0 ? 200 : 0, completedAt: 210 },
  ]);
  history.push(
    { input: { type: 'put', value: 'v0' }, invokedAt: 300 },
    { input: { type: 'put', value: 'last' }, output: true, invokedAt: 300, completedAt: 310 },
  );
  const model: AnyModel = storeModel;
  expect(checkLinearizability(model, history, { budget: 100_000 }).verdict).toBe('pass');
});

test('a history without a completed operation is undecided', () => {
  const open = { key: 'a', input: { type: 'write', value: 1 }, invokedAt: 0 } as const;
  expect(checkLinearizability(registerModel(), []).verdict).toBe('unknown');
  expect(checkLinearizability(registerModel(), [open])).toMatchObject({ keys: ['a'] });
});

test('a model cannot have an unknown key', () => {
  const model = { ...registerModel(), isReadonly: () => true };
  expect(() => checkLinearizability(model, [])).toThrow('did you mean isReadOnly?');
});
