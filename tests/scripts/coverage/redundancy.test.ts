import { removalOrder } from '../../../scripts/coverage/redundancy';

test('of two suites that execute the same functions, only the slower one leaves without a loss', () => {
  const suite = (path: string, seconds: number, functions: string) => ({
    path,
    seconds,
    functions: new Set(functions),
  });
  const suites = [suite('fast', 8, 'abc'), suite('slow', 9, 'abc'), suite('rare', 10, 'ad')];
  const order = removalOrder(suites).map(({ suite: { path }, lost }) => [path, lost]);
  expect(order).toEqual([
    ['slow', 0],
    ['rare', 1],
    ['fast', 4],
  ]);
});
