/** What a node is and does, as Prometheus reads it. */

import type { NodeStatus } from '../../node/node';
import { BOUNDS, type Measures, OPERATIONS } from './measured-store';
import type { Traffic } from '../traffic';

/** Names with values in braces; empty for a metric that has but one value. */
type Labels = Readonly<Record<string, string | number>>;
type Sample = readonly [labels: Labels, value: number, suffix?: string];

export interface Watched {
  readonly id: string;
  readonly version: string;
  readonly status: NodeStatus;
  readonly operations: Readonly<Record<(typeof OPERATIONS)[number], Measures>>;
  /** By kind. */
  readonly events: ReadonlyMap<string, number>;
  /** By who is at the other end. */
  readonly traffic: Readonly<Record<'clients' | 'nodes', Traffic>>;
}

export function metricsText(watched: Watched): string {
  const { id, version, status, operations, events } = watched;
  const { members, ring, store, clock } = status;
  const traffic = Object.entries(watched.traffic);
  const cpu = process.cpuUsage();
  return [
    metric('ringsim_info', 'gauge', 'Always 1.', [[{ node: id, version }, 1]]),
    single('ringsim_members', 'gauge', 'Nodes that this one knows as there.', members.length),
    single('ringsim_owners', 'gauge', 'Nodes that own the ring.', ring?.owners.length),
    single('ringsim_ring_epoch', 'gauge', 'Versions of the ring so far.', ring?.epoch),
    single('ringsim_moves', 'gauge', 'Changes of the ring that are to come.', movesOf(ring)),
    single('ringsim_keys', 'gauge', 'Keys that this node has a value of.', store?.keys),
    single('ringsim_rebuilding', 'gauge', '1 while it lacks what it lost.', rebuilding(store)),
    single(
      'ringsim_memory_used_bytes',
      'gauge',
      'Estimated size of the stored records.',
      store?.memory.usedBytes,
    ),
    single(
      'ringsim_memory_max_bytes',
      'gauge',
      'Size of the records at which writes are rejected.',
      store?.memory.maxBytes,
    ),
    single(
      'ringsim_hints_dropped_total',
      'counter',
      'Hints not stored for lack of memory.',
      store?.droppedHints,
    ),
    single(
      'ringsim_clock_trusted',
      'gauge',
      '0 while the clock guard blocks writes and expiry.',
      Number(clock === undefined || clock.state === 'ok'),
    ),
    single(
      'ringsim_clock_offset_seconds',
      'gauge',
      'Local wall clock minus cluster time.',
      (clock?.offsetTicks ?? 0) / 1000,
    ),
    metric(
      'ringsim_operations_total',
      'counter',
      'Operations of clients, by what became of them.',
      OPERATIONS.flatMap((operation) =>
        Object.entries(operations[operation].outcomes).map(([outcome, count]): Sample => [
          { operation, outcome },
          count,
        ]),
      ),
    ),
    metric(
      'ringsim_operation_seconds',
      'histogram',
      'How long operations of clients took.',
      OPERATIONS.flatMap((operation) => histogram(operation, operations[operation])),
    ),
    metric(
      'ringsim_events_total',
      'counter',
      'What the node recorded, by kind.',
      [...events].map(([event, count]): Sample => [{ event }, count]),
    ),
    metric(
      'ringsim_connections',
      'gauge',
      'Connections that are open.',
      traffic.map(([of, { connections }]): Sample => [{ of }, connections]),
    ),
    metric(
      'ringsim_received_bytes_total',
      'counter',
      'Bytes that came.',
      traffic.map(([of, { received }]): Sample => [{ of }, received]),
    ),
    metric(
      'ringsim_sent_bytes_total',
      'counter',
      'Bytes that were sent.',
      traffic.map(([of, { sent }]): Sample => [{ of }, sent]),
    ),
    single('process_cpu_seconds_total', 'counter', 'CPU time.', (cpu.user + cpu.system) / 1e6),
    single('process_resident_memory_bytes', 'gauge', 'Memory.', process.memoryUsage.rss()),
    single(
      'process_start_time_seconds',
      'gauge',
      'When it began, since 1970.',
      (Date.now() - process.uptime() * 1000) / 1000,
    ),
  ].join('');
}

function movesOf(ring: NodeStatus['ring']): number {
  return (ring?.movement === undefined ? 0 : 1) + (ring?.next.length ?? 0);
}

function rebuilding(store: NodeStatus['store']): number {
  return store?.isRebuilding === true ? 1 : 0;
}

/** Each bound counts all that took no longer. */
function histogram(operation: string, { counts, seconds }: Measures): readonly Sample[] {
  let sum = 0;
  const buckets = counts.map((count, i): Sample => {
    sum += count;
    return [{ operation, le: BOUNDS[i] ?? '+Inf' }, sum, '_bucket'];
  });
  return [...buckets, [{ operation }, seconds, '_sum'], [{ operation }, sum, '_count']];
}

type Type = 'gauge' | 'counter' | 'histogram';

function single(name: string, type: Type, help: string, value = 0): string {
  return metric(name, type, help, [[{}, value]]);
}

function metric(name: string, type: Type, help: string, samples: readonly Sample[]): string {
  const lines = samples.map(([labels, value, suffix = '']) => {
    const pairs = Object.entries(labels).map(([label, of]) => `${label}=${quoted(String(of))}`);
    const inBraces = pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
    return `${name}${suffix}${inBraces} ${value}\n`;
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function quoted(text: string): string {
  return `"${text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`;
}
