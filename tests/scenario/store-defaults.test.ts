import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSavedRun } from '../../src/history/saved-run';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import { isSafe } from '../../src/search/plan/fault-tolerance';
import { verdictsOf } from '../support/anomalies';
import { ROOT } from '../support/cli-program';
import { shrinkFailure } from '../support/shrink-helpers';
import { scenarioOf } from '../support/yaml-files';

function withCluster(cluster: string, more = ''): string {
  return `duration: 3000 ticks
cluster: { nodes: 3, ${cluster} }
workload: { clients: 1, thinkTime: 100 ticks, timeout: 9 ticks, backoff: 1 ticks }\n${more}`;
}

test('the default store is safe, and the course keeps its own settings', () => {
  expect(isSafe(scenarioOf(withCluster('replication: {}')))).toBe(true);
  const course = scenarioOf(withCluster('replication: {}, ring: operator', 'tick: course'));
  expect(course.cluster.store).not.toHaveProperty('clock');
  expect(course.workload).not.toHaveProperty('clients.stamp');
  expect(course).toMatchObject({
    cluster: { ring: { pending: 'none', streamFrom: 'any', epochCheck: false } },
    network: { maxMessageBytes: 3983 },
  });
});

test.each([
  ['replication: {}', 'slot', 'replaced', true],
  ['replication: {}, ring: { pending: none }', 'none', 'any', true],
  ['replication: { rebalance: false }', 'none', 'any', true],
  ['replication: {}, ring: auto', 'none', 'any', false],
  ['replication: {}, ring: { preset: dstore }', 'none', 'any', false],
])('{ %s } gets the safe ring settings that it allows', (text, pending, streamFrom, epochCheck) => {
  const { ring } = scenarioOf(withCluster(text)).cluster;
  expect(ring).toMatchObject({ pending, streamFrom, epochCheck });
});

test.each([
  ['{}', 'pass'],
  ['{ clock: wall }', 'fail'],
])('with replication: %s, a write after a clock step gets the verdict %s', (store, verdict) => {
  const text = `duration: 3s
cluster: { nodes: 3, replication: ${store} }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 1500ms, operation: put, key: k, value: new, coordinator: n2 }
    - { at: 2s, operation: read, key: k, coordinator: n3 }
faults: [{ at: 500ms, clock: { nodes: n1, step: 2s } }]
expect: [acknowledgedWritesSurvive]`;
  expect(verdictsOf(text, '1')).toEqual([`acknowledgedWritesSurvive: ${verdict}`]);
});

test('the requests of clients with the default settings shrink to listed operations', () => {
  const scenario = scenarioOf(`duration: 2s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload: { clients: 2, ratePerClient: 5/s, keys: 1, from: 500ms }
faults: [{ at: 1s, partition: { groups: [[n1], [n2, n3]] } }]
expect: [acknowledgedWritesSurvive]`);
  expect(shrinkFailure(scenario, '1').smallest.workload).not.toHaveProperty('clients');
});

test('a file states the settings that a saved run left unset', () => {
  const path = join(ROOT, 'tests/compatibility/version-0.13/saved-run/run.json');
  const written = scenarioOf(toYaml(readSavedRun(path, readFileSync(path, 'utf8')).scenario));
  expect(written.realistic).toBeUndefined();
  expect(written).toMatchObject({
    cluster: { store: { clock: 'wall' }, ring: { pending: 'none', epochCheck: false } },
    network: { maxMessageBytes: 3983 },
    workload: { clients: { stamp: 'coordinator' } },
  });
});
