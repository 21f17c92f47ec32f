import { runToEnd } from '../../../../src/run/run-to-end';
import type { EventView } from '../../../../src/host/base/events';
import { PurgedVersions } from '../../../../src/hash-table/replica/purged-versions';
import { scenarioOf } from '../../../support/yaml-files';

/**
 * An increment takes effect, but its response is lost, and its retries are held until the key has
 * been deleted and purged. By the slow clocks of their coordinators, they are too recent for that.
 */
function readAfterLateRetry(keyWrittenMeanwhile: string): string[] {
  const scenario = scenarioOf(`duration: 11s
cluster:
  nodes: 3
  preset: production
  replication: { timeout: 200ms, offerRetry: 50ms, tombstoneGrace: 1s }
workload:
  operations:
    - { at: 6s, operation: increment, key: k, value: '1', coordinator: n1 }
    - { at: 6500ms, operation: delete, key: k, coordinator: n2 }
    - { at: 8500ms, operation: put, key: ${keyWrittenMeanwhile}, value: '10', coordinator: n2 }
    - { at: 10s, operation: read, key: k, coordinator: n1 }
faults:
  - { at: 5900ms, link: { messages: [keyResponse], loss: 100%, for: 500ms } }
  - { at: 6010ms, link: { from: n1, messages: [keyCommand], hold: true, for: 3s } }
  - { at: 8900ms, clock: { nodes: [n1, n2, n3], step: -3s } }`);
  const reads: string[] = [];
  const on = ({ data }: EventView<'completed'>) => {
    if (data.operation === 'read') reads.push(data.outcome === 'ok' ? data.value : data.reason);
  };
  runToEnd(scenario, '1', [{ kinds: ['completed'], on }]);
  return reads;
}

afterEach(() => jest.restoreAllMocks());

test('a late retry does not bring back a purged key', () => {
  expect(readAfterLateRetry('other')).toEqual(['no such key']);
});

test('a late retry is not applied to a value that was written after the purge', () => {
  expect(readAfterLateRetry('k')).toEqual(['10']);
});

test('the purge mark stops the retry if the replicas no longer remember the purge', () => {
  jest.spyOn(PurgedVersions.prototype, 'add').mockReturnValue();
  expect(readAfterLateRetry('other')).toEqual(['no such key']);
});
