import { resolveCommit } from '../../bench/compare/builds';
import { compare } from '../../bench/compare/rounds';

test('the builds alternate, and each ratio is taken within a round', () => {
  const order: string[] = [];
  const build = (name: string, times: number[]) => () => {
    order.push(name);
    return { seconds: times.shift()!, output: 'same' };
  };
  const cells = compare(build('base', [2, 10, 4]), build('current', [1, 4, 3]), 3);
  expect(cells).toEqual(['4 s', '3 s', '0.50', '0.40 to 0.75', 'identical']);
  expect(order).toEqual(['base', 'current', 'current', 'base', 'base', 'current']);
});

test('builds with different results are not compared', () => {
  const build = (output: string) => () => ({ seconds: 1, output });
  expect(() => compare(build('one'), build('two'), 1)).toThrow('results differ:\none\ntwo');
});

test.each(['no-such-commit', '--all', 'HEAD:Makefile'])('BASE=%s is rejected', (name) => {
  expect(() => resolveCommit(name)).toThrow(`BASE=${name} is not a commit`);
});
