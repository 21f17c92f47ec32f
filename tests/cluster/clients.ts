/** Concurrent clients that run plain and atomic operations on a few keys, and record the history. */

import type { HistoryOperation } from '../../src/analysis/linearizability/model';
import type { StoreInput, StoreOutput } from '../../src/analysis/linearizability/models/store';
import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import type { RandomRoot, Stream } from '../../src/simulation/random';
import { type Kind, KINDS, OPERATIONS } from './operations';

export interface HistoryEntry extends HistoryOperation<StoreInput, StoreOutput> {
  readonly key: string;
  readonly client: number;
  /** Port of the node that received the request. */
  readonly port: number;
}

interface Connection {
  readonly port: number;
  readonly client: RespClient;
}

/** The text of a successful reply (null for a null reply), or the outcome of a failed request. */
type Outcome = { readonly text: string | null } | 'no effect' | 'unknown';

/** Few keys, so that operations conflict. */
const KEYS = ['a', 'b', 'c', 'd', 'e'];
/** Written only by faults, so that no later write hides a lost or resurrected value. */
const COLD_KEYS = Array.from({ length: 20 }, (_, i) => `cold${i}`);
/** Maximum pause between a client's operations. It varies the interleaving and limits CPU use. */
const PAUSE_MS = 10;
const POLL_MS = 10;
/** Time limit for a batch of responses; generous enough for a slow machine. */
const TIMEOUT_MS = 120_000;

export class Clients {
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

  start(): void {
    this.isRunning = true;
    this.running = Promise.all(this.streams.map((random, i) => this.runClient(i + 1, random)));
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

  private async runClient(number: number, random: Stream): Promise<void> {
    while (this.isRunning) {
      const connection = await this.connectionOf(number, random);
      const key = this.keys[random.below(KEYS.length)]!;
      const kind = KINDS[random.below(KINDS.length)]!;
      if (connection !== undefined) await this.send(connection, number, key, kind);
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

  private async send(
    { port, client: connection }: Connection,
    client: number,
    key: string,
    asked: Kind,
  ): Promise<void> {
    const serial = ++this.requests;
    const { args, input, outputOf } = OPERATIONS[asked](key, serial, this.seen.get(key) ?? '');
    const invokedAt = this.clock++;
    const request = `sent ${args.join(' ')} to port ${port}`;
    this.last.set(client, `${request}: pending`);
    const outcome = await execute(connection, args);
    this.last.set(client, `${request}: ${typeof outcome === 'string' ? outcome : 'ok'}`);
    const now = this.clock++;
    if (outcome === 'no effect' || (outcome === 'unknown' && input.type === 'read')) return;
    const entry = { key, client, port, input, invokedAt };
    if (outcome === 'unknown') {
      this.history.push({ ...entry, output: undefined, completedAt: undefined });
      return;
    }
    this.successes++;
    const output = outputOf(outcome.text);
    if (typeof output === 'string') this.seen.set(key, output);
    else if (output === true && 'value' in input) this.seen.set(key, input.value);
    this.history.push({ ...entry, output, completedAt: now });
  }
}

async function execute(connection: RespClient, args: readonly string[]): Promise<Outcome> {
  try {
    const { isError, bytes } = await connection.send(...args);
    const text = bytes?.toString();
    if (!isError) return { text: text ?? null };
    if (text?.startsWith('UNAVAILABLE') === true) return 'no effect';
    if (text?.startsWith('UNKNOWN') === true) return 'unknown';
    throw new Error(`unexpected reply to ${args.join(' ')}: ${text}`);
  } catch (error) {
    if (error instanceof ConnectionError) return 'unknown';
    throw error;
  }
}
