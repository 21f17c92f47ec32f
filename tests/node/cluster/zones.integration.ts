import { ClientRing } from '../../../src/node/client/client-ring';
import type { ClientRingMessage } from '../../../src/hash-table/messages/client-messages';
import { ProductionCluster } from '../../support/production-cluster';

const KEYS = Array.from({ length: 12 }, (_, i) => `k${i}`);

function zonesOn(cluster: ProductionCluster, node: number): string {
  const { owners } = cluster.active(node)!.node.ringVersion();
  return owners.map(({ address, zone = '-' }) => `${address}${zone}`).join(' ');
}

function write(cluster: ProductionCluster, node: number): void {
  for (const key of KEYS) cluster.request(node, 'put', key, key);
}

function read(cluster: ProductionCluster, node: number): string[] {
  return KEYS.map((key) => cluster.request(node, 'read', key));
}

test('a running cluster gets zones by replacing its owners, and then survives the loss of one', () => {
  const later = ['n5', 'n6', 'n7', 'n8'] as const;
  const cluster = new ProductionCluster({
    nodes: 8,
    later,
    zones: { a: ['n5', 'n6'], b: ['n7'], c: ['n8'] },
    // A node that a step adds starts as a spare.
    faults: later.map((node, i) => ({
      at: `${10 + 3 * i}s` as const,
      addOwner: { node, replaces: `n${i + 1}` as const },
    })),
  }).wait(3);
  write(cluster, 1);
  cluster.inject({ start: { nodes: [5, 6, 7, 8] } }).wait(25);
  expect(zonesOn(cluster, 7)).toBe('5a 6a 7b 8c');
  // The zones come from the stored ring, because the initial one had none.
  cluster.inject({ crash: { nodes: [7, 8] }, restartAfter: 10 }).wait(5);
  cluster.inject({ crash: { nodes: [1, 2, 3, 4, 5, 6] } }).wait(8);
  expect(zonesOn(cluster, 8)).toBe('5a 6a 7b 8c');
  expect(read(cluster, 8)).toEqual(KEYS);
});

test('an owner changes its zone only by leaving and returning with an empty directory', () => {
  let zone = 'a';
  const discovery = { flags: (node: number) => (node === 1 ? { zone } : {}), lookup: () => [] };
  const cluster = new ProductionCluster({ nodes: 4, zones: 3 }, '1', discovery).wait(3);
  const halts = () => cluster.log.filter(({ step }) => step === 'halted').map(({ text }) => text);
  const refusal = expect.stringContaining(
    'n1 joined the cluster with --zone a, so it cannot start with --zone c',
  ) as string;
  write(cluster, 2);
  zone = 'c';
  cluster.inject({ crash: { nodes: [1] }, restartAfter: 10 }).wait(5);
  cluster.inject({ start: { nodes: [1] }, wipe: true }).wait(5);
  expect(halts()).toEqual([refusal, refusal]);
  cluster.inject({ removeOwner: 1, by: 2 }).wait(20);
  cluster.inject({ start: { nodes: [1] }, wipe: true }).wait(5);
  cluster.inject({ addOwner: 1, by: 2 }).wait(15);
  expect([1, 2].map((node) => zonesOn(cluster, node))).toEqual(['1c 2a 3b 4c', '1c 2a 3b 4c']);
  expect(read(cluster, 1)).toEqual(KEYS);
});

test('the first node with a zone joins while a member is down, which learns the zone later', () => {
  const cluster = new ProductionCluster({ nodes: 4, later: ['n4'], zones: { a: ['n4'] } }).wait(3);
  cluster.inject({ crash: { nodes: [3] } }, { start: { nodes: [4] } }).wait(5);
  expect(cluster.active(4)).toBeDefined();
  cluster.inject({ start: { nodes: [3] } }).wait(10);
  expect(zonesOn(cluster, 3)).toBe('1- 2- 3- 4a');
});

test('nodes without a zone can found and join a cluster with zones', () => {
  const cluster = new ProductionCluster({
    nodes: 4,
    later: ['n4'],
    zones: { a: ['n2', 'n3'] },
  }).wait(3);
  cluster.inject({ start: { nodes: [4] } }).wait(10);
  expect(zonesOn(cluster, 4)).toBe('1- 2a 3a 4-');
  expect(cluster.reported('halted')).toEqual([]);
});

test('the client library computes the same replicas as the nodes', () => {
  const cluster = new ProductionCluster({ nodes: 6, zones: 3 }).wait(3);
  const { clients, node } = cluster.active(1)!;
  const message = cluster.await((done) => clients.onRequest({ kind: 'clientRingRequest' }, done));
  const ring = new ClientRing(message as ClientRingMessage, undefined);
  expect(KEYS.map((key) => ring.replicasOf(key))).toEqual(
    KEYS.map((key) =>
      node
        .ringVersion()
        .preferenceList(key, 3)
        .map(({ address }) => `n${address}:7000`),
    ),
  );
});
