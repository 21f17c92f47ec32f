/** Nodes that are temporarily down: the hints stored for them, and their state when they return. */

import { runScenario } from '../../src/index';
import { scenarioOf, unmetOf } from '../support/yaml-files';

test.each(['operator', 'auto'])(
  'hints are stored only within the hint window and delivered on return (ring: %s)',
  (ring) => {
    const text = `
duration: 90s
cluster:
  nodes: 3
  membership: lifeguard
  ring: ${ring}
  replication: { n: 3, r: 2, w: 2, hints: { window: 15s } }
workload:
  operations:
    - { at: 8s, operation: create, key: early, value: v0, coordinator: n1 }
    - { at: 8s, operation: create, key: late, value: v0, coordinator: n1 }
    - { at: 15s, operation: update, key: early, value: v1, coordinator: n1 }
    - { at: 45s, operation: update, key: late, value: v1, coordinator: n1 }
faults:
  - { at: 10s, crash: { nodes: n3, restartAfter: 40s } }
`;
    const { events } = runScenario(scenarioOf(text), { seed: '1' });
    const keysOf = (kind: 'hinted' | 'hintDelivered') =>
      [...events.where({ kind })].map(({ key, home }) => [key, home]);
    // With `ring: auto`, n3 is no longer a replica by the time of the late write.
    expect(keysOf('hinted')).toEqual([['early', 'n3']]);
    expect(keysOf('hintDelivered')).toEqual([['early', 'n3']]);
  },
);

/** n3 restarts without records. After n1 crashes, a write needs both n2 and n3. */
function emptyHanded(crash: string, operations: readonly string[] = []): string {
  return `
duration: 70s
cluster: { nodes: 3, replication: { tombstoneGrace: 2s } }
workload:
  operations:
${operations.map((each) => `    - ${each}`).join('\n')}
    - { id: last, at: 60s, operation: put, key: a, value: b, coordinator: n2 }
faults:
  - { at: 10s, crash: { nodes: n3, restartAfter: 1s, ${crash} } }
  - { at: 20s, crash: n1 }
expect: [{ outcome: { operation: last, is: ok } }]
`;
}

test.each([
  ['nothing was stored', emptyHanded('wipe: false'), []],
  [
    'all keys were deleted and purged',
    emptyHanded('wipe: false', [
      '{ at: 5s, operation: create, key: k, value: v, coordinator: n1 }',
      '{ at: 6s, operation: delete, key: k, coordinator: n1 }',
    ]),
    [],
  ],
  ['the disk was lost', emptyHanded('wipe: true'), ['n3']],
])('a node that restarts empty rebuilds only after a disk loss: %s', (_, text, rebuilt) => {
  const run = runScenario(scenarioOf(text), { seed: '1' });
  expect(unmetOf(run)).toEqual([]);
  expect([...run.events.where({ kind: 'rebuilt' })].map(({ node }) => node)).toEqual(rebuilt);
});

/**
 * n3 is removed from the ring while it is down, and misses deletes that are purged before it
 * returns.
 */
function missedDeletes(faults: readonly string[]): string {
  const keys = ['a', 'b', 'c', 'd'];
  const operations = keys.flatMap((key) => [
    `{ at: 6s, operation: create, key: ${key}, value: v, coordinator: n1 }`,
    `{ at: 10s, operation: delete, key: ${key}, coordinator: n1 }`,
    `{ at: 75s, operation: read, key: ${key}, coordinator: n2 }`,
  ]);
  return `
duration: 80s
cluster:
  nodes: 4
  ring: { pending: slot, streamFrom: replaced, epochCheck: on }
  replication: { tombstoneGrace: 5s }
faults:
  - { at: 8s, crash: { nodes: n3, restartAfter: 50s } }
  - { at: 12s, removeOwner: { node: n3, by: n1 } }
${faults.map((each) => `  - ${each}`).join('\n')}
workload:
  operations:
${operations.map((each) => `    - ${each}`).join('\n')}
expect: [deletesStayDeleted, replicasAgree]
`;
}

test.each([
  ['stays off the ring', []],
  ['rejoins the ring', ['{ at: 57s, addOwner: { node: n3, by: n1 } }']],
])('a removed owner does not resurrect deleted keys when it returns and %s', (_, faults) => {
  const run = runScenario(scenarioOf(missedDeletes(faults)), { seed: '1' });
  expect(unmetOf(run)).toEqual([]);
});
