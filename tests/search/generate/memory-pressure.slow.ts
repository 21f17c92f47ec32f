import { runToEnd } from '../../../src/run/run-to-end';
import { generate } from '../../../src/search/generate/generate-scenario';
import { pinnedScenarioOf } from '../../support/pinned-settings';

/** The runs with memory pressure among those of 40 seeds. */
function runsOf(replication: string, keys = 4) {
  const written = pinnedScenarioOf(`duration: 6s
cluster: { nodes: 3, preset: production, replication: { ${replication} } }
workload: { clients: 2, from: 1s, thinkTime: 1s, keys: ${keys} }`);
  return Array.from({ length: 40 }, (_, i) => generate(written, String(i), { kinds: ['load'] }))
    .filter(({ kinds }) => (kinds.get('memory pressure')?.length ?? 0) > 0)
    .map(({ scenario }) => scenario);
}

test('memory pressure makes a node reach its limit', () => {
  const on = jest.fn();
  runToEnd({ ...runsOf('')[0]!, durationTicks: 6000 }, '1', [{ kinds: ['memoryFull'], on }]);
  expect(on).toHaveBeenCalled();
});

test('no run gets a limit that could keep its replicas from converging', () => {
  expect(runsOf('maxMemory: 1MiB')).toEqual([]);
  expect(runsOf('clock: vector')).toEqual([]);
  const large = runsOf('', 500).filter(
    ({ workload }) => 'clients' in workload && workload.clients.keys.count === 500,
  );
  expect(new Set(large.map(({ cluster }) => cluster.store!.maxMemoryBytes))).toEqual(
    new Set([undefined]),
  );
});

test('values stay within the size that a throttle allows', () => {
  expect(runsOf('streamThroughput: 5kB')).toEqual([]);
  expect(runsOf('streamThroughput: 25MB')).not.toEqual([]);
});
