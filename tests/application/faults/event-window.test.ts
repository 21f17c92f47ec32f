import { runToEnd } from '../../../src/run/run-to-end';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { scenarioOf } from '../../support/yaml-files';

const withWindow = (window: string) =>
  scenarioOf(`duration: 10s
cluster: { nodes: 3 }
faults:
  - { every: 1s, crash: { nodes: n3, restartAfter: 100ms } }
  - { id: p, when: crashed, times: 9, ${window}, pause: { nodes: n2, for: 5ms } }
`);

test('a `when` step matches only events from `from` through `to`', () => {
  const scenario = withWindow('from: 3s, to: 5s');
  const pauses = runToEnd(scenario, '1').plan.faults.filter((step) => 'pause' in step);
  expect(pauses.map(({ at }) => at)).toEqual([3001, 4001, 5001]);
  expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
});

test('an empty window is rejected', () => {
  expect(() => withWindow('from: 5s, to: 3s')).toThrow('faults[1].to: `from` is after `to`');
});
