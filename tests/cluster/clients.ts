/** Concurrent clients that run plain and atomic operations on a few keys, and record the history. */

import type { HistoryOperation } from '../../src/analysis/linearizability/model';
import type { StoreInput, StoreOutput } from '../../src/analysis/linearizability/models/store';
import { type Client, ClientError, connect } from '../../src/api/client';
import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import type { RandomRoot, Stream } from '../../src/simulation/random';
import {
  type Kind,
  KINDS,
  LIBRARY_CALLS,
  LIBRARY_KINDS,
  type LibraryKind,
  type Operation,
  OPERATIONS,
} from './operations';

export interface HistoryEntry extends HistoryOperation<StoreInput, StoreOutput> {
  readonly key: string;
  readonly client: number;
  /** Port of the node that received the request; undefined for a call of the client library. */
  readonly port: number | undefined;
}

interface Connection {
  readonly port: number;
  readonly client: RespClient;
}

type Outcome =
  | { readonly output: StoreOutput }
  /** `error` is undefined if the connection failed. */
  | { readonly mayBeApplied: boolean; readonly error: string | undefined };

/** Few keys, so that operations conflict. */
const KEYS = ['a', 'b', 'c', 'd', 'e'];
/** Written only by faults, so that no later write hides a lost or resurrected value. */
const COLD_KEYS = Array.from({ length: 20 }, (_, i) => `cold${i}`);
/** Maximum pause between a client's operations. It varies the interleaving and limits CPU use. */
const PAUSE_MS = 10;
/** The last clients use the client library, and the others use the Redis protocol. */
const LIBRARY_CLIENTS = 3;
const POLL_MS = 10;
/** Time limit for a batch of responses; generous enough for a slow machine. */
const TIMEOUT_MS = 120_000;

export class Clients {
  /** The errors that clients have received since the latest `start`. */
  errors = { library: [] as string[], redis: [] as string[] };
  private successes = 0;
  private history: HistoryEntry[] = [];
  /** Logical clock that advances on every request and response. */
  private clock = 0;
  private requests = 0;
  /** The latest value that any client saw for each key, which a compare-and-set expects. */
  private readonly seen = new Map<string, string>();
  private keys = KEYS;
  private readonly connections = new Map<number, Connection>();
  /** Each client's latest request and its outcome, for error messages. */
  private readonly last = new Map<number, string>();
  private readonly streams: readonly Stream[];
  private isRunning = false;
  private running: Promise<unknown> = Promise.resolve();

  /** @param ports returns the ports of the nodes that should be serving */
  constructor(
    count: number,
    random: RandomRoot,
    private readonly ports: () => readonly number[],
  ) {
    this.streams = Array.from({ length: count }, (_, i) => random.stream(`client ${i + 1}`));
  }

  async start(): Promise<void> {
    const library = await connect(
      this.ports()
        .map((port) => `localhost:${port}`)
        .join(),
    );
    const firstLibrary = this.streams.length - LIBRARY_CLIENTS;
    this.errors = { library: [], redis: [] };
    this.isRunning = true;
    const clients = this.streams.map((random, i) =>
      this.runClient(i + 1, random, i < firstLibrary ? undefined : library),
    );
    this.running = Promise.all(clients).finally(() => {
      library.close();
    });
  }

  /** Resolves after `count` more operations have succeeded. */
  async waitForOperations(count: number): Promise<void> {
    const wanted = this.successes + count;
    const deadline = performance.now() + TIMEOUT_MS;
    while (this.successes < wanted) {
      if (performance.now() > deadline) throw new Error(this.timeoutMessage);
      const poll = new Promise((resolve) => setTimeout(resolve, POLL_MS));
      await Promise.race([poll, this.running]);
    }
  }

  private get timeoutMessage(): string {
    const last = [...this.last].map(([client, what]) => `  client ${client} ${what}`);
    return ['timed out waiting for successful responses; latest requests:', ...last].join('\n');
  }

  /** Waits for requests in flight, and returns the history since the previous call. */
  async pause(): Promise<readonly HistoryEntry[]> {
    this.isRunning = false;
    await this.running;
    return this.history.splice(0);
  }

  /** Closes the client connections to a node, abandoning their requests. */
  disconnect(port: number): void {
    for (const connection of this.connections.values()) {
      if (connection.port === port) connection.client.close();
    }
  }

  /** Reads all keys from one node. */
  async readAll(port: number): Promise<void> {
    await this.sendEach(port, 'read', [...this.keys, ...COLD_KEYS]);
  }

  /** Switches the clients to fresh keys, and returns the keys that they will never use again. */
  retireKeys(): readonly string[] {
    const retired = this.keys;
    this.keys = KEYS.map((key) => `${key}${this.clock}`);
    return retired;
  }

  /** Applies one kind of operation to several keys at one node; by default, to the cold keys. */
  async sendEach(port: number, kind: Kind, keys = COLD_KEYS): Promise<void> {
    const client = await RespClient.connect({ host: 'localhost', port });
    for (const key of keys) await this.send({ port, client }, 0, key, kind);
    client.close();
  }

  private async runClient(
    number: number,
    random: Stream,
    library: Client | undefined,
  ): Promise<void> {
    while (this.isRunning) {
      const key = this.keys[random.below(KEYS.length)]!;
      if (library === undefined) {
        const connection = await this.connectionOf(number, random);
        const kind = KINDS[random.below(KINDS.length)]!;
        if (connection !== undefined) await this.send(connection, number, key, kind);
      } else
        await this.call(library, number, key, LIBRARY_KINDS[random.below(LIBRARY_KINDS.length)]!);
      await new Promise((resolve) => setTimeout(resolve, random.below(PAUSE_MS)));
    }
    // Disconnect, so that the next round spreads the clients over all nodes again.
    this.connections.get(number)?.client.close();
  }

  /** Reuses the client's connection or connects to a random node. Returns undefined on failure. */
  private async connectionOf(number: number, random: Stream): Promise<Connection | undefined> {
    const known = this.connections.get(number);
    if (known?.client.isConnected === true) return known;
    const ports = this.ports();
    const port = ports[random.below(ports.length)];
    if (port === undefined) return undefined;
    try {
      const connection = { port, client: await RespClient.connect({ host: 'localhost', port }) };
      this.connections.set(number, connection);
      return connection;
    } catch (error) {
      if (error instanceof ConnectionError) return undefined;
      throw error;
    }
  }

  private send({ port, client: connection }: Connection, client: number, key: string, kind: Kind) {
    const operation = OPERATIONS[kind](key, ++this.requests, this.seen.get(key) ?? '');
    const { args, input } = operation;
    return this.record({ key, client, port, input }, `sent ${args.join(' ')} to port ${port}`, () =>
      execute(connection, operation),
    );
  }

  private call(library: Client, client: number, key: string, kind: LibraryKind) {
    const { input } = OPERATIONS[kind](key, ++this.requests);
    const value = 'value' in input ? input.value : '';
    return this.record({ key, client, port: undefined, input }, `called ${kind} ${key}`, () =>
      LIBRARY_CALLS[kind](library, key, value).then((output) => ({ output }), outcomeOfRejection),
    );
  }

  /** Runs an operation and adds it to the history. */
  private async record(
    entry: Pick<HistoryEntry, 'key' | 'client' | 'port' | 'input'>,
    description: string,
    run: () => Promise<Outcome>,
  ): Promise<void> {
    const { key, client, port, input } = entry;
    const invokedAt = this.clock++;
    this.last.set(client, `${description}: pending`);
    const outcome = await run();
    const completedAt = this.clock++;
    if ('error' in outcome) {
      const report = `${description}: ${outcome.error ?? 'connection lost'}`;
      this.last.set(client, report);
      if (outcome.error !== undefined)
        this.errors[port === undefined ? 'library' : 'redis'].push(`client ${client} ${report}`);
      if (outcome.mayBeApplied && input.type !== 'read')
        this.history.push({ ...entry, invokedAt, output: undefined, completedAt: undefined });
      return;
    }
    this.last.set(client, `${description}: ok`);
    this.successes++;
    const { output } = outcome;
    if (typeof output === 'string') this.seen.set(key, output);
    else if (output === true && 'value' in input) this.seen.set(key, input.value);
    this.history.push({ ...entry, invokedAt, output, completedAt });
  }
}

async function execute(connection: RespClient, { args, outputOf }: Operation): Promise<Outcome> {
  try {
    const { isError, bytes } = await connection.send(...args);
    const text = bytes?.toString();
    if (!isError) return { output: outputOf(text ?? null) };
    if (text?.startsWith('UNAVAILABLE') === true) return { mayBeApplied: false, error: text };
    if (text?.startsWith('UNKNOWN') === true) return { mayBeApplied: true, error: text };
    throw new Error(`unexpected reply to ${args.join(' ')}: ${text}`);
  } catch (error) {
    if (error instanceof ConnectionError) return { mayBeApplied: true, error: undefined };
    throw error;
  }
}

function outcomeOfRejection(error: unknown): Outcome {
  if (!(error instanceof ClientError)) throw error;
  return { mayBeApplied: error.mayBeApplied, error: `${error.code} ${error.message}` };
}
