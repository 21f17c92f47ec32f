/** Clients of a cluster that write, read and delete a few keys, and keep a ledger of what they asked and were told. */

import { ConnectionError, RespClient } from '../../src/server/client/resp-client';
import type { RandomRoot, Stream } from '../../src/simulation/random';
import type { Operation } from './linearizable';

export interface Entry extends Operation {
  readonly key: string;
  readonly client: number;
  /** Of the node that was asked. */
  readonly port: number;
  /** Who deletes what is not there has read that. */
  readonly command: keyof typeof COMMANDS;
}

interface Connection {
  readonly port: number;
  readonly client: RespClient;
}

/** A value, or nothing where that is what was found; or what is known of a write that was not acknowledged. */
type Told = { readonly value: string | undefined } | 'no effect' | 'unknown';

const COMMANDS = { read: 'GET', put: 'SET', delete: 'DEL' } as const;
/** Few, so that clients meet. */
const KEYS = ['a', 'b', 'c', 'd', 'e'];
/** Written only by incidents, so that no later write hides their loss or return. */
const COLD_KEYS = Array.from({ length: 20 }, (_, i) => `cold${i}`);
/** Every second write has this TTL, which outlasts any trial. */
export const TTL_SECONDS = 30 * 86_400;
/** As likely as each other. */
const KINDS = ['read', 'read', 'read', 'read', 'put', 'put', 'put', 'delete'] as const;
/** Between two operations of a client, at most: others come between, and the machine is not all theirs. */
const PAUSE_MS = 10;
const LOOK_MS = 10;
/** For answers to come, on a machine however slow. */
const PATIENCE_MS = 120_000;

export class Clients {
  private answers = 0;
  private ledger: Entry[] = [];
  /** Questions and answers so far. */
  private moments = 0;
  private puts = 0;
  private readonly connections = new Map<number, Connection>();
  /** Per client what it asked last, and what came of it. */
  private readonly last = new Map<number, string>();
  private readonly chances: readonly Stream[];
  private isWorking = false;
  private working: Promise<unknown> = Promise.resolve();

  /** @param ports of nodes that are to answer now */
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

  /** Resolves once they had so many more answers. */
  async goOn(count: number): Promise<void> {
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
    return ['clients have no answers any more:', ...last].join('\n');
  }

  /** Resolves once nothing is under way, with all that was asked since the last time. */
  async pause(): Promise<readonly Entry[]> {
    this.isWorking = false;
    await this.working;
    return this.ledger.splice(0);
  }

  /** Whoever is connected to this node waits for it no longer. */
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
    // Next time they spread on all nodes again.
    this.connections.get(number)?.client.close();
  }

  /** To another node where the last one went away; undefined where nobody answers. */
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
    const askedAt = this.moments++;
    const question = `asked port ${port} to ${asked} ${key}`;
    this.last.set(client, `${question}, and waits`);
    const ttl = this.puts % 2 === 0 ? ['EX', String(TTL_SECONDS)] : [];
    const told = await answerTo(
      connection,
      asked,
      key,
      written === undefined ? [] : [written, ...ttl],
    );
    this.last.set(client, `${question}: ${typeof told === 'string' ? told : 'answered'}`);
    const now = this.moments++;
    if (told === 'no effect' || (told === 'unknown' && asked === 'read')) return;
    const entry = { key, client, port, command: asked, askedAt };
    if (told === 'unknown') {
      this.ledger.push({ ...entry, kind: asked, answeredAt: Infinity, value: written });
      return;
    }
    this.answers++;
    const kind = asked === 'delete' && told.value === undefined ? 'read' : asked;
    const value = kind === 'read' ? told.value : written;
    this.ledger.push({ ...entry, kind, answeredAt: now, value });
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
    throw new Error(`${words.join(' ')} was answered with ${text}`);
  } catch (error) {
    if (error instanceof ConnectionError) return 'unknown';
    throw error;
  }
}
