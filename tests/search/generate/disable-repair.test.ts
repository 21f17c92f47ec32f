import { withoutRepair } from '../../../src/search/generate/cluster/disable-repair';
import { RandomRoot } from '../../../src/simulation/random';
import { scenarioOf } from '../../support/yaml-files';

test.each([
  ['readsAreMonotone', 'blocking'],
  ['linearizable', 'blocking'],
  ['acknowledgedWritesSurvive', 'none'],
])('with %s listed, a run without repair has `readRepair: %s`', (check, readRepair) => {
  const scenario = scenarioOf(`duration: 20s
cluster: { nodes: 4, replication: { clock: hybrid, readRepair: blocking, antiEntropy: {} } }
workload: { clients: 3, ratePerClient: 4/s, keys: 10, stamp: client }
expect: [${check}]`);
  const { store } = withoutRepair(scenario, new RandomRoot('29')).cluster;
  expect(store!.antiEntropy).toBeUndefined();
  expect(store!.readRepair).toBe(readRepair);
});
