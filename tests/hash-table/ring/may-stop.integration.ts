/** Compares what a node says about stopping with what happens to requests once it has stopped. */

import { stopWaitsFor } from '../../../src/hash-table/ring/may-stop';
import { findStopProblem } from '../../../src/node/cluster/health';
import type { Action } from '../../../src/scenario/model/fault-plan';
import { ProductionCluster } from '../../support/production-cluster';

const KEYS = Array.from({ length: 30 }, (_, i) => `key ${i}`);
const n2 = { nodes: [2] };
const RESTART = { crash: n2, restartAfter: 10 };

function problemOf(sim: ProductionCluster, node: number) {
  return findStopProblem(sim.application.deployment!.server(node).reactor!.main.node.queries);
}

function servesAllKeys(sim: ProductionCluster, coordinator: number): boolean {
  return KEYS.every((key) => sim.request(coordinator, 'put', key, 'new') === 'new');
}

test.each<[string, Action[], number, boolean]>([
  ['is healthy', [], 1, true],
  ['has crashed, but is still a member', [{ crash: n2 }], 3, false],
  ['has been paused', [{ pause: n2 }], 4, false],
  ['has restarted', [RESTART], 5, true],
  ['is replaying its WAL', [{ disk: n2, slowTicks: 1500 }, RESTART], 9, false],
  ['has a full disk', [{ disk: n2, full: true }], 3, false],
])('with an owner that %s, the answer predicts the requests', (_, faults, seconds, mayStop) => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5).inject(...faults);
  sim.request(1, 'put', 'first', 'write');
  const problem = problemOf(sim.wait(seconds), 3);
  expect(problem?.text.split('; ')[1]).toBe(mayStop ? undefined : 'waiting for n2');
  expect(servesAllKeys(sim.inject({ crash: { nodes: [3] } }), 1)).toBe(mayStop);
});

test('only the nodes that share keys with one that is down must wait', () => {
  const sim = new ProductionCluster({ nodes: 7, ring: { tokens: 1 } }).wait(8);
  sim.inject({ crash: { nodes: [7] } }).wait(3);
  const { ring } = sim.active(1)!.ringFacts();
  const partners = Array.from({ length: 2000 }, (_, i) => ring.preferenceList(`key ${i}`, 3))
    .map((owners) => owners.map(({ address }) => address))
    .filter((nodes) => nodes.includes(7))
    .flat();
  const others = [1, 2, 3, 4, 5, 6];
  const waiting = others.filter((node) => problemOf(sim, node) !== undefined);
  expect(waiting).toEqual(others.filter((node) => partners.includes(node)));
  expect(waiting).toHaveLength(4);
});

test('a node waits for an owner that is at its memory limit', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5);
  const facts = sim.active(1)!.ringFacts();
  const conditionsOf = (node: number) => (node === 2 ? (['memoryFull'] as const) : []);
  expect(stopWaitsFor({ ...facts, conditionsOf }, 1)).toEqual([2]);
});

test('with two owners, waiting cannot help', () => {
  const sim = new ProductionCluster({ nodes: 3, later: ['n3'] }).wait(8);
  expect(problemOf(sim, 1)).toMatchObject({ isFinal: true });
});
