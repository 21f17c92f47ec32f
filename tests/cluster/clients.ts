/** Concurrent clients that read, write and delete a few keys, and record the history. */

import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import type { RandomRoot, Stream } from '../../src/simulation/random';
import type { Operation } from './linearizable';

export interface Entry extends Operation {
  readonly key: string;
  readonly client: number;
  /** Port of the node that received the request. */
  readonly port: number;
  /**
   * The command that was sent. It differs from `kind` for a DEL of a missing key, which counts as a
   * read.
   */
  readonly command: keyof typeof COMMANDS;
}

interface Connection {
  readonly port: number;
  readonly client: RespClient;
}

/**
 * The value in a successful reply (undefined for a missing key), or the outcome of a failed
 * request.
 */
type Told = { readonly value: string | undefined } | 'no effect' | 'unknown';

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
const LOOK_MS = 10;
/** Time limit for a batch of responses; generous enough for a slow machine. */
const PATIENCE_MS = 120_000;

export class Clients {
  private answers = 0;
  private ledger: Entry[] = [];
  /** Logical clock that advances on every request and response. */
  private moments = 0;
  private puts = 0;
  private readonly connections = new Map<number, Connection>();
  /** Each client's latest request and its outcome, for error messages. */
  private readonly last = new Map<number, string>();
  private readonly chances: readonly Stream[];
  private isWorking = false;
  private working: Promise<unknown> = Promise.resolve();

  /** @param ports returns the ports of the nodes that should be serving */
  constructor(
    count: number,
    random: RandomRoot,
    private readonly ports: () => readonly number[],
  ) {
    this.chances = Array.from({ length: count }, (_, i) => random.stream(`client ${i + 1}`));
  }

  begin(): void {
    this.isWorking = true;
    this.working = Promise.all(this.chances.map((chance, i) => this.work(i + 1, chance)));
  }

  /** Resolves after `count` more operations have succeeded. */
  async waitForOperations(count: number): Promise<void> {
    const wanted = this.answers + count;
    const until = performance.now() + PATIENCE_MS;
    while (this.answers < wanted) {
      if (performance.now() > until) throw new Error(this.silence);
      const look = new Promise((resolve) => setTimeout(resolve, LOOK_MS));
      await Promise.race([look, this.working]);
    }
  }

  private get silence(): string {
    const last = [...this.last].map(([client, what]) => `  client ${client} ${what}`);
    return ['timed out waiting for successful responses; latest requests:', ...last].join('\n');
  }

  /** Waits for requests in flight, and returns the history since the previous call. */
  async pause(): Promise<readonly Entry[]> {
    this.isWorking = false;
    await this.working;
    return this.ledger.splice(0);
  }

  /** Closes the client connections to a node, abandoning their requests. */
  hangUp(port: number): void {
    for (const connection of this.connections.values()) {
      if (connection.port === port) connection.client.close();
    }
  }

  /** Reads all keys from one node. */
  async readAll(port: number): Promise<void> {
    await this.askEach(port, 'read', [...KEYS, ...COLD_KEYS]);
  }

  /** Applies one kind of operation to several keys at one node; by default, to the cold keys. */
  async askEach(port: number, kind: Operation['kind'], keys = COLD_KEYS): Promise<void> {
    const client = await RespClient.connect({ host: 'localhost', port });
    for (const key of keys) await this.ask({ port, client }, 0, key, kind);
    client.close();
  }

  private async work(number: number, chance: Stream): Promise<void> {
    while (this.isWorking) {
      const connection = await this.connectionOf(number, chance);
      const key = KEYS[chance.below(KEYS.length)]!;
      const kind = KINDS[chance.below(KINDS.length)]!;
      if (connection !== undefined) await this.ask(connection, number, key, kind);
      await new Promise((resolve) => setTimeout(resolve, chance.below(PAUSE_MS)));
    }
    // Disconnect, so that the next round spreads the clients over all nodes again.
    this.connections.get(number)?.client.close();
  }

  /** Reuses the client's connection or connects to a random node. Returns undefined on failure. */
  private async connectionOf(number: number, chance: Stream): Promise<Connection | undefined> {
    const known = this.connections.get(number);
    if (known?.client.isConnected === true) return known;
    const ports = this.ports();
    const port = ports[chance.below(ports.length)];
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

  private async ask(
    { port, client: connection }: Connection,
    client: number,
    key: string,
    asked: Operation['kind'],
  ): Promise<void> {
    const written = asked === 'put' ? `${client}.${++this.puts}` : undefined;
    const invokedAt = this.moments++;
    const question = `sent ${COMMANDS[asked]} ${key} to port ${port}`;
    this.last.set(client, `${question}: pending`);
    const ttl = this.puts % 2 === 0 ? ['EX', String(TTL_SECONDS)] : [];
    const told = await answerTo(
      connection,
      asked,
      key,
      written === undefined ? [] : [written, ...ttl],
    );
    this.last.set(client, `${question}: ${typeof told === 'string' ? told : 'ok'}`);
    const now = this.moments++;
    if (told === 'no effect' || (told === 'unknown' && asked === 'read')) return;
    const entry = { key, client, port, command: asked, invokedAt };
    if (told === 'unknown') {
      this.ledger.push({ ...entry, kind: asked, completedAt: Infinity, value: written });
      return;
    }
    this.answers++;
    const kind = asked === 'delete' && told.value === undefined ? 'read' : asked;
    const value = kind === 'read' ? told.value : written;
    this.ledger.push({ ...entry, kind, completedAt: now, value });
  }
}

async function answerTo(
  connection: RespClient,
  kind: Operation['kind'],
  key: string,
  rest: readonly string[],
): Promise<Told> {
  const words = [COMMANDS[kind], key, ...rest];
  try {
    const { isError, bytes } = await connection.send(...words);
    const text = bytes?.toString();
    if (!isError) return { value: kind === 'delete' && text === '0' ? undefined : text };
    if (text?.startsWith('UNAVAILABLE') === true) return 'no effect';
    if (text?.startsWith('UNKNOWN') === true) return 'unknown';
    throw new Error(`unexpected reply to ${words.join(' ')}: ${text}`);
  } catch (error) {
    if (error instanceof ConnectionError) return 'unknown';
    throw error;
  }
}
