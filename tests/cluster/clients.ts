/** Concurrent clients that read, write and delete a few keys, and record the history. */

import type { HistoryOperation } from '../../src/analysis/linearizability/model';
import type { StoreInput, StoreOutput } from '../../src/analysis/linearizability/models/store';
import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import type { RandomRoot, Stream } from '../../src/simulation/random';

export interface HistoryEntry extends HistoryOperation<StoreInput, StoreOutput> {
  readonly key: string;
  readonly client: number;
  /** Port of the node that received the request. */
  readonly port: number;
}

type Kind = keyof typeof COMMANDS;

interface Connection {
  readonly port: number;
  readonly client: RespClient;
}

/**
 * The value in a successful reply (undefined for a missing key), or the outcome of a failed
 * request.
 */
type Outcome = { readonly value: string | undefined } | 'no effect' | 'unknown';

const COMMANDS = { read: 'GET', put: 'SET', delete: 'DEL' } as const;
/** Few keys, so that operations conflict. */
const KEYS = ['a', 'b', 'c', 'd', 'e'];
/** Written only by faults, so that no later write hides a lost or resurrected value. */
const COLD_KEYS = Array.from({ length: 20 }, (_, i) => `cold${i}`);
/** Every second write has this TTL, which outlasts any trial. */
export const TTL_SECONDS = 30 * 86_400;
/** Sampled uniformly, so repeats act as weights. */
const KINDS = ['read', 'read', 'read', 'read', 'put', 'put', 'put', 'delete'] as const;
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
  private puts = 0;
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
    const written = asked === 'put' ? `${client}.${++this.puts}` : undefined;
    const invokedAt = this.clock++;
    const request = `sent ${COMMANDS[asked]} ${key} to port ${port}`;
    this.last.set(client, `${request}: pending`);
    const ttl = this.puts % 2 === 0 ? ['EX', String(TTL_SECONDS)] : [];
    const outcome = await execute(
      connection,
      asked,
      key,
      written === undefined ? [] : [written, ...ttl],
    );
    this.last.set(client, `${request}: ${typeof outcome === 'string' ? outcome : 'ok'}`);
    const now = this.clock++;
    if (outcome === 'no effect' || (outcome === 'unknown' && asked === 'read')) return;
    const isUnknown = outcome === 'unknown';
    if (!isUnknown) this.successes++;
    // DEL is a read followed by a write, so its count is not atomic: 1 says only that the key was
    // deleted, and 0 that it was found missing.
    const input: StoreInput =
      asked === 'put' ? { type: asked, value: written! } : { type: asked, isBlind: true };
    const found = isUnknown ? undefined : (outcome.value ?? null);
    const output = asked === 'read' ? found : found !== null;
    const completedAt = isUnknown ? undefined : now;
    this.history.push({ key, client, port, input, output, invokedAt, completedAt });
  }
}

async function execute(
  connection: RespClient,
  kind: Kind,
  key: string,
  rest: readonly string[],
): Promise<Outcome> {
  const args = [COMMANDS[kind], key, ...rest];
  try {
    const { isError, bytes } = await connection.send(...args);
    const text = bytes?.toString();
    if (!isError) return { value: kind === 'delete' && text === '0' ? undefined : text };
    if (text?.startsWith('UNAVAILABLE') === true) return 'no effect';
    if (text?.startsWith('UNKNOWN') === true) return 'unknown';
    throw new Error(`unexpected reply to ${args.join(' ')}: ${text}`);
  } catch (error) {
    if (error instanceof ConnectionError) return 'unknown';
    throw error;
  }
}
