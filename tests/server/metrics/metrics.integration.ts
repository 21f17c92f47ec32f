import { Redis } from 'ioredis';
import { InstrumentedStore } from '../../../src/server/metrics/instrumented-store';
import { Metrics } from '../../../src/server/metrics/metrics';
import { InMemoryStore } from '../../support/in-memory-store';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { readCommand } from '../../../src/hash-table/requests/command';

let nodes: RealNodes;

beforeEach(() => {
  nodes = new RealNodes();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await nodes.end();
});

/** Writes one key, and returns the node's INFO. */
async function writeKey(): Promise<string> {
  const client = new Redis(nodes.ports[0]!, LOOPBACK);
  await client.set('k', 'v');
  const info = await client.info();
  client.disconnect();
  return info;
}

test('metrics keep their names, types, labels and buckets over repeated scrapes', async () => {
  const metrics = new Metrics();
  const node = await nodes.start(1, { createMetrics: () => metrics, version: '1.2.3' });
  await writeKey();
  metrics.observeLatency('read', 0.03);
  await node.metrics();
  const text = (await node.metrics())!;
  const namesOf = (type: string) => text.match(new RegExp(`(?<=^# TYPE )\\w+(?= ${type}$)`, 'gm'));
  expect(namesOf('gauge')).toEqual([
    ...['ringsim_info', 'ringsim_members', 'ringsim_owners', 'ringsim_ring_epoch', 'ringsim_moves'],
    ...['ringsim_keys', 'ringsim_rebuilding', 'ringsim_memory_used_bytes'],
    ...['ringsim_tombstones', 'ringsim_memory_tombstone_bytes'],
    ...['ringsim_tombstone_retention_seconds', 'ringsim_purge_blocking_nodes'],
    ...['ringsim_memory_max_bytes', 'ringsim_clock_trusted', 'ringsim_clock_offset_seconds'],
    ...['ringsim_disk_wait_seconds', 'ringsim_disk_full'],
    ...['ringsim_blocked_keys', 'ringsim_ring_change_stalled'],
    'ringsim_foreign_nodes',
    'ringsim_tracking_sessions',
    'ringsim_tracking_bytes',
    'ringsim_recording',
    ...['ringsim_connections', 'process_resident_memory_bytes', 'process_start_time_seconds'],
  ]);
  expect(namesOf('counter')).toEqual([
    ...[
      'ringsim_hints_dropped_total',
      'ringsim_tracking_invalidations_total',
      'ringsim_tracking_overflows_total',
      'ringsim_operations_total',
      'ringsim_operations_shed_total',
      'ringsim_events_total',
    ],
    ...['ringsim_received_bytes_total', 'ringsim_sent_bytes_total', 'process_cpu_seconds_total'],
  ]);
  expect(namesOf('histogram')).toEqual(['ringsim_operation_seconds']);
  expect(text.match(/(?<=le=")[^"]+(?=",operation="read")/g)!.join(' ')).toBe(
    '0.001 0.0025 0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf',
  );
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'ringsim_info{node="node1",version="1.2.3"} 1',
      'ringsim_keys 1',
      'ringsim_hints_dropped_total 0',
      'ringsim_operations_total{operation="put",outcome="ok"} 1',
      'ringsim_operations_total{operation="put",outcome="failed"} 0',
      'ringsim_operation_seconds_bucket{le="0.025",operation="read"} 0',
      'ringsim_operation_seconds_bucket{le="0.05",operation="read"} 1',
      'ringsim_operation_seconds_count{operation="put"} 1',
      'ringsim_operation_seconds_count{operation="delete"} 0',
      'ringsim_events_total{event="recovered"} 1',
      'ringsim_connections{of="nodes"} 0',
    ]),
  );
});

test('INFO counts operations when metrics are off', async () => {
  const node = await nodes.start(1);
  expect(await writeKey()).toMatch(/^put_ok:1\r\n/m);
  expect(node.metrics()).toBeUndefined();
});

test('operations are timed only if there is an observer', async () => {
  const read = (store: InstrumentedStore) =>
    new Promise((resolve) => {
      store.submit(readCommand('k'), resolve);
    });
  const now = jest.spyOn(performance, 'now').mockReturnValueOnce(10).mockReturnValue(40);
  await read(new InstrumentedStore(new InMemoryStore(), () => ({})));
  expect(now).not.toHaveBeenCalled();
  const observeLatency = jest.fn();
  await read(new InstrumentedStore(new InMemoryStore(), () => ({}), { observeLatency }));
  expect(observeLatency.mock.calls).toEqual([['read', 0.03]]);
});
