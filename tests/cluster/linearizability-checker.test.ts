import { LinearizabilityChecker, type Operation } from './linearizability-checker';

/**
 * Checks a sequential history and returns the index of the first violation, or -1. A bare `read`
 * finds no value, and `?` marks an unknown outcome.
 */
function firstViolation(checker: LinearizabilityChecker, ...history: readonly string[]): number {
  const operations = history.map((text, i): Operation => {
    const [kind, value] = text.replace('?', '').split(' ');
    const completedAt = text.endsWith('?') ? Infinity : 2 * i + 1;
    return { kind: kind as Operation['kind'], invokedAt: 2 * i, completedAt, value };
  });
  const violation = checker.check(operations);
  return violation === undefined ? -1 : operations.indexOf(violation);
}

const operation = (
  kind: Operation['kind'],
  invokedAt: number,
  completedAt: number,
  value?: string,
): Operation => ({ kind, invokedAt, completedAt, value });

test.each([
  ['an acknowledged write is lost', ['put a', 'read'], 1],
  ['a stale read', ['put a', 'put b', 'read a'], 2],
  ['a deleted value is resurrected', ['put a', 'delete', 'read a'], 2],
  ['a value that was never written', ['read a'], 0],
  [
    'an indeterminate write is read and then disappears',
    ['put a', 'put b?', 'read b', 'read a'],
    3,
  ],
  [
    'one indeterminate delete cannot explain two lost values',
    ['put a', 'delete?', 'read', 'put b', 'read'],
    4,
  ],
])('detects a violation: %s', (_, history, violation) => {
  expect(firstViolation(new LinearizabilityChecker(), ...history)).toBe(violation);
});

test.each([
  [['read', 'put a', 'read a', 'delete', 'read', 'put b', 'read b']],
  [['put a', 'put b?', 'read a', 'read a', 'read b', 'read b']],
  [['put a', 'delete?', 'read a', 'read', 'read', 'put b', 'read b']],
  [['put a', 'delete?', 'delete?', 'put b', 'read', 'put c', 'read', 'read']],
])('accepts %j', (history) => {
  expect(firstViolation(new LinearizabilityChecker(), ...history)).toBe(-1);
});

test('concurrent writes may take effect in any order, but all readers must see the same order', () => {
  const writes = [operation('put', 0, 10, 'a'), operation('put', 1, 9, 'b')];
  const reads = (...values: string[]) =>
    values.map((value, i) => operation('read', 20 + 2 * i, 21 + 2 * i, value));
  expect(new LinearizabilityChecker().check([...writes, ...reads('a', 'a')])).toBeUndefined();
  expect(new LinearizabilityChecker().check([...writes, ...reads('b', 'b')])).toBeUndefined();
  const [first, second] = reads('a', 'b');
  expect(new LinearizabilityChecker().check([...writes, first!, second!])).toBe(second);
});

test('once a read sees a write in flight, later reads must see it too', () => {
  const put = operation('put', 0, 9, 'a');
  const early = operation('read', 1, 2, 'a');
  expect(
    new LinearizabilityChecker().check([put, early, operation('read', 3, 4, 'a')]),
  ).toBeUndefined();
  const late = operation('read', 3, 4);
  expect(new LinearizabilityChecker().check([put, early, late])).toBe(late);
  expect(new LinearizabilityChecker().check([put, late])).toBeUndefined();
});

test('state carries over between batches', () => {
  const checker = new LinearizabilityChecker();
  expect(firstViolation(checker, 'put a', 'put late?')).toBe(-1);
  expect(checker.values).toEqual(['a']);
  expect(firstViolation(checker, 'read a', 'read late', 'read late')).toBe(-1);
  expect(firstViolation(checker, 'read a')).toBe(0);
});
