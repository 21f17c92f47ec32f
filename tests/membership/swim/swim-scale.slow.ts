/** SWIM in large clusters and long runs. */

import { createApplication } from '../../../src/application/create-application';
import { protocolOf } from '../../../src/membership/protocols';
import { LIFEGUARD_LAN, LIFEGUARD_LOCAL, SWIM } from '../../../src/membership/swim/swim-options';
import { SharedMembers } from '../../../src/membership/swim/table/shared-members';
import { cluster } from '../../../src/scenario/builder/cluster';
import { SwimCluster } from '../support/swim-cluster';

const SECOND = 1000;

test.each([
  ['swim', SWIM],
  ['lifeguard', LIFEGUARD_LAN],
  ['lifeguard, local', LIFEGUARD_LOCAL],
])('%s: 150 nodes join even though the member list exceeds one message', (_, parameters) => {
  const network = { maxMessageBytes: 400 };
  const group = new SwimCluster({ seed: 'cluster', nodes: 150, parameters, network });
  expect(
    group
      .startAll()
      .run(40 * SECOND)
      .disagreeing(),
  ).toEqual([]);
});

test('a long run with restarts leaks no facts in shared views', () => {
  const scenario = cluster({
    nodes: 10,
    start: 'converged',
    durationTicks: 2000 * SECOND,
    tickMicros: 1000,
    membership: { protocol: 'swim' },
    faults: Array.from({ length: 90 }, (_, i) => ({
      id: `f${i}`,
      at: (1 + 20 * i) * SECOND,
      restartAfter: 10 * SECOND,
      crash: { nodes: [1 + (i % 10)] },
    })),
  });
  const store = new SharedMembers(Array.from({ length: 10 }, (_, i) => i + 1));
  const views = jest.spyOn(protocolOf(scenario.cluster.membership), 'views').mockReturnValue(store);
  let most = 0;
  const application = createApplication(scenario, '1');
  views.mockRestore();
  for (let tick = 0; tick < scenario.durationTicks; tick += SECOND) {
    application.advanceTo(tick);
    most = Math.max(most, store.facts);
  }
  application.advance();
  expect(application.run().plan.faults).toHaveLength(180);
  expect(most).toBeGreaterThan(0);
  // Each restarting node has at most two facts at a time.
  expect(most).toBeLessThan(20);
  expect(store.facts).toBe(0);
});
