/**
 * A minimal RESP client: one connection, one request at a time. The load generator uses it instead
 * of ioredis, which takes about 25% longer per request and would skew measurements.
 */

import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { InputError } from '../../scenario/input-error';
import { type Contact, serverNameOf } from '../certificates';
import { array, bulk, utf8Characters } from './reply';
import { type Reply, ReplyReader } from './reply-reader';

/**
 * Twice the default operation timeout, after which a node replies even if the outcome is unknown.
 */
const ANSWER_MS = 10_000;

export const NOBODY = 'connection refused';
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: NOBODY,
  ECONNRESET: 'connection lost',
  EPIPE: 'connection lost',
  ENOTFOUND: 'host not found',
};

export interface Access {
  readonly password?: string | undefined;
  /** PEM-encoded CA certificate for verifying the server. TLS is used only if this is set. */
  readonly ca?: Buffer | undefined;
}

/** The connection failed or was lost. The outcome of a request in flight is unknown. */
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
      // An idle connection does not time out.
      if (this.waiting !== undefined)
        this.end(
          `no reply within ${ANSWER_MS / 1000} seconds; if the node is still starting, check its log`,
        );
    });
    socket.on('data', (chunk) => {
      this.read(chunk);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.end(REASONS[error.code ?? ''] ?? error.message);
    });
    socket.on('close', () => {
      this.end('connection lost');
    });
  }

  /** Connects and sends PING or AUTH. Rejects with ConnectionError if that fails. */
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
   * Sends a command. Rejects with ConnectionError if the connection is lost.
   * @param words Latin-1 strings (one character per byte)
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
    this.end('connection closed');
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
      this.end(`the server did not send a valid Redis reply: ${(error as Error).message}`);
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
