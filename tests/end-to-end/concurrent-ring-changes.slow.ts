/** Independent operators change the ring concurrently while clients write. */

import { runScenario, type SimulationEvent } from '../../src/index';
import { unmetOf } from '../support/yaml-files';
import { pinnedScenarioOf } from '../support/pinned-settings';

const SEEDS = ['1', '2'];

function scenario(faults: string): string {
  return `
duration: 90s
cluster:
  nodes: 7
  later: [n6, n7]
  storage: { kind: log, fsync: always }
  replication: { n: 3, r: 2, w: 2, quorum: strict, clock: hybrid, readRepair: blocking }
  ring: { hash: murmur3, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms } }
workload: { clients: 5, ratePerClient: 20/s, keys: 40, mix: { read: 50%, put: 50% }, stamp: client, to: 70s }
faults:
  - { at: 8s, start: [n6, n7] }
${faults}
expect: [acknowledgedWritesSurvive, quorumsMeet, readsAreMonotone, replicasAgree, replicated]
`;
}

type RingChanged = Extract<SimulationEvent, { kind: 'ringChanged' }>;

function runOf(faults: string, seed: string) {
  const run = runScenario(pinnedScenarioOf(scenario(faults), seed), { seed });
  expect(unmetOf(run)).toEqual([]);
  expect([...run.events.where({ kind: 'moveRefused' })]).toEqual([]);
  return [...run.events.where({ kind: 'ringChanged' })];
}

/** Lists the epochs for which nodes adopted different rings. */
function disagreements(changes: readonly RingChanged[]): string[] {
  const ofEpoch = new Map<number, Set<number>>();
  for (const { epoch, checksum } of changes) {
    ofEpoch.set(epoch, (ofEpoch.get(epoch) ?? new Set()).add(checksum));
  }
  const others = [...ofEpoch].filter(([, checksums]) => checksums.size > 1);
  return others.map(([epoch, checksums]) => `epoch ${epoch}: ${[...checksums].join(', ')}`);
}

/** Each node's final ring. */
function newest(changes: readonly RingChanged[]): Map<string, object> {
  return new Map(changes.map(({ node, added, taken, moving }) => [node, { added, taken, moving }]));
}

const ALL = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];

test('concurrent commands at two nodes are both applied, one after the other', () => {
  const faults = `
  - { at: 20s, addOwner: { node: n6, by: n1 } }
  - { at: 20s, addOwner: { node: n7, by: n5 } }
  - { at: 40s, removeOwner: { node: n1, by: n2 } }
  - { at: 40s, removeOwner: { node: n2, by: n4 } }`;
  for (const seed of SEEDS) {
    const changes = runOf(faults, seed);
    expect(disagreements(changes)).toEqual([]);
    const last = { added: ['n6', 'n7'], taken: ['n1', 'n2'], moving: [] };
    expect(newest(changes)).toEqual(new Map(ALL.map((node) => [node, last])));
  }
});

test('a command on the minority side of a partition waits until it heals', () => {
  const faults = `
  - { at: 20s, partition: { groups: [[n1, n2, n6], [n3, n4, n5, n7]], for: 15s } }
  - { at: 22s, addOwner: { node: n6, by: n1 } }
  - { at: 22s, addOwner: { node: n7, by: n3 } }
  - { at: 28s, removeOwner: { node: n4, by: n5 } }`;
  for (const seed of SEEDS) {
    const changes = runOf(faults, seed);
    expect(disagreements(changes)).toEqual([]);
    const apart = changes.filter(({ time }) => time < 35_000);
    expect(new Set(apart.map(({ node }) => node))).toEqual(new Set(['n3', 'n4', 'n5', 'n7']));
    const last = { added: ['n6', 'n7'], taken: ['n4'], moving: [] };
    expect(newest(changes)).toEqual(new Map(ALL.map((node) => [node, last])));
  }
});
