/**
 * A minimal RESP client: one connection, with pipelining. The load generator uses it instead of
 * ioredis, which takes about 25% longer per request and would skew measurements.
 */

import type { Socket } from 'node:net';
import { InputError } from '../../common/input-error';
import type { Contact } from '../net/tls';
import { Queue } from '../../host/base/queue';
import { toByteString } from '../../node/redis/protocol/byte-string';
import { OPERATOR_GREETING } from '../../node/redis/protocol/operator-greeting';
import { array, bulk } from '../../node/redis/protocol/reply';
import { CONNECTION_LOST, describeSocketError, openSocket } from './client-socket';
import { type RespReply, ReplyParser } from './reply-parser';

/**
 * How long to wait for a reply. This is twice the default operation timeout, after which a node
 * replies even if the outcome is unknown.
 */
export const REPLY_TIMEOUT_MS = 10_000;

export { CONNECTION_REFUSED } from './client-socket';

const WRONG_PORT_HINT =
  "; check that this is the node's Redis port and that both sides use the same TLS settings";

const PASSWORD_REQUIRED =
  'NOAUTH the node requires a password; pass --password-file or set RINGSIM_PASSWORD';

export interface ClientCredentials {
  readonly password?: string | undefined;
  /** PEM-encoded CA certificate for verifying the server. TLS is used only if this is set. */
  readonly ca?: Buffer | undefined;
}

/** The connection failed or was lost. The outcome of a request in flight is unknown. */
export class ConnectionError extends InputError {}

interface PendingReply {
  readonly resolve: (reply: RespReply) => void;
  readonly reject: (reason: ConnectionError) => void;
}

export class RespClient {
  private readonly replies = new ReplyParser();
  private readonly pending = new Queue<PendingReply>();
  private lost: ConnectionError | undefined;
  private isGreeted = false;
  private readonly socket: Socket;

  private constructor(
    private readonly server: Contact,
    ca: Buffer | undefined,
  ) {
    const socket = openSocket(server, ca && { ca });
    this.socket = socket;
    socket.setTimeout(REPLY_TIMEOUT_MS);
    socket.on('timeout', () => {
      // An idle connection does not time out.
      if (this.pending.length > 0)
        this.disconnect(
          `no reply within ${REPLY_TIMEOUT_MS / 1000} seconds; if the node is still starting, check its log`,
        );
    });
    socket.on('data', (chunk: Buffer) => {
      this.read(chunk);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.disconnect(describeSocketError(error));
    });
    socket.on('close', () => {
      this.disconnect(CONNECTION_LOST);
    });
  }

  /**
   * Connects and authenticates. Rejects with ConnectionError if that fails.
   * @param isOperator whether the connection may be one of those reserved for operators
   */
  static async connect(
    server: Contact,
    { password, ca }: ClientCredentials = {},
    isOperator = true,
  ): Promise<RespClient> {
    const client = new RespClient(server, ca);
    let { isError, bytes } = await client.send(...(isOperator ? OPERATOR_GREETING : ['PING']));
    client.isGreeted = true;
    if (password !== undefined && (!isError || String(bytes).startsWith('NOAUTH')))
      ({ isError, bytes } = await client.send('AUTH', toByteString(password)));
    if (isError) {
      const reply = String(bytes);
      client.disconnect(reply.startsWith('NOAUTH') ? PASSWORD_REQUIRED : reply);
    }
    if (client.lost !== undefined) throw client.lost;
    return client;
  }

  get isConnected(): boolean {
    return this.lost === undefined;
  }

  /**
   * Sends a command without waiting for the replies to earlier ones; the caller must limit their
   * number. Rejects with ConnectionError if the connection is lost.
   * @param args Latin-1 strings (one character per byte)
   */
  send(...args: readonly string[]): Promise<RespReply> {
    return new Promise((resolve, reject) => {
      if (this.lost !== undefined) {
        reject(this.lost);
        return;
      }
      if (this.pending.length > 0) this.batchWrites();
      this.pending.push({ resolve, reject });
      this.socket.write(array(args.map(bulk)), 'latin1');
    });
  }

  close(): void {
    this.disconnect('connection closed');
  }

  /** Combines the commands that are sent in this turn of the event loop into one write. */
  private batchWrites(): void {
    if (this.socket.writableCorked > 0) return;
    this.socket.cork();
    process.nextTick(() => {
      this.socket.uncork();
    });
  }

  private read(chunk: Buffer): void {
    this.replies.push(chunk);
    try {
      for (let reply; (reply = this.replies.next()) !== undefined;)
        this.pending.shift()?.resolve(reply);
    } catch (error) {
      this.disconnect(`the server did not send a valid Redis reply: ${(error as Error).message}`);
    }
  }

  private disconnect(reason: string): void {
    if (this.lost !== undefined) return;
    const { host, port } = this.server;
    const hint = reason === CONNECTION_LOST && !this.isGreeted ? WRONG_PORT_HINT : '';
    this.lost = new ConnectionError(`${host}:${port}`, reason + hint);
    while (this.pending.length > 0) this.pending.shift()!.reject(this.lost);
    this.socket.destroy();
  }
}
