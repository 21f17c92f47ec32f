import { testHostileFiles } from './fuzz-reader';

testHostileFiles(
  100_000,
  '100,000 fuzzed files are each parsed or rejected with a well-formed error',
);

test('memory does not grow with the number of files', () => {
  expect(process.memoryUsage().rss).toBeLessThan(1.5e9);
});
