import { minimalYaml } from '../../../src/search/shrink/default-settings';
import { unmet } from '../../support/shipped-runs';
import { shrinkFailure } from '../../support/shrink-helpers';
import { scenarioOf, SHIPPED_TWINS } from '../../support/yaml-files';

const MINORITY = SHIPPED_TWINS.find(([file]) => file === 'twins/minority.yaml')![1];

test('shrinks more than a thousand client operations to the few that matter', () => {
  const short = MINORITY.replace('duration: 60s', 'duration: 13s');
  const { smallest, failure } = shrinkFailure(scenarioOf(short), '1');
  expect(failure.check).toBe('acknowledgedWritesSurvive');
  expect(smallest.cluster.nodes).toBe(3);
  const { workload, faults } = smallest;
  expect('operations' in workload && workload.operations.length).toBeLessThanOrEqual(5);
  expect(faults.length).toBeLessThanOrEqual(1);
  expect(unmet(minimalYaml(smallest), '1')).toMatchObject([{ result: 'fail' }]);
});
