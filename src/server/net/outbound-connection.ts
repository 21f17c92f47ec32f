/**
 * An outbound connection to another node. It carries discovery messages (greetings) and protocol
 * messages. The peer sends back only replies to greetings.
 */

import type { Socket } from 'node:net';
import type { Greeting, GreetingReply } from '../../node/cluster/greeting';
import type { Certificates } from './tls';
import { replySchema } from '../cluster-schemas';
import { encodeFrames } from './frames';
import { initiateHandshake, type PeerAuthentication, rejectionReason } from './handshake';

/**
 * The first byte of a frame that holds a discovery message (greeting). Other frames start with a
 * nonzero message type.
 */
export const GREETING_TAG = 0;
export const IDLE_TIMEOUT_MS = 60_000;
/**
 * How long to wait for a reply to a discovery message. After that, the connection is closed, and
 * the next discovery message reconnects.
 */
const REPLY_TIMEOUT_MS = 10_000;
/**
 * Maximum size of the send backlog. Further frames are dropped, because the peer is too slow or has
 * failed.
 */
const QUEUED_BYTES_MAX = 64 * 1024 * 1024;

export interface Credentials {
  readonly authentication?: PeerAuthentication | undefined;
  readonly certificates?: Certificates | undefined;
}

export interface OutboundListener {
  reply(reply: GreetingReply): void;
  closed(rejection: string | undefined): void;
}

export class OutboundConnection {
  /**
   * The peer's session ID, which changes when it restarts; undefined until the handshake completes.
   */
  session: number | undefined;
  /**
   * Frames waiting for the next write, each with the session ID of its intended receiver. Discovery
   * messages have none, because they are for any node at the address.
   */
  private queue: { readonly bytes: Uint8Array; readonly session: number | undefined }[] = [];
  private queuedBytes = 0;
  private unansweredSince: number | undefined;

  constructor(
    readonly socket: Socket,
    firstGreeting: Greeting,
    authentication: PeerAuthentication | undefined,
    private readonly listener: OutboundListener,
  ) {
    let rejection: string | undefined;
    initiateHandshake(
      socket,
      { id: firstGreeting.sender.id, greeting: firstGreeting },
      authentication,
      (json) => {
        this.onReply(json);
      },
    );
    socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy());
    socket.on('error', (error) => {
      rejection = rejectionReason(socket, error);
    });
    socket.on('close', () => {
      listener.closed(rejection);
    });
  }

  greet(greeting: Greeting): void {
    this.unansweredSince ??= greeting.sentAt;
    if (greeting.sentAt - this.unansweredSince > REPLY_TIMEOUT_MS) this.socket.destroy();
    else
      this.send(
        undefined,
        Buffer.from(String.fromCharCode(GREETING_TAG) + JSON.stringify(greeting)),
      );
  }

  send(session: number | undefined, bytes: Uint8Array): void {
    if (this.socket.writableLength + this.queuedBytes > QUEUED_BYTES_MAX) return;
    this.queue.push({ bytes, session });
    this.queuedBytes += bytes.length;
    // Batch the frames from one turn of the event loop into a single write.
    if (this.session !== undefined && this.queue.length === 1) setImmediate(this.flush);
  }

  private onReply(json: Readonly<Record<string, unknown>>): void {
    const reply = replySchema.parse(json);
    this.session = reply.sender.session;
    this.unansweredSince = undefined;
    this.flush();
    // Deliver asynchronously, so that the node is not re-entered, and its exceptions are not handled
    // as parse errors.
    process.nextTick(() => {
      this.listener.reply(reply);
    });
  }

  private readonly flush = (): void => {
    const frames = this.queue.filter(
      ({ session }) => session === undefined || session === this.session,
    );
    this.queue = [];
    this.queuedBytes = 0;
    if (frames.length > 0) this.socket.write(encodeFrames(frames.map(({ bytes }) => bytes)));
  };
}
