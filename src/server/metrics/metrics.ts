/** Prometheus metrics. Other modules import only types from here, so prom-client loads on demand. */

import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { NodeStatus } from '../../node/node';
import type { TrafficCounter } from '../net/traffic-counter';
import { type OperationName, OPERATIONS, type OutcomeCounts } from './instrumented-store';

/** Upper bounds of the latency histogram buckets, in seconds. */
const LATENCY_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** The values that are read from the node at each scrape. */
export interface MetricsSnapshot {
  readonly id: string;
  readonly version: string;
  readonly status: NodeStatus;
  readonly foreignNodes: number;
  readonly outcomes: OutcomeCounts;
  readonly traffic: Readonly<Record<'clients' | 'nodes', TrafficCounter>>;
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
  render({
    id,
    version,
    status,
    foreignNodes,
    outcomes,
    traffic,
  }: MetricsSnapshot): Promise<string> {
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
    scrape
      .gauge(
        'ringsim_foreign_nodes',
        'Number of --join addresses that belong to a different cluster.',
      )
      .set(foreignNodes);
    addOperations(scrape, outcomes);
    scrape.registry.registerMetric(this.latency);
    const events = scrape.counter(
      'ringsim_events_total',
      'Number of events recorded by this node, by kind.',
      'event',
    );
    for (const [event, count] of this.eventCounts) events.inc({ event }, count);
    addTraffic(scrape, traffic);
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

function addOperations(scrape: Scrape, outcomes: OutcomeCounts): void {
  const help = 'Client operations, by outcome.';
  const total = scrape.counter('ringsim_operations_total', help, 'operation', 'outcome');
  for (const operation of OPERATIONS) {
    for (const [outcome, count] of Object.entries(outcomes[operation])) {
      total.inc({ operation, outcome }, count);
    }
  }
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
