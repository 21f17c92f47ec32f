import { createApplication } from '../../../src/application/create-application';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import type { RingSnapshot } from '../../../src/hash-table/ring/ring-version';
import { allNodes } from '../../../src/host/base/address';
import { ClusterState } from '../../../src/viewer/data/cluster-state';
import { buildColumns, indexAfter } from '../../../src/viewer/data/event-columns';
import { RingViews } from '../../../src/viewer/data/ring-views';
import { NodeInspector } from '../../../src/viewer/worker/node-inspector';
import { pinnedScenarioOf } from '../../support/pinned-settings';

interface Inspected {
  readonly members: readonly { readonly member: number; readonly state: string }[];
  readonly ring?: RingSnapshot;
}

const OUTAGES = `
  - { at: 3s, partition: { groups: [n3, [n1, n2, n4, n5]], for: 9s } }
  - { at: 14s, crash: n2 }
  - { at: 16s, start: n6 }
  - { at: 25s, start: n2 }
  - { at: 27s, pause: { nodes: n1, for: 8s } }`;
const MOVES = `
  - { at: 1s, start: n6 }
  - { at: 3s, addOwner: n6 }
  - { at: 10s, crash: n2 }
  - { at: 11s, removeOwner: n4 }
  - { at: 20s, start: n2 }
  - { at: 30s, crash: n1 }
  - { at: 32s, start: n1 }`;

test.each([
  ['membership: { fail: 2s, remove: 4s }, ring: auto', OUTAGES],
  ['membership: swim, ring: { policy: auto, ties: arrival }', OUTAGES],
  [
    'membership: lifeguard, start: converged, ring: { policy: auto, hash: murmur3, tokens: 8 }',
    OUTAGES,
  ],
  ['ring: { policy: operator, hash: murmur3, tokens: 8 }', MOVES],
  ['preset: production', MOVES],
])("the beliefs and rings are those in the nodes' state, with %s", (settings, faults) => {
  const scenario = pinnedScenarioOf(`duration: 40s
cluster: { nodes: 6, later: [n6], replication: { n: 3 }, ${settings} }
network: { latency: 20ms }
faults: ${faults}`);
  const columns = buildColumns(runAsWritten(scenario, { seed: '1', events: 'messages' }).events);
  const state = new ClusterState(columns, 6);
  const rings = new RingViews(scenario.cluster, state);
  const inspector = new NodeInspector((sinks) => createApplication(scenario, '1', sinks));
  const seen = new Set<number>();
  // The rest of the test then starts from a snapshot.
  state.goTo(columns.at.length);
  for (let tick = 250; tick < scenario.durationTicks; tick += 250) {
    // Between two ticks, no change of a view is waiting to reach the ring.
    const index = indexAfter(columns.at, tick - 1e-9);
    state.goTo(index);
    const checksums: number[] = [];
    for (const node of allNodes(6)) {
      const real = inspector.at(index, node) as Inspected | undefined;
      expect(state.isRunning(node)).toBe(real !== undefined);
      if (real === undefined) continue;
      const others = allNodes(6).filter((member) => member !== node);
      const listed = others.map((member) => {
        const belief = real.members.find((each) => each.member === member)?.state;
        return belief === 'alive' || belief === 'suspected' ? belief : '';
      });
      const ring = rings.ringOf(node);
      expect({
        tick,
        node,
        beliefs: others.map((each) =>
          state.isInView(node, each) ? state.beliefOf(node, each) : '',
        ),
        owners: ring.owners.map(({ address }) => address),
      }).toEqual({
        tick,
        node,
        beliefs: listed,
        owners: real.ring?.owners.map(({ address }) => address) ?? [],
      });
      checksums.push(ring.checksum);
      seen.add(ring.checksum);
    }
    const { node, agreeing } = rings.common();
    const counts = checksums.map((one) => checksums.filter((other) => other === one).length);
    expect(agreeing).toBe(Math.max(...counts));
    expect(checksums.filter((one) => one === rings.ringOf(node!).checksum)).toHaveLength(agreeing);
  }
  expect(seen.size).toBeGreaterThan(2);
});
