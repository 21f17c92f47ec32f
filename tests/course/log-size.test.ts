import { createApplication } from '../../src/application/create-application';
import type { FaultStep } from '../../src/scenario/model/fault-plan';
import { DbgLog, dbgLogLine } from '../../src/course/dbg-log';
import { estimatedLogBytes } from '../../src/course/log-size';
import { cluster, type ClusterOptions } from '../../src/scenario/builder/cluster';

const swim = { protocol: 'swim' } as const;
const later = Array.from({ length: 20 }, (_, i) => 81 + i);
const starts: FaultStep[] = [{ id: 's', at: 500, start: { nodes: later } }];
const clients = {
  count: 5,
  loop: 'open',
  intervalTicks: 10,
  timeoutTicks: 50,
  retries: 1,
  keys: { count: 100, distribution: 'uniform' },
  backoffTicks: 5,
  mix: { read: 0.5, update: 0.5, delete: 0 },
  firstTick: 500,
  lastTick: 2900,
} as const;

test.each<[string, ClusterOptions]>([
  ['nodes that join', { nodes: 100, membership: swim }],
  [
    'nodes that start late',
    { nodes: 100, membership: swim, start: 'converged', later, faults: starts },
  ],
  ['clients', { nodes: 5, store: true, workload: { announcements: [], operations: [], clients } }],
])('the size estimate is close for a run with %s', (_, options) => {
  const scenario = cluster({ durationTicks: 3000, ...options });
  let bytes = 0;
  const log = new DbgLog(scenario, (entry) => (bytes += dbgLogLine(entry).length));
  createApplication(scenario, '1', [log]).advance();
  const ratio = estimatedLogBytes(scenario) / bytes;
  expect(ratio).toBeGreaterThan(0.7);
  expect(ratio).toBeLessThan(1.5);
});
