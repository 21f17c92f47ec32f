import { join } from 'node:path';
import { loadScenario } from '../../../src';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

test('several pauses that outlast a lock only together shrink to one', async () => {
  const scenario = join(ROOT, 'examples/apps/fencing/bug.yaml');
  const { code } = await runCli(a.here, 'shrink', scenario, '--faults', '--seed', '50');
  expect(code).toBe(0);
  const { faults } = loadScenario(a.here.at('shrunk', 'shrunk.yaml'));
  expect(faults).toMatchObject([{ interrupt: 'pause', command: 'GET' }]);
});
