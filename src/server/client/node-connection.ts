/** The client library's connection to one node. It carries messages in RINGSIM commands. */

import type { LookupFunction, Socket } from 'node:net';
import {
  type ClientRequestMessage,
  clientRequestMessages,
  type NodeReplyMessage,
  nodeReplyMessages,
} from '../../hash-table/messages/client-messages';
import type { Contact } from '../../host/base/contact';
import { encodeToByteString, toByteString } from '../../node/redis/protocol/byte-string';
import { array, bulk } from '../../node/redis/protocol/reply';
import { ProtocolError, VALUE_BYTES_MAX } from '../../node/redis/protocol/request-parser';
import { describeSocketError, openSocket, type TlsOptions } from './client-socket';
import { ReplyParser } from './reply-parser';

export interface NodeCredentials {
  readonly password?: string | undefined;
  /** TLS is used only if this is set. */
  readonly tls?: TlsOptions | undefined;
  readonly lookup?: LookupFunction;
}

export interface NodeConnectionListener {
  message(message: NodeReplyMessage): void;
  /** Called once when the connection fails, but not after `close`. */
  failed(problem: string): void;
}

/** The limit on a reply, which leaves room for the largest page of a scan. */
const REPLY_BYTES_MAX = 64 * 1024 * 1024;
/**
 * A connection fails if it receives nothing for this long after a request. TCP would take minutes to
 * notice that a machine has lost power.
 */
const SILENCE_MS_MAX = 15_000;
const KEEP_ALIVE_MS = 60_000;
const COMMAND = bulk('RINGSIM');

export class NodeConnection {
  private readonly socket: Socket;
  private readonly replies = new ReplyParser(REPLY_BYTES_MAX);
  /** The commands of this turn of the event loop, which are sent in one write. */
  private unsent = '';
  /** When the first request after the latest reply was sent. */
  private silentSinceMs: number | undefined;
  private isAuthenticating = false;
  private isClosed = false;

  constructor(
    node: Contact,
    { password, tls, lookup }: NodeCredentials,
    private readonly listener: NodeConnectionListener,
  ) {
    this.socket = openSocket(node, tls, lookup).setKeepAlive(true, KEEP_ALIVE_MS);
    this.socket.on('data', (chunk: Buffer) => {
      this.read(chunk);
    });
    this.socket.on('error', (error) => {
      this.fail(describeSocketError(error));
    });
    this.socket.on('close', () => {
      this.fail('connection lost');
    });
    if (password === undefined) return;
    this.isAuthenticating = true;
    this.write(array([bulk('AUTH'), bulk(toByteString(password))]));
  }

  send(message: ClientRequestMessage): void {
    const bytes = encodeToByteString(clientRequestMessages, message);
    const args = [COMMAND];
    // A message with a large value exceeds the size limit of one argument.
    for (let start = 0; start < bytes.length; start += VALUE_BYTES_MAX)
      args.push(bulk(bytes.slice(start, start + VALUE_BYTES_MAX)));
    this.write(array(args));
  }

  close(): void {
    this.isClosed = true;
    this.socket.destroy();
  }

  private write(command: string): void {
    if (this.unsent === '') setImmediate(this.flush);
    this.unsent += command;
  }

  private readonly flush = (): void => {
    if (this.isClosed) return;
    const now = performance.now();
    this.silentSinceMs ??= now;
    if (now - this.silentSinceMs > SILENCE_MS_MAX) this.fail('no reply');
    else this.socket.write(this.unsent, 'latin1');
    this.unsent = '';
  };

  private read(chunk: Buffer): void {
    this.silentSinceMs = undefined;
    this.replies.push(chunk);
    try {
      for (let reply; !this.isClosed && (reply = this.replies.next()) !== undefined;) {
        if (reply.isError) this.fail(String(reply.bytes));
        else if (this.isAuthenticating) this.isAuthenticating = false;
        else {
          const message = reply.bytes && nodeReplyMessages.decode(reply.bytes);
          if (message !== undefined) this.listener.message(message as NodeReplyMessage);
        }
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.fail(`the server did not send a valid Redis reply: ${error.message}`);
    }
  }

  private fail(problem: string): void {
    if (this.isClosed) return;
    this.close();
    this.listener.failed(problem);
  }
}
