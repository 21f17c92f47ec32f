/** A closed-loop load generator: each client sends its next request when the last one completes. */

import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { RandomRoot, type Stream } from '../../simulation/random';
import type { Connector, LoadConnection, LoadOperation } from './load-connection';
import { type ClientCredentials, ConnectionError } from './resp-client';
import type { Contact } from '../../host/base/contact';

export interface LoadOptions {
  /**
   * The servers to connect to. Clients are assigned round-robin, and a client that loses its
   * connection moves to the next server.
   */
  readonly servers: readonly Contact[];
  readonly connect: Connector;
  readonly credentials?: ClientCredentials | undefined;
  readonly clients: number;
  /** Total number of operations across all clients. */
  readonly operations: number;
  /** Fraction of operations that are reads, from 0 to 1. */
  readonly readRatio: number;
  /** Fraction of operations that are deletes. The remaining operations are writes. */
  readonly deleteRatio: number;
  /** Number of distinct keys; each operation picks one uniformly at random. */
  readonly keys: number;
  readonly valueBytes: number;
  /** Random seed. The same seed gives each client the same sequence of operations. */
  readonly seed: string;
  /** Called to report progress, with the number of operations completed so far. */
  readonly onProgress: (operations: number) => void;
}

/** Latency percentiles of successful operations, in milliseconds; NaN if `count` is 0. */
export interface Latencies {
  readonly count: number;
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
}

export interface LoadResult {
  readonly seconds: number;
  readonly reads: Latencies;
  readonly writes: Latencies;
  readonly deletes: Latencies;
  readonly all: Latencies;
  /** Number of operations that found no such key. They count as successful. */
  readonly missing: Readonly<Record<LoadOperation, number>>;
  /** Number of failed operations, by error message. */
  readonly failures: ReadonlyMap<string, number>;
  /** Number of operations that were not sent because no server was reachable. */
  readonly skipped: number;
}

/** The prefix of all benchmark keys, which keeps them separate from application keys. */
const KEY_PREFIX = 'load:';
const NANOSECONDS_PER_MILLISECOND = 1_000_000;

/**
 * Runs the load test and returns its results. Rejects with ConnectionError if a client cannot make
 * its initial connection.
 */
export async function generateLoad(options: LoadOptions): Promise<LoadResult> {
  const { servers, operations, onProgress, connect, credentials } = options;
  const tally = new LoadStats(onProgress);
  const random = new RandomRoot(options.seed);
  const value = 'x'.repeat(options.valueBytes);
  const clients: LoadClient[] = [];
  try {
    for (let i = 0; i < options.clients; i++) {
      const server = i % servers.length;
      const connection = await connect(servers[server]!, credentials);
      const stream = random.stream(`client ${i}`);
      clients.push(new LoadClient(options, tally, stream, value, connection, server));
    }
    const startedAt = performance.now();
    const upTo = (client: number) => Math.floor((client * operations) / clients.length);
    await Promise.all(clients.map((client, i) => client.run(upTo(i + 1) - upTo(i))));
    return tally.result((performance.now() - startedAt) / 1000);
  } finally {
    for (const client of clients) client.close();
  }
}

class LoadStats {
  private readonly histograms = {
    read: createHistogram(),
    write: createHistogram(),
    delete: createHistogram(),
  };
  private readonly failures = new Map<string, number>();
  private completed = 0;
  readonly missing = { read: 0, write: 0, delete: 0 };
  skipped = 0;

  constructor(private readonly onProgress: (operations: number) => void) {}

  succeeded(operation: LoadOperation, milliseconds: number): void {
    const nanoseconds = Math.max(1, Math.round(milliseconds * NANOSECONDS_PER_MILLISECOND));
    this.histograms[operation].record(nanoseconds);
    this.onProgress(++this.completed);
  }

  failed(reason: string): void {
    this.failures.set(reason, (this.failures.get(reason) ?? 0) + 1);
    this.onProgress(++this.completed);
  }

  result(seconds: number): LoadResult {
    const { histograms, missing, failures, skipped } = this;
    const all = createHistogram();
    for (const histogram of Object.values(histograms)) all.add(histogram);
    const latencies = {
      reads: latenciesOf(histograms.read),
      writes: latenciesOf(histograms.write),
      deletes: latenciesOf(histograms.delete),
      all: latenciesOf(all),
    };
    return { seconds, ...latencies, missing, failures, skipped };
  }
}

function latenciesOf(histogram: RecordableHistogram): Latencies {
  const { count } = histogram;
  const at = (percentile: number) =>
    count === 0 ? NaN : histogram.percentile(percentile) / NANOSECONDS_PER_MILLISECOND;
  return { count, p50: at(50), p95: at(95), p99: at(99) };
}

class LoadClient {
  constructor(
    private readonly options: LoadOptions,
    private readonly tally: LoadStats,
    private readonly random: Stream,
    private readonly value: string,
    private connection: LoadConnection,
    /** Index of the current server in `options.servers`. */
    private server: number,
  ) {}

  close(): void {
    this.connection.close();
  }

  async run(operations: number): Promise<void> {
    for (let left = operations; left > 0; left--) {
      if (!this.connection.isConnected && !(await this.reconnect())) {
        this.tally.skipped += left;
        return;
      }
      await this.runOperation();
    }
  }

  private async runOperation(): Promise<void> {
    const { readRatio, deleteRatio, keys } = this.options;
    const draw = this.random.next() / 0x1_0000_0000;
    const operation =
      draw < readRatio ? 'read' : draw < readRatio + deleteRatio ? 'delete' : 'write';
    const key = `${KEY_PREFIX}${this.random.below(keys)}`;
    const sentAt = performance.now();
    try {
      const outcome = await this.connection.send(operation, key, this.value);
      if (typeof outcome === 'object') this.tally.failed(outcome.error);
      else this.tally.succeeded(operation, performance.now() - sentAt);
      if (outcome === 'missing') this.tally.missing[operation]++;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.tally.failed(error.message);
    }
  }

  /** Tries each server once, starting with the next one. Returns false if none is reachable. */
  private async reconnect(): Promise<boolean> {
    const { servers, connect, credentials } = this.options;
    this.connection.close();
    for (let left = servers.length; left > 0; left--) {
      this.server = (this.server + 1) % servers.length;
      try {
        this.connection = await connect(servers[this.server]!, credentials);
        return true;
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
      }
    }
    return false;
  }
}
