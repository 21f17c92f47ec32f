import { ReplicaPlacement } from '../../../src/analysis/state/replica-placement';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { range } from '../../support/course-logs';

const SPACE = createTokenSpace({ hash: 'murmur3', tokens: 10, ties: 'address' });
const KEYS = range(1, 50).map((i) => `k${i}`);

function rightOn(nodes: readonly number[]): (readonly number[])[] {
  const ring = ringOf(SPACE, nodes);
  return KEYS.map((key) => ring.preferenceList(key, 3).map(({ address }) => address));
}

const all = (right: ReplicaPlacement) => KEYS.map((key) => right.replicasOf(key));

test('on a view-based ring, replicas depend only on the current live nodes', () => {
  const right = new ReplicaPlacement(3, { space: SPACE, owners: undefined });
  expect(right.replicasOf('k1')).toEqual([]);
  for (const up of [[1], [1, 2, 3, 4], [1, 4, 5], [5, 4, 3, 2, 1], [2]]) {
    right.onLiveNodesChanged(up);
    expect(all(right)).toEqual(rightOn(up));
  }
});

test('on an operator-managed ring, replicas follow the newest ring version regardless of liveness', () => {
  const right = new ReplicaPlacement(3, { space: SPACE, owners: [1, 2, 3, 4] });
  const change = {
    kind: 'ringChanged',
    checksum: 1,
    coordinator: 1,
    boot: 1,
    moving: [],
    places: [],
    replacing: [],
  } as const;
  right.onLiveNodesChanged([1, 2]);
  expect(all(right)).toEqual(rightOn([1, 2, 3, 4]));
  // A pending node is not yet a replica.
  right.onRingChanged({ ...change, epoch: 2, added: [], taken: [], moving: [5] });
  expect(all(right)).toEqual(rightOn([1, 2, 3, 4]));
  right.onRingChanged({ ...change, epoch: 3, added: [5], taken: [] });
  expect(all(right)).toEqual(rightOn([1, 2, 3, 4, 5]));
  right.onRingChanged({ ...change, epoch: 5, added: [5], taken: [2] });
  // An older ring version from a lagging node is ignored.
  right.onRingChanged({ ...change, epoch: 3, added: [5], taken: [] });
  expect(all(right)).toEqual(rightOn([1, 3, 4, 5]));
});
