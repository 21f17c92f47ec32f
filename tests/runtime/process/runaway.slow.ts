import { outputOf, run } from './test-machine';

test('100,000 timers fire in order, except those that were cleared', () => {
  expect(
    outputOf(`const fired = [], kept = [], ids = [], delays = [];
      for (let i = 0; i < 100_000; i++)
        ids.push(+setTimeout(() => fired.push(i), delays[i] = 1 + Math.floor(Math.random() * 1000)));
      ids.forEach((id, i) => i % 3 ? kept.push(i) : clearTimeout(id));
      process.on('exit', () => console.log(fired.join() === kept.sort((a, b) => delays[a] - delays[b]).join()));`),
  ).toEqual(['true']);
});

test.each([
  ['(function f() { for (let i = 0; i < 1000; i++) setTimeout(f) })()', /active timers/],
  ['(function f() { Date.now(); f() })()', /call stack/],
  ['await null;\nawait null;\nnull.length', /TypeError/],
])('%j is reported with its line', (source, message) => {
  expect(run(`\n${source}`).end).toMatchObject({
    message: expect.stringMatching(message) as unknown,
    site: { line: 1 + source.split('\n').length },
  });
});
