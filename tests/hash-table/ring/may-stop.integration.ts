/** Compares what a node says about stopping with what happens to requests once it has stopped. */

import { findStopObstacle } from '../../../src/hash-table/ring/may-stop';
import type { Action } from '../../../src/scenario/model/fault-plan';
import { ProductionCluster } from '../../support/production-cluster';
import { problemOf, runStopTrial } from './support/stop-trial';

const KEYS = Array.from({ length: 30 }, (_, i) => `key ${i}`);
const n2 = { nodes: [2] };
const RESTART = { crash: n2, restartAfter: 10 };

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
  const facts = sim.active(1)!.stopFacts();
  const conditionsOf = (node: number) => (node === 2 ? (['memoryFull'] as const) : []);
  expect(findStopObstacle({ ...facts, conditionsOf })?.awaited).toEqual([2]);
});

test.each([
  [[2], [3]],
  [[3], [2]],
])('a node waits while %j cannot send to %j, and then agrees', (from, to) => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5);
  const heal = sim.inject({
    partition: [{ nodes: from }, { nodes: to }],
    oneWay: true,
  }).lastFaultId;
  expect(problemOf(sim.wait(5), 1)?.text).toMatch(/n2 and n3 cannot reach .*; waiting for n2 n3$/);
  expect(problemOf(sim.inject({ heal }).wait(2), 1)).toBeUndefined();
});

test('if one end of a cut does not report it, the other end decides', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5);
  sim.inject({ partition: [n2, { nodes: [3] }] }).wait(5);
  const facts = sim.active(1)!.stopFacts();
  const withOld = (...old: number[]) =>
    findStopObstacle({
      ...facts,
      unreachedBy: (peer) => (old.includes(peer) ? [] : facts.unreachedBy(peer)),
    });
  expect(withOld(2)?.awaited).toEqual([2, 3]);
  // Otherwise, the first upgraded node could never stop.
  expect(withOld(2, 3)).toBeUndefined();
});

test('a node that no quorum counts on need not wait for keys that have none', () => {
  const sim = new ProductionCluster({ nodes: 7, ring: { tokens: 1 } }).wait(8);
  const [first, second] = sim.active(1)!.node.replicasOf('key', 3) as [number, number];
  const { ring } = sim.active(1)!.ringFacts();
  const partners = Array.from({ length: 2000 }, (_, i) => ring.preferenceList(`key ${i}`, 3))
    .map((owners) => owners.map(({ address }) => address))
    .filter((nodes) => nodes.includes(first) || nodes.includes(second))
    .flat();
  const stranger = [1, 2, 3, 4, 5, 6, 7].find((node) => !partners.includes(node))!;
  sim.inject({ crash: { nodes: [first, second] } }).wait(5);
  expect(problemOf(sim, stranger)).toBeUndefined();
});

test('a node waits if the other owners would lose their majority', () => {
  const zones = { a: ['n1', 'n2'], b: ['n3'], c: ['n4'] } as const;
  const sim = new ProductionCluster({ nodes: 4, zones }).wait(8);
  expect(problemOf(sim.inject({ crash: n2 }).wait(5), 1)?.text).toMatch(/majority.*for n2$/);
});

test('a generated case has the future that its answers predict', () => {
  // Seven owners, two of which cannot send to a third.
  expect(runStopTrial('60')).toEqual({ answers: ['yes', 'wait'], violations: [] });
});

test('with two owners, waiting cannot help', () => {
  const sim = new ProductionCluster({ nodes: 3, later: ['n3'] }).wait(8);
  expect(problemOf(sim, 1)).toMatchObject({ isFinal: true });
  expect(problemOf(sim.inject({ stop: n2 }).wait(5), 1)).toMatchObject({ isFinal: true });
});
