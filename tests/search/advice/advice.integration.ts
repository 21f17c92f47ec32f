import { remediesFor } from '../../../src/search/advice/remedies';
import { ANOMALIES } from '../../support/anomalies';
import { sweep } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';
import { adviceFor, changesIn, failedCheck, withChanges } from './support/advice';

const UNSEEN = [7001, 7002, 7003];
/** The cure of S25 changes the operations. */
const NAMES = ANOMALIES.map(({ name }) => name).filter((name) => !name.startsWith('S25'));
const isPinned = (name: string) => /^S(04|10|13|14|21)/.test(name);

test.each(
  sweep(
    NAMES.filter(isPinned),
    NAMES.filter((name) => !isPinned(name)),
  ),
)('the advice for %s holds on other seeds', (name) => {
  const { fault } = ANOMALIES.find((each) => each.name === name)!;
  const changes = changesIn(adviceFor(fault));
  expect(changes).not.toEqual([]);
  for (const seed of UNSEEN)
    expect(failedCheck(withChanges(fault, changes), 'none', seed)).toBeUndefined();
});

const stale = (fault: string, checks = 'acknowledgedWritesSurvive') => `duration: 8s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { id: put, at: 4s, operation: put, key: k, value: v, coordinator: n1 }
    - { id: read, at: 6s, operation: read, key: k, coordinator: n3 }
faults: [${fault}]
expect: [${checks}]`;
const SPLIT = '{ at: 3s, partition: { groups: [n3, [n1, n2]], for: 2s } }';

test('advice has both counts and its cost, and omits the settings that no seed needs', () => {
  const skew = '{ at: 1s, clock: { nodes: n2, step: 1ms } }';
  expect(adviceFor(stale(`${SPLIT}, ${skew}`)).replace(/\s+/g, ' ')).toMatch(
    /^To avoid this failure, set `cluster.replication.r: 2` and `cluster.replication.w: 2`\. Your scenario failed with 4 of \d+ seeds, and after this change with none of 20\. The cost: operations need a majority of the replicas\.$/,
  );
});

test('there is no advice if the safer settings fail too', () => {
  const wipe = '{ at: 4500ms, crash: { nodes: [n1, n2, n3], wipe: true, restartAfter: 1ms } }';
  expect(adviceFor(stale(wipe))).toBe('');
});

test('there is no advice that breaks another listed check', () => {
  const alone = '{ at: 3s, partition: { groups: [n1, [n2, n3]], for: 2s } }';
  const checks = 'acknowledgedWritesSurvive, outcome: { operation: put, is: ok }';
  expect(adviceFor(stale(alone, checks))).toBe('');
});

test('a run in which the check has nothing to examine is no evidence', () => {
  // With majority quorums, the write fails, and so does the only read.
  const apart = '{ at: 3s, partition: { groups: [n1, n2, n3] } }';
  expect(adviceFor(stale(apart))).toBe('');
});

test('a timeout becomes longer, but not so long that it cannot expire', () => {
  const hasty = (cut: string) => `duration: 30s
cluster: { nodes: 3, membership: { protocol: heartbeat, fail: 2s, remove: 3s } }
faults: [{ at: 2s, partition: { groups: [n1, [n2, n3]], for: ${cut} } }]
expect: [noFalseRemovals]`;
  expect(changesIn(adviceFor(hasty('6s')))).toEqual([
    'cluster.membership.fail: 8s',
    'cluster.membership.remove: 12s',
  ]);
  expect(adviceFor(hasty('27s'))).toBe('');
});

test('timeouts become as short as a limit on detection requires', () => {
  const slow = `duration: 6s
cluster: { nodes: 2, membership: heartbeat }
faults: [{ at: 2s, crash: n2 }]
expect: [{ detectionTime: { all: 2s } }]`;
  expect(changesIn(adviceFor(slow))).toContain('cluster.membership.remove: 1250ms');
});

test('a second copy of each write is essential if disks are lost, however rare the failure', () => {
  const scenario = scenarioOf('duration: 8s\ncluster: { nodes: 4, replication: { r: 3, w: 1 } }');
  const essential = (kind: 'disk-loss' | 'loss') =>
    remediesFor(scenario, [kind], 'acknowledgedWritesSurvive').filter((each) => each.isEssential);
  expect(essential('disk-loss')).toMatchObject([{ settings: { 'cluster.replication.w': 2 } }]);
  expect(essential('loss')).toEqual([]);
});

test('a write quorum becomes lower, and the quorums still intersect', () => {
  const all = stale('{ at: 3s, crash: n2 }', 'availability: { atLeast: 100% }');
  expect(changesIn(adviceFor(all.replace('w: 1', 'w: 3')))).toEqual([
    'cluster.replication.r: 2',
    'cluster.replication.w: 2',
  ]);
});

test('under generated faults, advice keeps the settings that only rare seeds need', () => {
  const text = `duration: 6s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload: { clients: 2, keys: 1, from: 2s, thinkTime: 200ms, stamp: coordinator }
expect: [linearizable]`;
  const seed = [1, 2, 3, 4, 5, 6].find((each) => failedCheck(text, ['partition'], each));
  expect(changesIn(adviceFor(text, ['partition'], seed))).toEqual([
    'cluster.replication.r: 2',
    'cluster.replication.w: 2',
    'cluster.replication.readRepair: blocking',
    'workload.stamp: client',
  ]);
});
