import { loadScenario } from '../../../src/inputs/load-scenario';
import { shrink } from '../../../src/search/shrink/shrink';
import { failureIn } from '../../../src/search/shrink/trials';
import { membershipProtocol } from '../../../src/index';
import { drive } from '../../../src/run/drive';
import { ANOMALIES } from '../../support/anomalies';
import { shrinkFailure, removableParts, withGeneratedFaults } from '../../support/shrink-helpers';
import { scenarioOf } from '../../support/yaml-files';
import { trialSeeds } from '../../support/trials';
import { unmet } from '../../support/shipped-runs';
import { minimalYaml } from '../../../src/search/shrink/default-settings';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const STALE_READ = ANOMALIES.find(({ name }) => name.startsWith('S01'))!.fault;

test.each(trialSeeds(2))(
  'shrinks a scenario with generated faults to a minimal one (seed %s)',
  (seed) => {
    const scenario = withGeneratedFaults(scenarioOf(STALE_READ, seed), seed);
    const { smallest, failure } = shrinkFailure(scenario, seed);
    expect(removableParts(smallest, seed, failure)).toEqual([]);
    // The written YAML must reproduce the failure on its own.
    expect(unmet(minimalYaml(smallest), seed)).toMatchObject([{ result: 'fail' }]);
  },
);

test('shrinks a run in which a node throws', () => {
  const fragile = membershipProtocol({
    name: 'fragile',
    messages: { hello: { fields: {} } },
    parameters: {},
    noticeTicks: () => 1,
    create(host) {
      if (host.self === 3) host.send(1, { kind: 'hello' });
      return {
        onMessage() {
          throw new Error('no hello is expected');
        },
      };
    },
  });
  const scenario = clusterInTicks(
    {
      nodes: 9,
      membership: { protocol: fragile.name },
      faults: [{ id: 'x', at: 9, crash: { nodes: [2] } }],
    },
    { protocols: [fragile] },
  );
  const { smallest, failure } = shrinkFailure(scenario, '1');
  expect(failure).toMatchObject({ check: 'crash', reason: 'Error: no hello is expected' });
  expect(smallest).toMatchObject({ cluster: { nodes: 3 }, faults: [], durationTicks: 10 });
});

test('shrinking stops at its effort limit, and says that it did not finish', () => {
  const scenario = loadScenario('testcases/anomalies/S01-stale-read.fault.yaml');
  const update = jest.fn();
  const task = shrink({ scenario, seed: '1' }, failureIn(scenario, '1')!, { effortMax: 1 });
  expect(drive(task, { update, stop: () => undefined })!.isMinimal).toBe(false);
  // Progress is reported for the original, and for one candidate.
  expect(update.mock.calls).toEqual([[0], [100]]);
});
