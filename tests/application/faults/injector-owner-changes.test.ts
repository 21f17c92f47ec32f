import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { describeEvent } from '../../../src/explain/format/describe-event';
import { toSimulationEvent } from '../../../src/history/event';
import type { RingChangedEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { ClusterOptions } from '../../../src/scenario/builder/cluster';
import { asPlan, faultRun, type FaultRun } from '../../support/fault-runs';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const RING: Partial<ClusterOptions> = {
  nodes: 5,
  later: [5],
  store: true,
  durationTicks: 120,
  ring: { policy: 'operator', hash: 'murmur3', tokens: 20 },
};
const START: FaultStep = { id: 'start', at: 20, start: { nodes: [5] } };

function moveRun(faults: readonly FaultStep[], changes: Partial<ClusterOptions> = {}): FaultRun {
  return faultRun([START, ...faults], { ...RING, ...changes });
}

/**
 * Describes the distinct final rings, such as `5 nodes 3: +5 -2` (epoch 3, n5 added, n2 removed).
 */
function ends(run: FaultRun): string[] {
  const latest = new Map<number, RingChangedEvent>();
  for (const { node, data } of run.of('ringChanged')) latest.set(node, data as RingChangedEvent);
  const texts = [...latest.values()].map(({ epoch, added, taken, moving }) => {
    const parts = [...added.map((node) => `+${node}`), ...taken.map((node) => `-${node}`)];
    return [`${epoch}:`, ...parts, ...moving.map((node) => `?${node}`)].join(' ');
  });
  return [...new Set(texts)].map((text) => `${latest.size} nodes ${text}`);
}

test('the nodes of a list join or leave one after the other', () => {
  const run = moveRun([
    { id: 'join', at: 30, addOwner: 5 },
    { id: 'remove', at: 50, removeOwner: [3, 1] },
    { id: 'add', at: 80, addOwner: [1, 3] },
  ]);
  const owners = run.of('ringChanged').map(({ data }) => {
    const { epoch, added, taken } = data as RingChangedEvent;
    return `${epoch}: +${added.join()} -${taken.join()}`;
  });
  expect([...new Set(owners)].join('; ')).toBe('2: +5 -; 3: +5 -3; 4: +5 -1,3; 5: +5 -3; 6: +5 -');
});

test('all nodes adopt the ring after owners are added and removed', () => {
  const run = moveRun([
    { id: 'add', at: 40, addOwner: 5 },
    { id: 'remove', at: 60, removeOwner: 2 },
  ]);
  expect(ends(run)).toEqual(['5 nodes 3: +5 -2']);
  expect(run.of('moveRefused')).toEqual([]);
});

test('the command goes to the node in `by`, or by default to the lowest live owner', () => {
  const run = moveRun([
    { id: 'down', at: 38, crash: { nodes: [1] }, restartAfter: 10 },
    { id: 'add', at: 40, addOwner: 5 },
    { id: 'remove', at: 60, removeOwner: 2, by: 4 },
  ]);
  const told = run.of('command').map(({ node, time }) => [node, time]);
  expect(told).toEqual([
    [2, 40],
    [4, 60],
  ]);
  const moves = run.resolved.filter(({ id }) => id === 'add' || id === 'remove');
  expect(moves).toEqual([
    { id: 'add', at: 40, addOwner: 5, by: 2, rule: { addOwner: 5 } },
    { id: 'remove', at: 60, removeOwner: 2, by: 4, rule: { removeOwner: 2, by: 4 } },
  ]);
  const again = faultRun(asPlan(run.resolved), RING);
  expect(again.fingerprint).toBe(run.fingerprint);
});

test("a replacement takes over a failed owner's tokens, and the events name both nodes", () => {
  const run = moveRun([
    { id: 'gone', at: 30, crash: { nodes: [3] } },
    { id: 'replace', at: 40, addOwner: 5, replaces: 3 },
  ]);
  expect(ends(run)).toEqual(['4 nodes 2: +5 -3']);
  const [told, changed] = run.of('command', 'ringChanged').map(toSimulationEvent);
  expect(told).toMatchObject({ move: 'replaceOwner', member: 'n5', replaced: 'n3' });
  expect(describeEvent(told!, { faults: run.resolved })).toBe(
    'n1 received a command to replace n3 with n5',
  );
  expect(changed).toMatchObject({ places: [{ node: 'n5', of: 'n3' }], replacing: [] });
  const again = faultRun(asPlan(run.resolved), RING);
  expect(again.fingerprint).toBe(run.fingerprint);
});

test('reports a step that has no live node to send its command to', () => {
  const run = moveRun([
    { id: 'all', at: 30, crash: { nodes: [1, 2, 3, 4] } },
    { id: 'add', at: 40, addOwner: 5 },
    { id: 'gone', at: 41, removeOwner: 2, by: 3 },
  ]);
  expect(run.of('command')).toEqual([]);
  expect(run.application.idleSteps()).toEqual([
    { id: 'add', why: 'no node to act on' },
    { id: 'gone', why: 'no node to act on' },
  ]);
});

test('replica targets use the latest ring', () => {
  const space = createTokenSpace({ hash: 'murmur3', tokens: 20, ties: 'address' });
  const isOn5 = (key: string) => {
    return ringOf(space, [1, 2, 3, 4, 5]).preferenceList(key, 3)[0]!.address === 5;
  };
  const of = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6', 'k7', 'k8', 'k9'].find(isOn5)!;
  const plan = (at: number): FaultStep[] => [
    { id: 'add', at: 40, addOwner: 5 },
    { id: 'crash', at, crash: { replicas: 3, of } },
  ];
  const struck = (at: number) => {
    const crash = moveRun(plan(at)).resolved.find(({ id }) => id === 'crash')!;
    return 'crash' in crash && 'nodes' in crash.crash ? crash.crash.nodes : [];
  };
  const before = struck(39);
  const after = struck(60);
  expect(before).not.toContain(5);
  expect(after).toContain(5);
  expect(after.filter((node) => !before.includes(node))).toEqual([5]);
});

test('ring events list the pending and queued owner changes', () => {
  const run = moveRun(
    [
      { id: 'cut', at: 39, partition: [{ nodes: [5] }, { nodes: [1, 2, 3, 4] }] },
      { id: 'add', at: 40, addOwner: 5 },
      { id: 'remove', at: 60, removeOwner: 2 },
    ],
    { ring: { policy: 'operator', hash: 'murmur3', tokens: 20, pending: 'inflate' } },
  );
  expect(ends(run)).toEqual(['4 nodes 3: ?5 ?2']);
  const scenario = clusterInTicks({ nodes: 5, later: [5] });
  const said = run.of('command', 'moveRefused', 'ringChanged').map((view) => {
    return describeEvent(toSimulationEvent(view), { faults: run.resolved, scenario });
  });
  expect(said[0]).toBe('n1 received a command to add n5');
  expect(said).toContain('n3 switched to ring epoch 2 (adding n5)');
  expect(said).toContain('n1 received a command to remove n2');
  expect(said).toContain('n3 switched to ring epoch 3 (adding n5, then removing n2)');
});

test('a static ring records no changes, and `pending` does not affect the run', () => {
  const none = faultRun([START], RING);
  const slot = faultRun([START], {
    ...RING,
    ring: { policy: 'operator', hash: 'murmur3', tokens: 20, pending: 'slot' },
  });
  expect(none.of('ringChanged')).toEqual([]);
  expect(slot.fingerprint).toBe(none.fingerprint);
});
