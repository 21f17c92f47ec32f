/** A scan of a simulated cluster must list every acknowledged key, or fail. */

import type { Address } from '../../../src/host/base/address';
import type { KeyPage } from '../../../src/hash-table/requests/cluster-scan';
import { ProductionCluster } from '../../support/production-cluster';
import { unmet } from '../../support/shipped-runs';
import { putCommand } from '../../../src/hash-table/requests/command';

const KEYS = Array.from({ length: 80 }, (_, i) => `key ${i}`).sort();
const only = (...nodes: Address[]) => ({ nodes });

function write(sim: ProductionCluster, node: Address, expiresAt?: number): void {
  const outcomes = sim.await<string[]>((done) => {
    const seen: string[] = [];
    for (const key of KEYS) {
      sim.submit(node, putCommand(key, 'v', expiresAt), (result) => {
        if (seen.push(result.outcome) === KEYS.length) done(seen);
      });
    }
  });
  expect(new Set(outcomes)).toEqual(new Set(['ok']));
}

/** Returns the sorted keys, or undefined if a page failed. */
function scan(sim: ProductionCluster, node: Address): string[] | undefined {
  const keys: string[] = [];
  let cursor = 0;
  do {
    const page = sim.await<KeyPage | undefined>((done) => {
      sim.active(node)!.scan.page(cursor, 30, done);
    });
    if (page === undefined) return undefined;
    keys.push(...page.keys);
    cursor = page.next;
  } while (cursor !== 0);
  return keys.sort();
}

function untilServing(sim: ProductionCluster, node: Address): void {
  while (sim.active(node)?.status().store!.isRecovered !== true) sim.wait(0.001);
}

const ownersOf = (sim: ProductionCluster, node: Address) => sim.active(node)!.status().ring!.owners;

test('lists the keys that one replica missed while another is down, and fails with two down', () => {
  const sim = new ProductionCluster({ nodes: 4 }).wait(3);
  sim.inject({ link: { cut: true }, to: only(1), messages: ['replicaRequest', 'copy'] });
  write(sim, 2);
  sim.inject({ crash: only(3) });
  expect(sim.active(1)!.status().store!.keys).toBe(0);
  expect(scan(sim, 1)).toEqual(KEYS);
  expect(scan(sim.inject({ crash: only(4) }), 1)).toBeUndefined();
});

test('lists every key through every node while nodes join and leave', () => {
  const sim = new ProductionCluster({ nodes: 5, later: ['n4', 'n5'] }).wait(3);
  write(sim, 1);
  sim.inject(
    { link: { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 40 } } },
    { start: only(4, 5) },
  );
  let duringChange = 0;
  const scanUntil = (owners: number) => {
    for (let i = 0; ownersOf(sim, 2).length !== owners; i++) {
      if (sim.active(2)!.status().ring!.movement !== undefined) duringChange++;
      expect(scan(sim, 1 + (i % 3))).toEqual(KEYS);
    }
  };
  scanUntil(5);
  sim.inject({ removeOwner: 1 }, { removeOwner: 3 });
  scanUntil(3);
  expect(duringChange).toBeGreaterThan(3);
  expect(scan(sim, 1)).toEqual(KEYS);
});

test('fails through a node with an outdated ring, until that node learns the new ring', () => {
  const sim = new ProductionCluster({ nodes: 6, later: ['n4', 'n5', 'n6'] }).wait(3);
  sim.inject({ crash: only(1) }, { start: only(4, 5, 6) }).wait(20);
  expect(ownersOf(sim, 2)).toHaveLength(6);
  write(sim, 2);
  sim.inject({ link: { cut: true }, to: only(1), messages: ['ringState'], for: 4000 });
  untilServing(sim.inject({ start: only(1) }).wait(1), 1);
  expect(ownersOf(sim, 1)).toHaveLength(3);
  expect(scan(sim, 1)).toBeUndefined();
  expect(scan(sim.wait(2), 1)).toEqual(KEYS);
});

test('lists every key through a node that is rebuilding and knows only the initial ring', () => {
  const sim = new ProductionCluster({ nodes: 4, later: ['n2', 'n3', 'n4'] });
  sim.inject({ start: only(2, 3, 4) }).wait(12);
  write(sim, 1);
  sim.inject({ link: { cut: true }, to: only(2), messages: ['ringState'], for: 1500 });
  untilServing(sim.inject({ crash: only(2), wipe: true, restartAfter: 1 }).wait(1), 2);
  expect(ownersOf(sim, 2)).toEqual(['n1']);
  expect(scan(sim, 2)).toEqual(KEYS);
  expect(sim.active(2)!.status().store!.isRebuilding).toBe(true);
  expect(scan(sim, 3)).toEqual(KEYS);
  expect(scan(sim.inject({ crash: only(4) }), 3)).toBeUndefined();
});

test('lists keys with a TTL although the unchecked clock of a replica is past their expiry', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(3);
  write(sim, 1, sim.active(1)!.host.wallNow() + 600_000);
  sim.inject(
    { link: { cut: true }, from: only(1), messages: ['clockProbe'] },
    { link: { cut: true }, to: only(1), messages: ['clockProbe'] },
    { clock: only(1), stepTicks: 3_600_000 },
    { crash: only(1), restartAfter: 1 },
  );
  expect(scan(sim.wait(2), 1)).toEqual(KEYS);
});

test('a scan of the client library does not spend its time on the nodes of one silent zone', () => {
  const text = `duration: 14s
cluster: { nodes: 11, preset: production, zones: { a: [n1, n2, n3, n4, n5], b: [n6, n7, n8], c: [n9, n10, n11] } }
workload: { clients: 1, libraryClients: 1, from: 1s, to: 2s, thinkTime: 200ms, keys: 5, mix: { put: 100% } }
faults: [{ at: 3s, pause: { zone: a } }, { at: 3s, burst: { clients: [c1], scan: true } }]
expect: [healthyQuorumServes]`;
  expect(unmet(text, '1')).toEqual([]);
});
