import { cluster, membershipProtocol } from '../../../src/index';
import { ANOMALIES } from '../../support/anomalies';
import { smallestOf, superfluous, withDrawnFaults } from '../../support/smallest-failures';
import { scenarioOf, SHIPPED_TWINS } from '../../support/yaml-files';
import { unmet } from '../../support/shipped-runs';
import { minimalYaml } from '../../../src/search/shrink/default-settings';

const MINORITY = SHIPPED_TWINS.find(([file]) => file === 'twins/minority.yaml')![1];
const STALE_READ = ANOMALIES.find(({ name }) => name.startsWith('S01'))!.fault;

test('more than a thousand operations of clients become the few that matter', () => {
  const short = MINORITY.replace('duration: 60s', 'duration: 13s');
  const { smallest, failure } = smallestOf(scenarioOf(short), '1');
  expect(failure.check).toBe('acknowledgedWritesSurvive');
  expect(smallest.cluster.nodes).toBe(3);
  const { workload, faults } = smallest;
  expect('operations' in workload && workload.operations.length).toBeLessThanOrEqual(5);
  expect(faults.length).toBeLessThanOrEqual(1);
  expect(unmet(minimalYaml(smallest), '1')).toEqual([]);
});

test.each(['1', '2'])('of what is left nothing can go, drawn faults or not: seed %s', (seed) => {
  const scenario = withDrawnFaults(scenarioOf(STALE_READ, seed), seed);
  const { smallest, failure } = smallestOf(scenario, seed);
  expect(superfluous(smallest, seed, failure)).toEqual([]);
  // The text alone makes it fail again.
  expect(unmet(minimalYaml(smallest), seed)).toEqual([]);
});

test('a run that ends with an error is cut down to what brings that about', () => {
  const fragile = membershipProtocol({
    name: 'fragile',
    messages: { hello: { number: 224, fields: {} } },
    parameters: {},
    noticeTicks: () => 1,
    create: (host) => ({
      view: { size: 1, stateOf: () => undefined, members: () => [host.self] },
      start: () => {
        if (host.self === 3) host.send(1, { kind: 'hello' });
      },
      leave: () => undefined,
      onMessage: () => {
        throw new Error('no hello is expected');
      },
      onTimer: () => undefined,
      inspect: () => undefined,
    }),
  });
  const scenario = cluster(
    {
      nodes: 9,
      membership: { protocol: fragile.name },
      faults: [{ id: 'x', at: 9, crash: { nodes: [2] } }],
    },
    { protocols: [fragile] },
  );
  const { smallest, failure } = smallestOf(scenario, '1');
  expect(failure).toEqual({ check: 'crash', reason: 'Error: no hello is expected' });
  expect(smallest).toMatchObject({ cluster: { nodes: 3 }, faults: [], durationTicks: 10 });
});
