import type { ByteStream, RedisClock, StreamListener } from './environment';
import type { RateCounter } from './rate-counter';
import { ReplyQueue } from './reply-queue';
import type { ClientMemory } from './client-memory';
import { type CommandCall, parseKeyword } from './commands/command';
import { COMMANDS } from './command-table';
import type { OrderedStore } from './ordered-store';
import { error } from './protocol/reply';
import {
  requestBytes,
  ProtocolError,
  type RespRequest,
  RequestParser,
} from './protocol/request-parser';
import { dispatchRequest } from './dispatch';
import type { ServerContext } from './commands/server-context';
import type { ClientSession } from './commands/client-session';

/** Maximum request size, which leaves room for an MSET with several maximum-size values. */
const REQUEST_BYTES_MAX = 16_777_216;
/**
 * Maximum request size before authentication, when clients need only short requests such as AUTH
 * and HELLO.
 */
const UNAUTHENTICATED_BYTES_MAX = 16_384;
/** Detects HTTP requests. As in Redis, this blocks cross-protocol attacks from web pages. */
const HTTP_REQUEST = /^(?:post$|host:)/;

/** What the connections of one server share. */
export interface ConnectionContext {
  readonly server: ServerContext;
  readonly clock: RedisClock;
  readonly memory: ClientMemory;
  readonly requests: RateCounter;
  /** How long a client may stall while authenticating, sending a request or reading replies. */
  readonly timeoutMs: number;
  readonly onClosed: (connection: Connection) => void;
}

/** Serves the requests of one client, as many at once as its limits allow. */
export class Connection implements StreamListener {
  private parser = new RequestParser();
  private readonly replies = new ReplyQueue();
  /** Bytes held by requests that have no reply yet. */
  private requestBytes = 0;
  private isEvicted = false;
  private isSendScheduled = false;
  /** Whether the client has closed its side of the connection. */
  private hasEnded = false;
  /**
   * Whether the connection has stopped reading requests and will close once the pending replies are
   * sent.
   */
  private isEnding = false;
  private cancelTimeout: (() => void) | undefined;

  constructor(
    private readonly socket: ByteStream,
    private readonly session: ClientSession,
    private readonly store: OrderedStore,
    private readonly context: ConnectionContext,
  ) {}

  onData(chunk: Uint8Array): void {
    if (this.isEnding) return;
    this.parser.push(chunk);
    this.readRequests();
  }

  onEnd(): void {
    this.hasEnded = true;
    this.store.queue.onEndOfInput();
    this.pump();
  }

  onDrain(): void {
    this.stopTimeout();
    this.pump();
  }

  onClose(): void {
    this.discardBuffers();
    this.store.queue.cancel();
    this.reportMemory();
    this.context.onClosed(this);
  }

  /** Stops reading requests, and closes the connection after replying to those in flight. */
  end(): void {
    this.isEnding = true;
    this.pump();
  }

  evict(): void {
    this.isEvicted = true;
    this.discardBuffers();
    this.socket.destroy();
    this.store.queue.cancel();
  }

  private discardBuffers(): void {
    this.isEnding = true;
    this.stopTimeout();
    this.parser = new RequestParser();
    this.replies.clear();
  }

  private reportMemory(): void {
    if (this.isEvicted) return;
    const { socket, parser, replies, session } = this;
    const buffered = parser.heldBytes + replies.bytes + socket.unsentBytes + session.heldBytes;
    this.context.memory.report(this, this.requestBytes + (socket.isDestroyed ? 0 : buffered));
  }

  /** Batches the replies from one turn of the event loop into a single write. */
  private scheduleSend(): void {
    if (this.isSendScheduled) return;
    this.isSendScheduled = true;
    this.context.clock.defer(() => {
      this.isSendScheduled = false;
      this.pump();
    });
  }

  private pump(): void {
    this.send();
    this.readRequests();
  }

  /** Writes the replies that are ready, until the socket applies backpressure. */
  private send(): void {
    while (this.socket.isWritable && !this.socket.needsDrain) {
      const text = this.replies.take();
      if (text === '') return;
      this.socket.write(text);
    }
  }

  /**
   * Parses and starts buffered requests until the connection's reply queue or operation limit is
   * full. Replies are sent later, so a long pipeline stops at that limit and cannot starve other
   * connections.
   */
  private readRequests(): void {
    while (!this.isEnding && !this.isFull) {
      const request = this.nextRequest();
      if (request === undefined) {
        if (this.hasEnded) this.isEnding = true;
        break;
      }
      this.serve(request);
      if (this.session.isAuthenticated) this.stopTimeout();
    }
    if (this.isEnding) this.closeIfDrained();
    else if (this.isFull) this.socket.pause();
    else this.socket.resume();
    if (this.isWaitingForClient) this.startTimeout();
    this.reportMemory();
  }

  private get isFull(): boolean {
    return this.replies.isFull || this.store.isFull;
  }

  private nextRequest(): RespRequest | undefined {
    const { isAuthenticated } = this.session;
    try {
      return this.parser.next(isAuthenticated ? REQUEST_BYTES_MAX : UNAUTHENTICATED_BYTES_MAX);
    } catch (problem) {
      if (!(problem instanceof ProtocolError)) throw problem;
      this.reserveReply(0).respond(error(`ERR Protocol error: ${problem.message}`));
      this.isEnding = true;
      return undefined;
    }
  }

  private serve(request: RespRequest): void {
    const { args, rejection } = request;
    const { session, store } = this;
    const { server, requests, clock } = this.context;
    const name = parseKeyword(args[0]);
    if (HTTP_REQUEST.test(name)) {
      this.isEnding = true;
      this.socket.destroy();
      return;
    }
    requests.add();
    const { protocol } = session;
    const { hold, respond } = this.reserveReply(
      requestBytes(request),
      COMMANDS.get(name)?.isUnordered,
    );
    const now = clock.wallMs;
    dispatchRequest(
      { name, args, protocol, session, store, server, now, hold, respond },
      rejection,
    );
    if (session.hasQuit) this.isEnding = true;
  }

  /**
   * Reserves this request's position in the reply queue, and counts `bytes` toward the connection's
   * memory usage until the reply is ready.
   */
  private reserveReply(bytes: number, isUnordered = false): Pick<CommandCall, 'hold' | 'respond'> {
    const enqueue = isUnordered ? this.replies.reserveUnordered() : this.replies.reserve();
    let held = bytes;
    this.requestBytes += bytes;
    return {
      hold: (more) => {
        held += more;
        this.requestBytes += more;
        this.reportMemory();
      },
      respond: (reply) => {
        this.requestBytes -= held;
        if (!this.socket.isDestroyed) enqueue(reply);
        this.reportMemory();
        this.scheduleSend();
      },
    };
  }

  private closeIfDrained(): void {
    if (this.replies.isEmpty && this.socket.isWritable) this.socket.end();
  }

  /**
   * Whether the server is waiting for the client to authenticate, finish a request or read its
   * replies.
   */
  private get isWaitingForClient(): boolean {
    if (!this.session.isAuthenticated || this.socket.needsDrain) return true;
    return this.isEnding ? this.replies.isEmpty : !this.isFull && this.parser.hasPartialRequest;
  }

  private startTimeout(): void {
    if (this.socket.isDestroyed) return;
    this.cancelTimeout ??= this.context.clock.after(this.context.timeoutMs, () => {
      this.socket.destroy();
    });
  }

  private stopTimeout(): void {
    this.cancelTimeout?.();
    this.cancelTimeout = undefined;
  }
}
