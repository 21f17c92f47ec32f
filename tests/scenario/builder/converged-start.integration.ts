/** Clusters that start converged. */

import { RunChecks } from '../../../src/analysis/checks/run-checks';
import type { OperationStep } from '../../../src/scenario/sections/workload';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import { runToEnd } from '../../../src/run/run-to-end';
import { runAsWritten as runInLibrary } from '../../../src/api/simulation/create-simulation';
import { DetectionTracker } from '../../../src/analysis/measures/detection';

const options: ClusterOptions = {
  nodes: 6,
  start: 'converged',
  later: [6],
  durationTicks: 60_000,
  tickMicros: 1000,
  membership: { protocol: 'swim' },
  faults: [
    { id: 'c', at: 2000, crash: { nodes: [2] } },
    { id: 'j', at: 1000, start: { nodes: [6] } },
  ],
};

test('initial nodes know each other at tick 0 and send no join requests', () => {
  const { events, verdicts } = runInLibrary(cluster(options), { events: 'messages' });
  const known = [...events.where({ kind: 'knewAll' })];
  expect(known.map(({ time, node }) => [time, node])).toEqual(
    ['n5', 'n4', 'n3', 'n2', 'n1'].map((node) => [0, node]),
  );
  expect(known.map(({ members }) => members)).toEqual([5, 5, 5, 5, 5]);
  expect(
    [...events.where({ kind: 'joined' })].every(
      ({ member, node }) => member === 'n6' || node === 'n6',
    ),
  ).toBe(true);
  expect([...events.where({ kind: 'sent' })].filter(({ time }) => time === 0)).toEqual([]);
  expect(verdicts.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
});

test.each(['auto', 'operator'] as const)(
  'initial nodes also know the ring with the %s policy',
  (ring) => {
    const operations = ['create', 'read'].map((operation, i) => {
      return { id: operation, at: 100 * (1 + i), operation, key: 'k', value: 'v' } as OperationStep;
    });
    const workload = { announcements: [], operations };
    const run = runInLibrary(cluster({ ...options, store: true, ring, workload }));
    expect(run.operations.map(({ outcome }) => outcome)).toEqual(['ok', 'ok']);
    // One node crashed and one joined. All nodes agree on the key's owners, and it is fully
    // replicated.
    expect(run.verdicts.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass', 'pass']);
  },
);

test.each<[Partial<ClusterOptions>, string]>([
  [
    { membership: { protocol: 'heartbeat' } },
    'start: heartbeat cannot start converged: use swim or lifeguard',
  ],
  [
    { starts: { nodes: 6, ticks: 9 } },
    'starts: cannot be staggered with `start: converged`, which starts all nodes at once',
  ],
  [{ nodes: 1_000_001 }, 'nodes: cannot be 1000001: expected an integer from 1 to 1000000'],
  [
    { nodes: 2001, expect: [{ check: 'viewsAgree' }] },
    "expect: viewsAgree tracks every node's view and supports at most 2000 nodes; use detectionTime, disseminationTime, falseSuspicions or messageLoad instead",
  ],
])('%j is rejected', (given, why) => {
  expect(() => cluster({ ...options, ...given })).toThrow(why);
});

test('a large cluster skips view tracking but still measures failure detection', () => {
  const scenario = cluster({
    ...options,
    nodes: 2001,
    later: [],
    faults: options.faults!.slice(0, 1),
    durationTicks: 45_000,
  });
  const checks = new RunChecks(scenario);
  const detection = new DetectionTracker();
  const run = runToEnd(scenario, '1', [...checks.sinks, detection]);
  expect(checks.finish(run).verdicts).toEqual([]);
  const [failure] = detection.failures();
  expect(failure!.removed.missing).toBe(0);
});
