/** A closed-loop load generator: each client sends its next request when the last one completes. */

import { randomBytes } from 'node:crypto';
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import type { Connector, LoadConnection, LoadOperation, LoadOutcome } from './load-connection';
import { KeySet, keysToPreload, type LoadPlan, type LoadStep, stepsOf } from './load-plan';
import { type ClientCredentials, ConnectionError } from './resp-client';
import type { Contact } from '../../host/base/contact';

export type LoadPhase = 'preload' | 'measure' | 'remove';

export interface LoadOptions extends LoadPlan {
  /**
   * The servers to connect to. Clients are assigned round-robin, and a client that loses its
   * connection moves to the next server.
   */
  readonly servers: readonly Contact[];
  readonly connect: Connector;
  readonly credentials?: ClientCredentials | undefined;
  readonly valueBytes: number;
  /** Ends the load early. The keys are still removed. */
  readonly signal: AbortSignal;
  /** Called after each request. */
  readonly onProgress: (phase: LoadPhase, done: number, total: number) => void;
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
  /** Number of operations that were not sent, because the load was ended or no server was reachable. */
  readonly skipped: number;
  /** The prefix of the run's keys, and how many of them could not be removed. */
  readonly leftovers: { readonly prefix: string; readonly count: number };
}

const NANOSECONDS_PER_MILLISECOND = 1_000_000;

/**
 * Writes the keys that the load reads or deletes, measures the load, and removes its keys. Rejects
 * with ConnectionError if a client cannot make its initial connection.
 */
export async function generateLoad(options: LoadOptions): Promise<LoadResult> {
  const { servers, connect, credentials } = options;
  const clients: LoadClient[] = [];
  try {
    for (let i = 0; i < options.clients; i++) {
      const server = i % servers.length;
      clients.push(new LoadClient(options, await connect(servers[server]!, credentials), server));
    }
    const run = new LoadRun(options, clients);
    await run.preload();
    const result = await run.measure();
    return { ...result, leftovers: await run.removeKeys() };
  } finally {
    for (const client of clients) client.close();
  }
}

class LoadRun {
  /** Independent of the seed, so that no application and no other run has these keys. */
  private readonly prefix = `load:${randomBytes(6).toString('hex')}:`;
  private readonly value: string;
  private readonly written: KeySet;
  private readonly tally = new LoadStats();

  constructor(
    private readonly options: LoadOptions,
    private readonly clients: readonly LoadClient[],
  ) {
    this.value = 'x'.repeat(options.valueBytes);
    this.written = new KeySet(options.keys);
  }

  /** A write that fails here shows up as a missing key in the measurement. */
  async preload(): Promise<void> {
    await this.sendToAll('preload', 'write', keysToPreload(this.options), this.options.signal);
  }

  async measure(): Promise<Omit<LoadResult, 'leftovers'>> {
    const { operations, signal, onProgress } = this.options;
    const { tally } = this;
    const startedAt = performance.now();
    let done = 0;
    const runClient = async (client: LoadClient, index: number) => {
      for (const step of stepsOf(this.options, index)) {
        if (signal.aborted || !(client.isConnected || (await client.reconnect()))) return;
        const sentAt = performance.now();
        tally.add(step.operation, await this.send(client, step), performance.now() - sentAt);
        onProgress('measure', ++done, operations);
      }
    };
    await Promise.all(this.clients.map(runClient));
    return { ...tally.result((performance.now() - startedAt) / 1000), skipped: operations - done };
  }

  async removeKeys(): Promise<LoadResult['leftovers']> {
    const removed = await this.sendToAll('remove', 'delete', this.written);
    return { prefix: this.prefix, count: this.written.size - removed };
  }

  /** Divides the keys among the clients. Returns the number of requests that succeeded. */
  private async sendToAll(
    phase: LoadPhase,
    operation: LoadOperation,
    keys: KeySet,
    signal?: AbortSignal,
  ): Promise<number> {
    const remaining = keys.values();
    let done = 0;
    let succeeded = 0;
    const runClient = async (client: LoadClient) => {
      while (signal?.aborted !== true && (client.isConnected || (await client.reconnect()))) {
        const { value: key } = remaining.next();
        if (key === undefined) return;
        if (typeof (await this.send(client, { operation, key })) === 'string') succeeded++;
        this.options.onProgress(phase, ++done, keys.size);
      }
    };
    await Promise.all(this.clients.map(runClient));
    return succeeded;
  }

  private send(client: LoadClient, { operation, key }: LoadStep): Promise<LoadOutcome> {
    // A write that fails may still take effect.
    if (operation === 'write') this.written.add(key);
    return client.send(operation, `${this.prefix}${key}`, this.value);
  }
}

class LoadStats {
  private readonly histograms = {
    read: createHistogram(),
    write: createHistogram(),
    delete: createHistogram(),
  };
  private readonly failures = new Map<string, number>();
  private readonly missing = { read: 0, write: 0, delete: 0 };

  add(operation: LoadOperation, outcome: LoadOutcome, milliseconds: number): void {
    if (typeof outcome === 'object') {
      this.failures.set(outcome.error, (this.failures.get(outcome.error) ?? 0) + 1);
      return;
    }
    const nanoseconds = Math.max(1, Math.round(milliseconds * NANOSECONDS_PER_MILLISECOND));
    this.histograms[operation].record(nanoseconds);
    if (outcome === 'missing') this.missing[operation]++;
  }

  result(seconds: number): Omit<LoadResult, 'skipped' | 'leftovers'> {
    const { histograms, missing, failures } = this;
    const all = createHistogram();
    for (const histogram of Object.values(histograms)) all.add(histogram);
    const latencies = {
      reads: latenciesOf(histograms.read),
      writes: latenciesOf(histograms.write),
      deletes: latenciesOf(histograms.delete),
      all: latenciesOf(all),
    };
    return { seconds, ...latencies, missing, failures };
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
    private connection: LoadConnection,
    /** Index of the current server in `options.servers`. */
    private server: number,
  ) {}

  close(): void {
    this.connection.close();
  }

  get isConnected(): boolean {
    return this.connection.isConnected;
  }

  async send(operation: LoadOperation, key: string, value: string): Promise<LoadOutcome> {
    try {
      return await this.connection.send(operation, key, value);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      return { error: error.message };
    }
  }

  /** Tries each server once, starting with the next one. Returns false if none is reachable. */
  async reconnect(): Promise<boolean> {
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
