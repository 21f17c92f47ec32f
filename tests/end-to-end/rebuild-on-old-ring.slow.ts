/**
 * A node that loses its disk also loses its ring version. It must not rebuild from an outdated one.
 */

import { runScenario } from '../../src/index';
import { verdictsOf } from '../support/anomalies';
import { range } from '../support/course-logs';
import { pinnedScenarioOf, pinned } from '../support/pinned-settings';

const RING = 'hash: murmur3, tokens: 1, pending: slot, streamFrom: replaced, epochCheck: on';

/**
 * The ring is n6 n5 n2 n3 n1 n4, and n7 joins before n2. Of the replicas of the range from n5 to
 * n7, it can reach only n2 and n3. Then n2 loses its disk and is partitioned with the nodes that do
 * not know about the ring change.
 */
const DEAD_REPLACED = `
name: a joining node reaches too few replicas
duration: 80s
cluster:
  nodes: 7
  later: [n7]
  membership: { introducers: [n1, n3] }
  replication: { n: 4, r: 3, w: 3, quorum: strict, clock: hybrid }
  ring: { ${RING} }
network: { latency: 5ms }
faults:
  - { at: 9s, start: n7 }
  - { at: 20s, partition: { groups: [[n2, n3, n5, n6, n7], [n1, n4]], for: 12s } }
  - { at: 20010ms, addOwner: { node: n7, by: n3 } }
  - { at: 32s, crash: { nodes: [n2], restartAfter: 1s, wipe: true } }
  - { at: 32s, partition: { groups: [[n3, n5, n6, n7], [n1, n2, n4]], for: 20s } }
${workload('n3', 31, 'n1', 45, 60)}`;

/**
 * The ring is n8 n2 n1 n6 n5 n7, plus four owners that provide a majority for the ring changes. n4
 * joins after n1, and then n3 joins before n1. The neighbors of n1 do not learn that n4's join has
 * finished. Then n1 loses its disk and is partitioned with them, so they all use the ring version
 * in which n4 is still pending.
 */
const MOVING = `
name: a rebuild from an outdated ring version
duration: 80s
cluster:
  nodes: 18
  later: [n3, n4, n9, n10, n11, n13, n14, n16]
  membership: { introducers: [n2, n7] }
  replication: { n: 3, r: 2, w: 2, quorum: strict, clock: hybrid }
  ring: { ${RING} }
network: { latency: 5ms }
faults:
  - { at: 9s, start: [n3, n4] }
  - { at: 20s, link: { from: n4, messages: [ringStreamed], loss: 100%, for: 3s } }
  - { at: 20s, addOwner: { node: n4, by: n7 } }
  - { at: 22s, partition: { groups: [[n1, n3, n4, n7, n12, n15, n17, n18], [n2, n5, n6, n8]], for: 23s } }
  - { at: 31s, addOwner: { node: n3, by: n7 } }
  - { at: 45s, crash: { nodes: [n1], restartAfter: 1s, wipe: true } }
  - { at: 45s, partition: { groups: [[n3, n4, n7, n12, n15, n17, n18], [n1, n2, n5, n6, n8]], for: 20s } }
${workload('n7', 40, 'n6', 60)}`;

function workload(writer: string, write: number, reader: string, ...reads: number[]): string {
  const operations = range(1, 24).flatMap((key) => [
    `{ at: 14s, operation: create, key: k${key}, value: v0, coordinator: ${writer} }`,
    `{ at: ${write}s, operation: put, key: k${key}, value: v1, coordinator: ${writer} }`,
    ...reads.map((at) => `{ at: ${at}s, operation: read, key: k${key}, coordinator: ${reader} }`),
  ]);
  return `
workload:
  operations:
${operations.map((each) => `    - ${each}`).join('\n')}
expect: [acknowledgedWritesSurvive, quorumsMeet]
`;
}

const PASSES = ['acknowledgedWritesSurvive: pass', 'quorumsMeet: pass'];

test('a ring change waits for enough replicas to survive one of them losing its disk', () => {
  expect(verdictsOf(pinned(DEAD_REPLACED), '1')).toEqual(PASSES);
  const { events } = runScenario(pinnedScenarioOf(DEAD_REPLACED, '1'), { seed: '1' });
  const changes = [...events.where({ kind: 'ringChanged', node: 'n7' })];
  // The change finishes only after the partition heals.
  const ofEnd = changes.filter(({ moving }) => moving.length === 0);
  expect(changes[0]).toMatchObject({ epoch: 2, moving: ['n7'] });
  expect(ofEnd.map(({ time }) => time > 52_000)).toEqual([true]);
});

test('a wiped node that sees a pending ring change does not rebuild from the old replicas alone', () => {
  expect(verdictsOf(pinned(MOVING), '1')).toEqual(PASSES);
  // Check the setup: writes succeeded on the newest ring, and n1 fell back to the one with n4
  // pending.
  const { events } = runScenario(pinnedScenarioOf(MOVING, '1'), { seed: '1' });
  const puts = [...events.where({ kind: 'completed', node: 'n7' })];
  expect(puts.some((put) => put.operation === 'put' && put.outcome === 'ok')).toBe(true);
  const changes = [...events.where({ kind: 'ringChanged', node: 'n1' })];
  expect(changes.map(({ epoch, time }) => [epoch, time > 45_000])).toEqual([
    ...[2, 3, 4, 5].map((epoch) => [epoch, false]),
    ...[2, 5].map((epoch) => [epoch, true]),
  ]);
});
