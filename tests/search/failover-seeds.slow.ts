/** Generated runs in which competing coordinators kept a healthy quorum from serving a key. */

import { join } from 'node:path';
import { loadScenario, runScenario } from '../../src';
import { ROOT } from '../support/cli-program';
import { runGenerated } from './run-generated';

test.each(['73', '478'])(
  'retries of large values leave room for small requests: seed %s',
  (seed) => {
    const { unmet } = runGenerated(loadScenario(join(ROOT, 'testcases', 'production.yaml')), seed);
    expect(unmet).toEqual([]);
  },
);

// The scenario is saved, because a change to the generator gives a seed other faults.
test.each([
  ['after another node has overtaken it', '4'],
  ['although it has just run a script', '85'],
  ['instead of reporting an overload', '56'],
])('a distant coordinator hands over %s', (_, seed) => {
  const run = runScenario(loadScenario(join(__dirname, 'distant-coordinator.yaml')), { seed });
  expect(new Set(run.expected.map(({ result }) => result))).toEqual(new Set(['pass']));
});
