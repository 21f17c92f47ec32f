/** Generated runs in which competing coordinators kept a healthy quorum from serving a key. */

import { join } from 'node:path';
import { loadScenario } from '../../src';
import { ROOT } from '../support/cli-program';
import { runGenerated } from './run-generated';

test.each([
  ['a node that is no replica waits for the slow disks of the replicas', 'production', '3773'],
  ['a distant coordinator hands over to the node that has overtaken it', 'scripts', '2734'],
])('%s', (_, name, seed) => {
  const { unmet } = runGenerated(loadScenario(join(ROOT, 'testcases', `${name}.yaml`)), seed);
  expect(unmet).toEqual([]);
});
