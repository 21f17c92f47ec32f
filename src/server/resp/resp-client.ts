/**
 * A client of a node, or of any server that speaks RESP: one connection, one request at a time. It is our own because so
 * little is asked, and because it measures: nearly all of its time for a request is the socket's, and ioredis takes a
 * quarter more.
 */

import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { InputError } from '../../scenario/input-error';
import { type Contact, serverNameOf } from '../certificates';
import { array, bulk, utf8Characters } from './reply';
import { type Reply, ReplyReader } from './reply-reader';

/** A node answers within 5 seconds, even if only that it cannot tell. */
const ANSWER_MS = 10_000;

export const NOBODY = 'nobody listens there';
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: NOBODY,
  ECONNRESET: 'the connection was lost',
  EPIPE: 'the connection was lost',
  ENOTFOUND: 'there is no such host',
};

export interface Access {
  readonly password?: string | undefined;
  /** Who signed the server's certificate, in PEM; without it there is no TLS. */
  readonly ca?: Buffer | undefined;
}

/** There is no connection, or none any more: whether a request that was under way took effect is unknown. */
export class Disconnected extends InputError {}

interface Waiting {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (reason: Disconnected) => void;
}

export class RespClient {
  private readonly replies = new ReplyReader();
  private waiting: Waiting | undefined;
  private lost: Disconnected | undefined;
  private readonly socket: Socket;

  private constructor(
    private readonly server: Contact,
    ca: Buffer | undefined,
  ) {
    const socket: Socket =
      ca === undefined
        ? connect({ ...server, noDelay: true })
        : connectTls({ ...server, ca, servername: serverNameOf(server.host) }).setNoDelay(true);
    this.socket = socket;
    socket.setTimeout(ANSWER_MS);
    socket.on('timeout', () => {
      // Between requests there is nothing to wait for.
      if (this.waiting !== undefined)
        this.end(
          `no answer in ${ANSWER_MS / 1000} seconds; if the node is still starting, see its log`,
        );
    });
    socket.on('data', (chunk) => {
      this.read(chunk);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.end(REASONS[error.code ?? ''] ?? error.message);
    });
    socket.on('close', () => {
      this.end('the connection was lost');
    });
  }

  /** Resolves once the server has answered; rejects with Disconnected where it does not, or refuses. */
  static async connect(server: Contact, { password, ca }: Access = {}): Promise<RespClient> {
    const client = new RespClient(server, ca);
    const greeting = password === undefined ? ['PING'] : ['AUTH', utf8Characters(password)];
    const { isError, bytes } = await client.ask(...greeting);
    if (isError) client.end(String(bytes));
    if (client.lost !== undefined) throw client.lost;
    return client;
  }

  get isConnected(): boolean {
    return this.lost === undefined;
  }

  /**
   * @param words with a character below U+0100 for each byte
   * @returns rejects with Disconnected
   */
  ask(...words: readonly string[]): Promise<Reply> {
    return new Promise((resolve, reject) => {
      if (this.lost !== undefined) {
        reject(this.lost);
        return;
      }
      this.waiting = { resolve, reject };
      this.socket.write(array(words.map(bulk)), 'latin1');
    });
  }

  close(): void {
    this.end('the connection was closed');
  }

  private read(chunk: Buffer): void {
    this.replies.push(chunk);
    try {
      const reply = this.replies.next();
      if (reply === undefined) return;
      const { waiting } = this;
      this.waiting = undefined;
      waiting?.resolve(reply);
    } catch (error) {
      this.end(`what answers there is no reply to a client of Redis: ${(error as Error).message}`);
    }
  }

  private end(reason: string): void {
    if (this.lost !== undefined) return;
    const { host, port } = this.server;
    this.lost = new Disconnected(`${host}:${port}`, reason);
    this.waiting?.reject(this.lost);
    this.waiting = undefined;
    this.socket.destroy();
  }
}
