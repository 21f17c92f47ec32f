import {
  ClusterScan,
  type KeyPage,
  type ScanMessage,
  scanMessages,
} from '../../../src/hash-table/requests/cluster-scan';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import type { ScannedKey } from '../../../src/hash-table/store/store';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';

type Faults = Readonly<Record<number, 'silent' | 'disconnected' | 'rebuilding'>>;

const ringOfNodes = (nodes: number[]) => ringOf(createTokenSpace(COURSE_RING), nodes);

/** Scans through node 1, and counts the requests that had to time out. */
function scanOf(
  stored: readonly (readonly ScannedKey[])[],
  faults: Faults = {},
  ring = new RingVersion(1, ringOfNodes(stored.map((_, i) => i + 1))),
) {
  const hosts = stored.map((_, i) => new FakeHost(i + 1));
  const nodes = stored.map(
    (keys, i) =>
      new ClusterScan(
        hosts[i]!,
        { replicas: 3, readQuorum: 2 },
        {
          ringVersion: () => ring,
          servesRing: () => true,
          syncRingWith: () => undefined,
          peers: {
            isConnected: (peer) => faults[peer] !== 'disconnected',
          },
          status: () => ({
            keys: keys.length,
            isRecovered: true,
            isRebuilding: faults[i + 1] === 'rebuilding',
          }),
          keysFrom: (from, count) => {
            const rest = keys.filter(({ point }) => point >= from);
            return { keys: rest.slice(0, count), next: rest[count]?.point ?? 0 };
          },
        },
      ),
  );
  const result = { keys: [] as string[] | undefined, size: 0 as number | undefined, timeouts: 0 };
  const first = nodes[0]!;
  const onPage = (page: KeyPage | undefined) => {
    result.keys = page && [...result.keys!, ...page.keys];
    if (page !== undefined && page.next !== 0) first.page(page.next, 7, onPage);
  };
  first.page(0, 7, onPage);
  first.size((size) => (result.size = size));
  while (hosts[0]!.timers.length > 0) {
    const sent = hosts.flatMap((host) => host.take());
    for (const { from, to, message } of sent) {
      if (faults[to] === 'silent' || faults[to] === 'disconnected') continue;
      nodes[to - 1]!.onMessage(
        from,
        scanMessages.decode(scanMessages.encode(message)) as ScanMessage,
      );
    }
    if (sent.length > 0) continue;
    const { kind, data } = hosts[0]!.timers[0]!;
    result.timeouts++;
    fireTimer(kind, data);
  }
  return result;
}

/** Builds a ring with one node for each letter, which is its zone, and places keys on it. */
function zoned(layout: string, count: number) {
  const zones = layout.split('').map((zone, i) => ({ node: i + 1, zone }));
  const nodes = zones.map(({ node }) => node);
  const ring = ringOf(createTokenSpace(COURSE_RING, zones), nodes);
  const stored = nodes.map((): ScannedKey[] => []);
  const version = { timestamp: 1, storageId: 1, counter: 1 };
  const replicas = Array.from({ length: count }, (_, point) => {
    const list = ring.preferenceListAt(point % ring.space.size, 3).map(({ address }) => address);
    for (const node of list)
      stored[node - 1]!.push({ key: `${point}`, point, version, holds: 'value' });
    return list;
  });
  const scanWithout = (down: readonly number[]) =>
    scanOf(
      stored,
      Object.fromEntries(down.map((node) => [node, 'disconnected'])),
      new RingVersion(1, ring),
    );
  return { nodes, replicas, scanWithout };
}

/** Places each key on three nodes. */
function placed(keys: number, nodes: number): ScannedKey[][] {
  const stored: ScannedKey[][] = Array.from({ length: nodes }, () => []);
  for (let i = 0; i < keys; i++) {
    const version = { timestamp: 1, storageId: 1, counter: i };
    const key: ScannedKey = { key: `key ${i}`, point: 1000 * i, version, holds: 'value' };
    for (let copy = 0; copy < 3; copy++) stored[(i + copy) % nodes]!.push(key);
  }
  return stored;
}

test('lists each key once', () => {
  const { keys, size } = scanOf(placed(100, 5));
  expect([keys!.length, new Set(keys).size, size]).toEqual([100, 100, 100]);
});

test('omits a key whose delete one replica missed', () => {
  const stored = placed(3, 3);
  const version = { timestamp: 2, storageId: 1, counter: 9 };
  for (const keys of stored.slice(1)) keys[0] = { ...keys[0]!, version, holds: 'nothing' };
  expect(scanOf(stored).keys).toEqual(['key 1', 'key 2']);
});

test.each(['disconnected', 'rebuilding'] as const)('does not wait for a %s owner', (fault) => {
  expect(scanOf(placed(50, 4), { 3: fault })).toMatchObject({ keys: { length: 50 }, timeouts: 0 });
});

test.each(['silent', 'disconnected', 'rebuilding'] as const)(
  'tolerates one %s owner, but not two',
  (fault) => {
    expect(scanOf(placed(10, 4), { 3: fault }).keys).toHaveLength(10);
    expect(scanOf(placed(10, 4), { 2: fault, 3: fault })).toMatchObject({
      keys: undefined,
      size: undefined,
    });
  },
);

test('needs a quorum of both rings during a ring change', () => {
  const ring = new RingVersion(2, ringOfNodes([1, 2, 3]), ringOfNodes([2, 3, 4]));
  expect(scanOf(placed(10, 4), { 4: 'silent' }, ring).keys).toHaveLength(10);
  expect(scanOf(placed(10, 4), { 3: 'silent', 4: 'silent' }, ring).keys).toBeUndefined();
});

test.each(['aabbcc', 'abbbc', 'aabb', 'abcdef'])(
  'in the zones %s, a scan and a count succeed exactly if every key has a quorum',
  (layout) => {
    // One key for each position of the ring.
    const { nodes, replicas, scanWithout } = zoned(layout, 512);
    for (let subset = 0; subset < 1 << nodes.length; subset += 2) {
      const down = nodes.filter((_, i) => (subset >> i) % 2 === 1);
      const hasQuorums = replicas.every(
        (list) => list.filter((node) => !down.includes(node)).length >= 2,
      );
      const { keys, size } = scanWithout(down);
      const expected = hasQuorums ? 512 : undefined;
      expect([down, keys?.length, size]).toEqual([down, expected, expected]);
    }
  },
);

test.each([
  ['a few keys that are spread unevenly', 40],
  ['more keys than fit in a page', 1_536],
])('counts %s without any one owner', (_, count) => {
  const { scanWithout } = zoned('abbcd', count);
  expect([2, 3, 4, 5].map((node) => scanWithout([node]).size)).toEqual(Array(4).fill(count));
});
