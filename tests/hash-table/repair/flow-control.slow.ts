/** Streaming and repair toward a slow node, measured in the records and list entries that it is sent. */

import type { EventView } from '../../../src/host/base/events';
import type { StoreMessage } from '../../../src/hash-table/messages/store-messages';
import { runToEnd } from '../../../src/run/run-to-end';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const SLOW = 4;
const CLUSTER = 'preset: production, nodes: 4, ring: { tokens: 4 }';
const CPU = 'cpu: { perMessage: 1ms, perKilobyte: 2ms, membershipFirst: true }';
const SLOW_CPU = 'slow: { nodes: n4, by: 10 }';

/** Runs a scenario, and counts what the other nodes send to n4 from a tick on. */
function measure(text: string, from = 0) {
  const needed = new Set<string>();
  const sent = { records: 0, listed: 0, offered: 0 };
  const unacknowledged = new Map<string, number>();
  let peakBytes = 0;
  let startedAt = Infinity;
  let streamedAt = Infinity;
  const on = ({ node, to, time, data }: EventView<'sent'>) => {
    const message = data as StoreMessage | { kind: 'ringStreamed' };
    if (node === SLOW) {
      if (message.kind === 'streamRequest') startedAt = Math.min(startedAt, time);
      if (message.kind === 'ringStreamed') streamedAt = Math.min(streamedAt, time);
      if (message.kind === 'held')
        for (const { key } of message.entries) unacknowledged.delete(key);
    }
    if (to !== SLOW || time < from) return;
    if (message.kind === 'offer') sent.offered += message.entries.length;
    if (message.kind === 'streamKeys')
      sent.listed += message.lists.flatMap(({ entries }) => entries).length;
    if (message.kind !== 'copy') return;
    sent.records++;
    needed.add(message.key);
    unacknowledged.set(message.key, message.record.value.length);
    peakBytes = Math.max(
      peakBytes,
      [...unacknowledged.values()].reduce((sum, bytes) => sum + bytes),
    );
  };
  runToEnd(pinnedScenarioOf(text), '1', [{ kinds: ['sent'], on }]);
  return { ...sent, needed: needed.size, peakBytes, streamTicks: streamedAt - startedAt };
}

function join(seconds: number, keys: number, valueSize: string, fault = '', cpu = '') {
  return measure(`
duration: ${seconds}s
cluster: { ${CLUSTER}, later: [n4], ${cpu} }
network: { latency: 5ms }
workload: { clients: 1, thinkTime: 1min, mix: { read: 100% }, keys: { count: ${keys}, preload: true }, valueSize: ${valueSize} }
faults: [{ at: 2s, start: n4 }, ${fault && `{ at: 2s, ${fault} }`}]`);
}

test.each([
  ['CPU and small values', 40, 1500, '20B', SLOW_CPU, CPU],
  ['CPU and large values', 50, 40, '50kB', SLOW_CPU, CPU],
  ['link and small values', 30, 1000, '20B', 'link: { to: n4, bandwidth: 8kB }', ''],
  ['link and large values', 30, 80, '50kB', 'link: { to: n4, bandwidth: 100kB }', ''],
  ['disk', 70, 200, '1kB', 'disk: { nodes: n4, slowSync: 5s }', ''],
])('a joiner with a slow %s is sent each record about once', (_, ...settings) => {
  const { records, listed, offered, needed, peakBytes, streamTicks } = join(...settings);
  expect(streamTicks).toBeLessThan(Infinity);
  expect(needed).toBeGreaterThan(settings[1] / 2);
  expect(records).toBeLessThanOrEqual(1.2 * needed);
  // A joiner that suspects its source also asks the other two replicas for their keys.
  expect(listed).toBeLessThanOrEqual(4 * needed);
  // After the join, those two offer each key. A short list is repeated without a probe.
  expect(offered).toBeLessThanOrEqual(Math.max(4 * needed, 1000));
  expect(peakBytes).toBeLessThan(1_200_000);
});

test.each([
  [2, 1000, '20B'],
  [3, 100, '100kB'],
])('a healthy joiner takes %i round trips for %i keys of %s', (roundTrips, keys, valueSize) => {
  const { records, needed, streamTicks } = join(5, keys, valueSize);
  expect(records).toBe(needed);
  expect(Math.floor(streamTicks / 10)).toBe(roundTrips);
});

test.each([
  ['hints', ''],
  ['anti-entropy', 'hints: none'],
])('a slow node that catches up through %s is sent each record about once', (_, replication) => {
  const { records, needed } = measure(
    `
duration: 40s
cluster: { ${CLUSTER}, ${CPU}, replication: { ${replication} } }
workload: { clients: 3, ratePerClient: 25/s, from: 2s, to: 8s, mix: { put: 100% }, keys: 100000, valueSize: 2kB }
faults:
  - { at: 2s, crash: { nodes: n4, restartAfter: 12s } }
  - { at: 2s, ${SLOW_CPU} }`,
    14_000,
  );
  expect(needed).toBeGreaterThan(200);
  expect(records).toBeLessThanOrEqual(1.2 * needed);
});
