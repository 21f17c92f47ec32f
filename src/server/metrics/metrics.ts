/** Prometheus metrics. Other modules import only types from here, so prom-client loads on demand. */

import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { CacheStats } from '../../node/client/cache/read-cache';
import type { ReaderStatus } from '../../node/cluster/client-service/reader-table';
import type { NodeStatus } from '../../node/node';
import type { TableStatus } from '../../hash-table/storage/storage';
import type { EngineStatus } from '../host/rocks-table';
import type { CertificateStatus } from '../net/tls';
import type { TrafficCounter } from '../net/traffic-counter';
import { type OperationName, OPERATIONS, type OutcomeCounts } from './instrumented-store';
import type { GrayFailures } from '../../node/cluster/queries';
import type { AdmissionControl } from '../../node/cluster/client-service/admission-control';

/** Upper bounds of the latency histogram buckets, in seconds. */
const LATENCY_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** The values that are read from the node at each scrape. */
export interface MetricsSnapshot {
  readonly id: string;
  readonly version: string;
  readonly status: NodeStatus;
  readonly grayFailures: GrayFailures;
  readonly foreignNodes: number;
  readonly readers: ReaderStatus;
  readonly isRecording: boolean;
  readonly outcomes: OutcomeCounts;
  readonly rejections: AdmissionControl['rejections'];
  readonly traffic: Readonly<Record<'clients' | 'nodes', TrafficCounter>>;
  readonly tlsFiles?: CertificateStatus | undefined;
}

/** The values that are read from a proxy at each scrape. */
export interface ProxySnapshot {
  readonly outcomes: OutcomeCounts;
  readonly rejections: AdmissionControl['rejections'];
  readonly cache: CacheStats | undefined;
  readonly tlsFiles?: CertificateStatus | undefined;
}

export function renderProxyMetrics(snapshot: ProxySnapshot): Promise<string> {
  const { cache } = snapshot;
  const scrape = new Scrape();
  addOperations(scrape, snapshot);
  if (cache !== undefined) addCache(scrape, cache);
  addExpiries(scrape, snapshot.tlsFiles);
  addProcess(scrape);
  return scrape.registry.metrics();
}

export class Metrics {
  private readonly eventCounts = new Map<string, number>();
  private readonly latency = new Histogram({
    name: 'ringsim_operation_seconds',
    help: 'Latency of client operations.',
    labelNames: ['operation'],
    buckets: LATENCY_BUCKETS,
    registers: [],
  });

  constructor() {
    for (const operation of OPERATIONS) this.latency.zero({ operation });
  }

  observeLatency(operation: OperationName, seconds: number): void {
    this.latency.observe({ operation }, seconds);
  }

  /**
   * Counts an event by kind. Uses a plain map, because a labeled Counter would hash its labels for
   * every event.
   */
  countEvent(kind: string): void {
    this.eventCounts.set(kind, (this.eventCounts.get(kind) ?? 0) + 1);
  }

  /** Returns all metrics in the Prometheus text format. */
  render(snapshot: MetricsSnapshot, engine?: EngineStatus): Promise<string> {
    const { id, version, status, foreignNodes, readers, isRecording, traffic } = snapshot;
    const scrape = new Scrape();
    scrape
      .gauge(
        'ringsim_info',
        'Build information. The value is always 1, and the labels contain the node ID and version.',
        'node',
        'version',
      )
      .set({ node: id, version }, 1);
    addStatus(scrape, status);
    addGrayFailures(scrape, snapshot.grayFailures);
    const table = status.store?.table;
    if (table !== undefined && engine !== undefined) addTable(scrape, table, engine);
    scrape
      .gauge(
        'ringsim_foreign_nodes',
        'Number of --join addresses that belong to a different cluster.',
      )
      .set(foreignNodes);
    addReaders(scrape, readers);
    scrape
      .gauge('ringsim_recording', 'Whether the node is recording its inputs (1) or not (0).')
      .set(Number(isRecording));
    addOperations(scrape, snapshot);
    scrape.registry.registerMetric(this.latency);
    const events = scrape.counter(
      'ringsim_events_total',
      'Number of events recorded by this node, by kind.',
      'event',
    );
    for (const [event, count] of this.eventCounts) events.inc({ event }, count);
    addTraffic(scrape, traffic);
    addExpiries(scrape, snapshot.tlsFiles);
    addProcess(scrape);
    return scrape.registry.metrics();
  }
}

/**
 * A fresh metrics registry for one scrape. Its counters start at zero, so `inc(total)` sets a
 * counter to that total.
 */
class Scrape {
  readonly registry = new Registry();

  gauge(name: string, help: string, ...labelNames: string[]): Gauge {
    return new Gauge({ name, help, labelNames, registers: [this.registry] });
  }

  counter(name: string, help: string, ...labelNames: string[]): Counter {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }
}

function addStatus(scrape: Scrape, { members, ring, store, clock }: NodeStatus): void {
  const gauge = (name: string, help: string, value: number | boolean = 0) => {
    scrape.gauge(name, help).set(Number(value));
  };
  const moves = (ring?.movement === undefined ? 0 : 1) + (ring?.next.length ?? 0);
  gauge('ringsim_members', "Number of nodes in this node's membership list.", members.length);
  gauge('ringsim_owners', 'Number of nodes that own token ranges.', ring?.owners.length);
  gauge('ringsim_ring_epoch', 'Current ring version.', ring?.epoch);
  gauge('ringsim_moves', 'Ring changes in progress or queued.', moves);
  gauge('ringsim_keys', 'Live keys stored on this node.', store?.keys);
  gauge(
    'ringsim_rebuilding',
    'Whether the node is rebuilding lost data (1) or not (0).',
    store?.isRebuilding,
  );
  const { usedBytes, maxBytes } = store?.memory ?? {};
  gauge('ringsim_memory_used_bytes', 'Estimated size of the stored records.', usedBytes);
  gauge('ringsim_tombstones', 'Deleted or expired keys that await purging.', store?.tombstones);
  gauge(
    'ringsim_memory_tombstone_bytes',
    'Estimated size of the tombstones among the stored records.',
    store?.tombstoneBytes,
  );
  gauge(
    'ringsim_tombstone_retention_seconds',
    'Age up to which no tombstone has been purged.',
    store?.retentionTicks && store.retentionTicks / 1000,
  );
  gauge(
    'ringsim_purge_blocking_nodes',
    'Replicas that keep tombstones from being purged.',
    store?.purgeBlockedBy?.length,
  );
  gauge(
    'ringsim_memory_max_bytes',
    'Memory limit for stored records; writes are rejected above it.',
    maxBytes,
  );
  scrape
    .counter(
      'ringsim_hints_dropped_total',
      'Number of hints dropped because the memory limit was reached.',
    )
    .inc(store?.droppedHints ?? 0);
  const isTrusted = clock === undefined || clock.state === 'ok';
  gauge(
    'ringsim_clock_trusted',
    'Whether the local clock is in sync with the cluster (1) or not (0). While 0, the node rejects writes and does not expire keys.',
    isTrusted,
  );
  const offset = (clock?.offsetTicks ?? 0) / 1000;
  gauge(
    'ringsim_clock_offset_seconds',
    'Offset of the local wall clock from cluster time; positive if it is ahead.',
    offset,
  );
}

function addGrayFailures(
  scrape: Scrape,
  { diskWaitTicks, isDiskFull, blockedKeys, isRingChangeStalled }: GrayFailures,
): void {
  scrape
    .gauge('ringsim_disk_wait_seconds', 'How long the oldest unfinished file operation has waited.')
    .set(diskWaitTicks / 1000);
  scrape
    .gauge('ringsim_disk_full', 'Whether the latest write failed for lack of space (1) or not (0).')
    .set(Number(isDiskFull));
  scrape
    .gauge('ringsim_blocked_keys', 'Keys whose commands keep failing despite a connected quorum.')
    .set(blockedKeys);
  scrape
    .gauge('ringsim_ring_change_stalled', 'Whether a ring change is blocked (1) or not (0).')
    .set(Number(isRingChangeStalled));
}

function addReaders(
  scrape: Scrape,
  { sessions, bytes, invalidations, overflows }: ReaderStatus,
): void {
  scrape
    .gauge('ringsim_tracking_sessions', 'Clients whose cached keys this node tracks.')
    .set(sessions);
  scrape.gauge('ringsim_tracking_bytes', 'Estimated size of the table of tracked keys.').set(bytes);
  scrape
    .counter('ringsim_tracking_invalidations_total', 'Invalidations of cached keys.')
    .inc(invalidations);
  scrape
    .counter('ringsim_tracking_overflows_total', 'Tracking sessions ended or refused at a limit.')
    .inc(overflows);
}

function addCache(scrape: Scrape, stats: CacheStats): void {
  const counter = (name: string, help: string, value: number) => {
    scrape.counter(name, help).inc(value);
  };
  const { hits, misses, prefetches, wastedPrefetches, invalidations, evictions } = stats;
  counter('ringsim_cache_hits_total', 'Reads that used a cached value.', hits);
  counter('ringsim_cache_misses_total', 'Reads that did not use a cached value.', misses);
  counter('ringsim_cache_prefetches_total', 'Keys that were prefetched.', prefetches);
  counter(
    'ringsim_cache_prefetches_used_total',
    'Prefetches that led to a hit.',
    prefetches - wastedPrefetches,
  );
  counter('ringsim_cache_invalidations_total', 'Invalidations received from nodes.', invalidations);
  counter('ringsim_cache_evictions_total', 'Entries evicted at a size limit.', evictions);
  scrape.gauge('ringsim_cache_entries', 'Entries in the cache.').set(stats.entries);
  scrape.gauge('ringsim_cache_bytes', 'Size of the cached keys and values.').set(stats.bytes);
}

function addTable(scrape: Scrape, table: TableStatus, engine: EngineStatus): void {
  const gauge = (name: string, help: string, value: number | boolean) => {
    scrape.gauge(name, help).set(Number(value));
  };
  gauge('ringsim_lsm_disk_bytes', "Size of the table's files.", engine.diskBytes);
  gauge('ringsim_lsm_live_bytes', 'Uncompressed size of the stored records.', table.liveBytes);
  gauge('ringsim_lsm_compactions_running', 'Compactions in progress.', engine.runningCompactions);
  gauge(
    'ringsim_lsm_compaction_pending_bytes',
    'Estimated bytes that compaction has yet to rewrite.',
    engine.pendingCompactionBytes,
  );
  gauge(
    'ringsim_lsm_write_stalled',
    'Whether writes are delayed until compaction catches up (1) or not (0).',
    engine.isStalled,
  );
  const help = 'Lookups in the record cache, by result.';
  const reads = scrape.counter('ringsim_lsm_cache_reads_total', help, 'result');
  reads.inc({ result: 'hit' }, table.cacheHits);
  reads.inc({ result: 'miss' }, table.cacheMisses);
}

function addOperations(
  scrape: Scrape,
  { outcomes, rejections }: Omit<ProxySnapshot, 'cache'>,
): void {
  const help = 'Client operations, by outcome.';
  const total = scrape.counter('ringsim_operations_total', help, 'operation', 'outcome');
  for (const operation of OPERATIONS) {
    for (const [outcome, count] of Object.entries(outcomes[operation])) {
      total.inc({ operation, outcome }, count);
    }
  }
  const shed = scrape.counter(
    'ringsim_operations_shed_total',
    'Queued client operations that never started, by reason.',
    'reason',
  );
  for (const [reason, count] of Object.entries(rejections)) shed.inc({ reason }, count);
}

function addTraffic(scrape: Scrape, traffic: MetricsSnapshot['traffic']): void {
  const connections = scrape.gauge('ringsim_connections', 'Open connections.', 'of');
  const received = scrape.counter('ringsim_received_bytes_total', 'Bytes received.', 'of');
  const sent = scrape.counter('ringsim_sent_bytes_total', 'Bytes sent.', 'of');
  for (const [of, counts] of Object.entries(traffic)) {
    connections.set({ of }, counts.connections);
    received.inc({ of }, counts.received);
    sent.inc({ of }, counts.sent);
  }
}

function addExpiries(scrape: Scrape, tlsFiles: CertificateStatus | undefined): void {
  const expiries = tlsFiles?.expiries() ?? [];
  if (expiries.length === 0) return;
  const help = 'When the TLS certificate or CA in use expires, since the Unix epoch.';
  const gauge = scrape.gauge('ringsim_tls_expiry_timestamp_seconds', help, 'file');
  for (const [file, unixMs] of expiries) gauge.set({ file }, unixMs / 1000);
}

function addProcess(scrape: Scrape): void {
  const { user, system } = process.cpuUsage();
  scrape
    .counter('process_cpu_seconds_total', 'User and system CPU time.')
    .inc((user + system) / 1e6);
  scrape
    .gauge('process_resident_memory_bytes', 'Resident set size.')
    .set(process.memoryUsage.rss());
  scrape
    .gauge('process_start_time_seconds', 'Process start time, since the Unix epoch.')
    .set(Date.now() / 1000 - process.uptime());
}
