/** Generates scenarios in which all replicas of a key fail, while former replicas hand it off or keep old writes. */

import type { Document } from '../../support/random-scenarios';
import type { Choices } from '../choices';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

/** @param confirmation the kind of message with which the store confirms a copy */
export function lostReplicas(random: Choices, confirmation: string): Document {
  const n = random.pick([1, 2, 3, 3]);
  const key = `k${random.between(1, 20)}`;
  const isolated = random.pick(NODES);
  const write = (second: number, more = {}) => ({
    at: `${second}s`,
    key,
    ...(random.chance(20) ? { operation: 'delete' } : { operation: 'put', value: `v${second}` }),
    ...more,
  });
  const groups = [[isolated], NODES.filter((each) => each !== isolated)];
  const lossAt = 40_000 + random.pick([300, 600, 1000, 2000, 12_000]);
  const ending = random.maybe(70, { restartAfter: `${random.pick([50, 3000])}ms`, wipe: true });
  return {
    tick: '10ms',
    duration: '100s',
    cluster: {
      nodes: NODES.length,
      membership: { protocol: 'heartbeat', period: '200ms', fail: '1s', remove: '3s' },
      ring: 'auto',
      replication: { n, r: 1, w: Math.min(n, 2), offerRetry: '500ms', timeout: '500ms' },
    },
    network: { latency: '10ms' },
    workload: {
      operations: [
        write(12, { coordinator: isolated }),
        write(35),
        ...(random.chance(50) ? [write(50)] : []),
      ],
    },
    faults: [
      ...(random.chance(50) ? [{ at: '5s', partition: { groups, for: '10s' } }] : []),
      { at: '30s', crash: { replica: 'primary', of: key, restartAfter: '10s' } },
      {
        at: '39s',
        link: { messages: [confirmation], latency: `${random.pick([400, 1500])}ms`, for: '5s' },
      },
      { at: `${lossAt}ms`, crash: { replicas: n, of: key, ...ending } },
    ],
  };
}
