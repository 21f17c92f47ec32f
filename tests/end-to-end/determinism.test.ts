import { runToEnd } from '../../src/run/run-to-end';
import { courseScenario } from './support/cli-course';

const SEED = 'one seed';
const update = courseScenario('update');
const { fingerprint } = runToEnd(update, SEED);

test('the fingerprint is the same after another run in the same process', () => {
  runToEnd(courseScenario('multifailure'), SEED);
  expect(runToEnd(update, SEED).fingerprint).toBe(fingerprint);
});

test('the fingerprint does not depend on event subscribers', () => {
  const kinds = ['sent', 'delivered', 'timer', 'stored', 'note'] as const;
  const watched = runToEnd(update, SEED, [{ kinds, on: () => undefined }]);
  expect(watched.fingerprint).toBe(fingerprint);
});
