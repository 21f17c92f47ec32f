import type { Duplex } from 'node:stream';
import { AnswerQueue } from './answer-queue';
import type { ClientMemory } from './client-memory';
import { type Call, wordOf } from './command';
import type { OrderedStore } from './ordered-store';
import { error } from './reply';
import { bytesOf, ProtocolError, type Request, RequestParser } from './request-parser';
import { serveRequest } from './serve-request';
import type { ServerFacts } from './server-facts';
import type { Session } from './session';

/** Leaves room for an MSET with several maximum-size values. */
const REQUEST_BYTES_MAX = 16_777_216;
/** Unauthenticated clients need only short requests, such as AUTH and HELLO. */
const STRANGERS_REQUEST_BYTES_MAX = 16_384;
/** Detects HTTP requests. As in Redis, this blocks cross-protocol attacks from web pages. */
const OF_WEB_PAGES = /^(?:post$|host:)/;

/** Serves the requests of one client, as many at once as its limits allow. */
export class Connection {
  private parser = new RequestParser();
  private readonly answers = new AnswerQueue();
  /** Memory of the unanswered requests. They keep running after the client disconnects, unless it was evicted. */
  private requestBytes = 0;
  private isEvicted = false;
  private willSend = false;
  /** The client has closed its side of the connection. */
  private hasEnded = false;
  /** No more requests are read, and the connection closes once the pending replies are sent. */
  private isEnding = false;
  private patience: NodeJS.Timeout | undefined;

  /**
   * @param timeoutMs how long the client may stall while authenticating, sending a request or
   * reading replies
   */
  constructor(
    private readonly socket: Duplex,
    private readonly session: Session,
    private readonly store: OrderedStore,
    private readonly memory: ClientMemory,
    private readonly server: ServerFacts,
    private readonly patienceMs: number,
  ) {
    socket.on('data', (chunk: Buffer) => {
      if (this.isEnding) return;
      this.parser.push(chunk);
      this.takeRequests();
    });
    socket.on('end', () => {
      this.hasEnded = true;
      this.goOn();
    });
    socket.on('drain', () => {
      this.stopPatience();
      this.goOn();
    });
    socket.on('close', () => {
      this.discardBuffers();
      this.reportMemory();
    });
    // A 'close' event always follows, and its handler cleans up.
    socket.on('error', () => undefined);
  }

  /** Stops reading requests, and closes the connection after replying to those in flight. */
  end(): void {
    this.isEnding = true;
    this.goOn();
  }

  evict(): void {
    this.isEvicted = true;
    this.store.cancel();
    this.discardBuffers();
    this.socket.destroy();
  }

  private discardBuffers(): void {
    this.isEnding = true;
    this.stopPatience();
    this.parser = new RequestParser();
    this.answers.clear();
  }

  private reportMemory(): void {
    if (this.isEvicted) return;
    const { socket, parser, answers, session } = this;
    const buffered = parser.heldBytes + answers.bytes + socket.writableLength + session.heldBytes;
    this.memory.report(this, this.requestBytes + (socket.destroyed ? 0 : buffered));
  }

  /** Batches the replies from one turn of the event loop into a single write. */
  private sendSoon(): void {
    if (this.willSend) return;
    this.willSend = true;
    setImmediate(() => {
      this.willSend = false;
      this.goOn();
    });
  }

  private goOn(): void {
    this.send();
    this.takeRequests();
  }

  /** Writes the replies that are ready, until the socket applies backpressure. */
  private send(): void {
    while (this.socket.writable && !this.socket.writableNeedDrain) {
      const text = this.answers.take();
      if (text === '') return;
      this.socket.write(text, 'latin1');
    }
  }

  /**
   * Does not send replies, so a deep pipeline fills the reply queue and yields to other
   * connections.
   */
  private takeRequests(): void {
    while (!this.isEnding && !this.isFull) {
      const request = this.nextRequest();
      if (request === undefined) {
        if (this.hasEnded) this.isEnding = true;
        break;
      }
      this.serve(request);
      if (this.session.isAuthenticated) this.stopPatience();
    }
    if (this.isEnding) this.endOnceAnswered();
    else if (this.isFull) this.socket.pause();
    else if (this.socket.isPaused()) this.socket.resume();
    if (this.isClientsTurn) this.startPatience();
    this.reportMemory();
  }

  private get isFull(): boolean {
    return this.answers.isFull || this.store.isFull;
  }

  private nextRequest(): Request | undefined {
    const { isAuthenticated } = this.session;
    try {
      return this.parser.next(isAuthenticated ? REQUEST_BYTES_MAX : STRANGERS_REQUEST_BYTES_MAX);
    } catch (problem) {
      if (!(problem instanceof ProtocolError)) throw problem;
      this.expectAnswer(0).answer(error(`ERR Protocol error: ${problem.message}`));
      this.isEnding = true;
      return undefined;
    }
  }

  private serve(request: Request): void {
    const { words, refusal } = request;
    const { session, store, server } = this;
    const name = wordOf(words[0]);
    if (OF_WEB_PAGES.test(name)) {
      this.isEnding = true;
      this.socket.destroy();
      return;
    }
    server.requests.add();
    const { protocol } = session;
    const { hold, answer } = this.expectAnswer(bytesOf(request));
    serveRequest({ name, words, protocol, session, store, server, hold, answer }, refusal);
    if (session.hasQuit) this.isEnding = true;
  }

  /** Reserves the next slot in the reply queue, and charges `bytes` until the reply is ready. */
  private expectAnswer(bytes: number): Pick<Call, 'hold' | 'answer'> {
    const enqueue = this.answers.expect();
    let held = bytes;
    this.requestBytes += bytes;
    return {
      hold: (more) => {
        held += more;
        this.requestBytes += more;
        this.reportMemory();
      },
      answer: (reply) => {
        this.requestBytes -= held;
        if (!this.socket.destroyed) enqueue(reply);
        this.reportMemory();
        this.sendSoon();
      },
    };
  }

  private endOnceAnswered(): void {
    if (!this.answers.isEmpty || !this.socket.writable) return;
    this.socket.end(() => {
      this.socket.destroy();
    });
  }

  /**
   * Whether the server is waiting for the client to authenticate, finish a request or read its
   * replies.
   */
  private get isClientsTurn(): boolean {
    if (!this.session.isAuthenticated || this.socket.writableNeedDrain) return true;
    return this.isEnding ? this.answers.isEmpty : !this.isFull && this.parser.isWithinRequest;
  }

  private startPatience(): void {
    if (this.socket.destroyed) return;
    this.patience ??= setTimeout(() => {
      this.socket.destroy();
    }, this.patienceMs);
  }

  private stopPatience(): void {
    clearTimeout(this.patience);
    this.patience = undefined;
  }
}
