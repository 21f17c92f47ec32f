import { toFileObject } from '../../../src/scenario/formats/yaml/write';
import { shrinkFailure } from '../../support/shrink-helpers';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const shrunk = (yaml: string) =>
  toFileObject(shrinkFailure(pinnedScenarioOf(`name: cause\n${yaml}`), '1').smallest);

/** A put takes 600 ms on the network, which exceeds the default timeout but not this one. */
const SLOW_PUT = `duration: 20s
cluster: { nodes: 3, replication: { timeout: 1s } }
network: { latency: 300ms }
workload: { operations: [{ at: 12s, operation: put, key: k, value: b, coordinator: n1 }] }
expect: [{ availability: { atLeast: 99% } }]`;
const TIMEOUT = { cluster: { replication: { timeout: '1s' } } };

test('a shorter timeout does not replace the only fault', () => {
  const faults = 'faults: [{ at: 10s, disk: { nodes: [n1, n2, n3], slow: 450ms } }]';
  expect(shrunk(`${SLOW_PUT}\n${faults}`)).toMatchObject({ ...TIMEOUT, faults: [{ disk: {} }] });
});

test('a shorter timeout does not replace one of two faults', () => {
  const faults = `faults:
  - { at: 10s, disk: { nodes: [n1, n2, n3], slow: 600ms } }
  - { at: 10s, link: { from: n1, latency: 450ms } }`;
  const { faults: left } = shrunk(`${SLOW_PUT.replace('300ms', '5ms')}\n${faults}`) as {
    faults: unknown[];
  };
  expect(left).toHaveLength(2);
});

test('a shorter timeout does not replace a setting', () => {
  const disk = { latency: '450ms' };
  expect(shrunk(`${SLOW_PUT}\ndisk: { latency: 450ms }`)).toMatchObject({ ...TIMEOUT, disk });
});

test('fewer nodes do not replace a fault', () => {
  // Gossip about n1 reaches n2 until both of its paths are cut.
  const { faults, cluster } = shrunk(`duration: 40s
cluster: { nodes: 3, membership: heartbeat }
faults:
  - { at: 10s, link: { from: n1, to: n2, cut: true } }
  - { at: 10s, link: { from: [n2, n3], to: [n2, n3], cut: true } }
expect: [noFalseRemovals]`) as { faults: unknown[]; cluster: object };
  expect([faults.length, cluster]).toMatchObject([2, { nodes: 3 }]);
});

test('a shorter run does not let a harmless step push a figure past its threshold', () => {
  expect(
    shrunk(`duration: 30s
cluster: { nodes: 3, replication: {} }
workload: { clients: 1, ratePerClient: 2/s, keys: 1, retries: 0, from: 3s, mix: { put: 100% } }
faults:
  - { at: 3s, pause: { nodes: [n1, n2, n3], for: 2s } }
  - { at: 15s, crash: [n2, n3] }
expect: [{ availability: { atLeast: 70% } }]`),
  ).toMatchObject({ faults: [{ crash: {} }] });
});

test('a smaller workload does not leave an operation that fails without the fault', () => {
  const put = (at: string, node: string) =>
    `{ at: ${at}, operation: put, key: k, value: v${at}, coordinator: ${node} }`;
  expect(
    shrunk(`duration: 9s
cluster: { nodes: 4, replication: {}, later: [n4] }
workload: { operations: [${put('2s', 'n4')}, ${put('3s', 'n1')}, ${put('6s', 'n1')}] }
faults: [{ at: 5s, crash: [n2, n3] }]
expect: [{ availability: { atLeast: 60% } }]`),
  ).toMatchObject({ faults: [{ crash: {} }] });
});

test('a fault neither loses its length nor is rounded up', () => {
  expect(
    shrunk(`duration: 30s
cluster: { nodes: 2, membership: { protocol: heartbeat, fail: 2s, remove: 3s } }
faults: [{ at: 10s, link: { from: n1, cut: true, for: 5900ms } }]
expect: [noFalseRemovals]`),
  ).toMatchObject({ faults: [{ link: { for: '5s' } }] });
});

test('a fault does not lose the step that ends it', () => {
  expect(
    shrunk(`duration: 8s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { at: 4s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 6s, operation: read, key: k, coordinator: n3 }
faults: [{ id: split, at: 3s, partition: { groups: [n3, [n1, n2]] } }, { at: 5s, heal: split }]
expect: [acknowledgedWritesSurvive]`),
  ).toMatchObject({ faults: [{ partition: {} }, { heal: 'split' }] });
});

test('the step that plants the key of a failed read stays', () => {
  expect(
    shrunk(`duration: 10s
cluster: { nodes: 3, replication: { readRepair: async } }
workload: { operations: [{ at: 6s, operation: read, key: k, coordinator: n1, id: look }] }
faults:
  - { at: 4s, plant: { nodes: n3, key: k, value: ripe } }
  - { at: 5s, link: { from: n3, latency: 80ms } }
expect: [outcome: { operation: look, is: ok, value: ripe }]`),
  ).toMatchObject({ faults: [{ plant: {} }, { link: {} }] });
});

test('a probability is rounded', () => {
  expect(
    shrunk(`duration: 20s
cluster: { nodes: 2, membership: { protocol: heartbeat, fail: 2s, remove: 3s } }
faults: [{ at: 5s, link: { loss: 89.99999999999999% } }]
expect: [noFalseRemovals]`),
  ).toMatchObject({ faults: [{ link: { loss: '90%' } }] });
});
