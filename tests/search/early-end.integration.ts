import { cluster, keyValueStore, runScenario } from '../../src/index';
import { runSeedSync } from '../support/run-seed';

/** Acknowledges a write that it never stores, and starts a storm that doubles with each hop. */
const store = keyValueStore({
  name: 'storm',
  transparent: true,
  operations: ['put', 'read'],
  tolerates: ['duplicate'],
  messages: { echo: {} },
  create: (host) => ({
    stored: () => [],
    onOperation({ type }, respond) {
      respond(type === 'put' ? 'ok' : 'notFound');
      if (type === 'put') host.send(1 + (host.self % 3), { kind: 'echo' });
    },
    onMessage(from) {
      host.send(from, { kind: 'echo' });
      host.send(from, { kind: 'echo' });
    },
  }),
});

test('a storm of messages ends soon after a violation, and its scenario replays it', () => {
  const written = cluster(
    {
      nodes: 3,
      duration: '30s',
      network: { latency: '10ms' },
      replication: {},
      workload: { clients: 1, from: '5s', ratePerClient: '1/s', keys: 1, mix: { put: '100%' } },
    },
    { store },
  );
  const { scenario, result, events } = runSeedSync({ scenario: written, seed: '1' }, 'survivable');
  expect(result.failure).toMatchObject({ check: 'writesReachQuorum' });
  expect(events).toBeGreaterThan(50_000);
  expect(events).toBeLessThan(500_000);
  expect(runScenario(scenario, { seed: 1 }).expected.map(({ verdict }) => verdict)).toContainEqual(
    expect.objectContaining({ verdict: 'fail', reason: result.failure!.reason }),
  );
});
