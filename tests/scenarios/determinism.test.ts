import { runScenario } from '../../src/experiment/application';
import { courseScenario } from '../support/cli-course';

const SEED = 'one seed';
const update = courseScenario('update');
const { fingerprint } = runScenario(update, SEED);

test('the fingerprint is the same after another run in the same process', () => {
  runScenario(courseScenario('multifailure'), SEED);
  expect(runScenario(update, SEED).fingerprint).toBe(fingerprint);
});

test('the fingerprint does not depend on event subscribers', () => {
  const kinds = ['sent', 'delivered', 'timer', 'stored', 'note'] as const;
  const watched = runScenario(update, SEED, [{ kinds, on: () => undefined }]);
  expect(watched.fingerprint).toBe(fingerprint);
});
