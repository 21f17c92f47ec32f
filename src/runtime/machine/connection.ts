/** One end of a TCP connection. */

import type { Address } from '../../host/base/address';
import { isOrdered, SEGMENT_KIND, type Segment } from '../../host/base/segment';
import { byteStringOf, bytesOf } from '../../node/redis/protocol/byte-string';
import { ipOf } from './addresses';
import type { CallDetails, SocketCalls } from './calls';
import type { CallFault, Defer, Lan, OpenConnection } from './lan';
import type {
  Accept,
  HostSocket,
  SocketCaller,
  SocketChange,
  SocketEvents,
  SystemCall,
  WriteLabel,
} from './system-calls';

const SEGMENT_BYTES_MAX = 0xffff;
const LABEL_LENGTH_MAX = 200;
/** A writer waits while more than `WINDOW_BYTES` are unread. A `window` segment frees half of them. */
const WINDOW_BYTES = 1 << 20;
const CREDIT_BYTES = WINDOW_BYTES / 2;
/** One in this many reads returns only a part of the bytes that have arrived. */
const SPLIT_ODDS = 4;
/** One in this many connections to a crashed process is reset. The others end. */
const RESET_ODDS = 2;
/** Node.js has Linux send ten keep-alive probes, a second apart. */
const PROBE_TIMEOUT_MS = 10_000;
/** Linux gives up on a connect after six retries, and on data after fifteen. */
const TIMEOUT_SECONDS = { connect: 127, data: 924 };

type Failure = Parameters<SocketEvents['failed']>[0];
type Content = Pick<Segment, 'type'> & Partial<Pick<Segment, 'data' | 'label' | 'summary'>>;
/** A fault can delay a write on its way. */
type Outgoing = Content & { readonly defer?: Defer | undefined };

/** The TCP stack that holds a connection. */
export interface Owner {
  readonly calls: SocketCalls;
  readonly lan: Lan;
  readonly connections: Map<string, Connection>;
  /** The connections with segments to send, which may be the last ones of a forgotten connection. */
  readonly unflushed: Set<Connection>;
  transmit(to: Address, segment: Segment, defer?: Defer): void;
}

/** It outlives its socket until the peer has closed too. */
export class Connection implements HostSocket, OpenConnection {
  readonly addresses: HostSocket['addresses'];
  /** Faults and reports see such a connection as Redis commands, and so not as system calls. */
  readonly isWithStore: boolean;
  isForgotten = false;
  /** The address that this end has connected to, if it is a loopback address. */
  loopback: string | undefined;
  writeError: HostSocket['writeError'];
  /** Undefined once the socket is closed. */
  private events: SocketEvents | undefined;
  /** The other end, once that has accepted the connection. */
  other: Connection | undefined;
  /** The line that input is attributed to: that of the server, or of a client's latest request. */
  private site: SystemCall['site'];
  private isServer = false;
  private isEstablished = false;
  private hasSentEnd = false;
  private hasReceivedEnd = false;
  private isReset = false;
  private hasCrashed = false;
  isPaused = false;
  private keepAliveMs: number | undefined;
  private cancelKeepAlive: (() => void) | undefined;
  /** What this turn has written. It leaves when the turn ends, in as few segments as possible. */
  private readonly outbox: Outgoing[] = [];
  /** The ordered segments that this end has sent, and those that the other has got. */
  private sent = 0;
  private acknowledged = 0;
  private hasHeard = false;
  private secondsUnanswered = 0;
  private bytesWritten = 0;
  private bytesUnread = 0;
  /** The segments that overtook an earlier one, by sequence number. */
  private readonly early = new Map<number, Segment>();
  private received = 0;
  /** What has arrived for the socket: bytes, and then perhaps the end of the stream. */
  private inbox = '';
  private inboxLabel: string | undefined;
  private last: 'end' | Failure | 'reported' | undefined;
  private bytesRead = 0;
  /** The bytes that have arrived, and the most that can, once the writer has closed or crashed. */
  private bytesReceived = 0;
  private bytesAccepted = Infinity;

  constructor(
    private readonly owner: Owner,
    private readonly id: string,
    private readonly localPort: number,
    readonly peer: Address,
    private readonly remotePort: number,
    /** Whether both ends take the other for the same computer. */
    readonly isLocal: boolean,
  ) {
    const { self } = owner.calls.hardware;
    const [localAddress, remoteAddress] = isLocal
      ? ['127.0.0.1', '127.0.0.1']
      : [ipOf(self), ipOf(peer)];
    this.addresses = { localAddress, localPort, remoteAddress, remotePort };
    this.isWithStore = [self, peer].some((end) => owner.lan.options.store?.has(end));
    owner.connections.set(`${id} ${localPort}`, this);
  }

  get caller(): SocketCaller {
    return this.owner.calls.caller;
  }

  connect(events: SocketEvents): void {
    this.events = events;
    this.site = this.caller.site();
    const describe = () => ({ ...this.describe(), isRequest: true });
    this.call('connect', describe, (fault) => {
      this.send({ type: 'connect' }, fault?.defer);
    });
  }

  /** @param listener returns the server, which may close before a paused process accepts */
  accept(
    listener: () => Accept<Connection> | undefined,
    site: SystemCall['site'],
    client?: Connection,
  ): void {
    this.isEstablished = this.isServer = this.hasHeard = true;
    this.site = site;
    this.other = client;
    if (client !== undefined) client.other = this;
    this.send({ type: 'accept' });
    this.whenRunning(() => {
      const accept = listener();
      if (accept === undefined) this.reset();
      else this.call('accept', this.describe, () => void (this.events = accept(this)));
    });
  }

  write(bytes: Uint8Array, _origins: unknown, given?: WriteLabel): void {
    const data = byteStringOf(bytes);
    const site = this.caller.site();
    const label = given?.name.slice(0, LABEL_LENGTH_MAX);
    const summary = given?.summary?.slice(0, LABEL_LENGTH_MAX);
    if (!this.isServer) this.site = site;
    const isRequest = !this.isServer;
    const describe = () => ({ ...this.describe(), site, label, summary, data, isRequest });
    const send = (fault?: CallFault) => {
      if (this.isReset) return;
      this.bytesWritten += data.length;
      this.bytesUnread += data.length;
      const previous = given === undefined && !fault ? this.outbox.pop() : undefined;
      const content = { type: 'data', label, summary, defer: fault?.defer } as const;
      this.enqueue({ ...content, ...previous, data: (previous?.data ?? '') + data });
    };
    if (!this.isReset) this.call('send', describe, send, this.abort);
    if (this.isReset) this.writeError = this.hasReceivedEnd ? 'EPIPE' : 'ECONNRESET';
  }

  /** Returns the segment that tells the peer, unless that no longer waits for this end. */
  onCrashed(): Segment | undefined {
    this.hasCrashed = true;
    this.discardUnsent();
    if (this.hasSentEnd || this.other?.isReset === true) return undefined;
    return { ...this.segmentOf({ type: 'close' }), sequence: this.sent };
  }

  get traffic(): number | undefined {
    const isOpen = this.isEstablished && this.events !== undefined && !this.isReset;
    return isOpen && !this.isWithStore ? this.sent + this.received : undefined;
  }

  get isHalfOpen(): boolean {
    const isGone = this.other !== undefined && (this.other.hasCrashed || this.other.isReset);
    return isGone && this.events !== undefined && !this.isReset && !this.hasReceivedEnd;
  }

  pendingRead(): SystemCall {
    const host = this.owner.calls.hardware.self;
    return { host, name: 'receive', site: undefined, ...this.describe(), isIdle: true };
  }

  interruptRead(fault: () => CallFault | undefined): void {
    this.inTurn(() => this.owner.calls.inject(this.pendingRead(), fault(), this.abort));
  }

  /** The stream can end in order only if none of its segments is missing. */
  closeHalfOpen(): void {
    this.inTurn(() => {
      if (!this.isHalfOpen) return;
      const isComplete = this.other!.sent === this.received && !this.other!.isReset;
      const segment = this.segmentOf({ type: isComplete ? 'close' : 'reset' });
      this.handle({ ...segment, sequence: this.received });
    });
  }

  /** Unlike a crash, an exit ends the stream in order if all input has been read. */
  closeAtExit(): void {
    // The process has not chosen to give up on its requests, so a report must not say so.
    if (!this.isFull) {
      this.events = undefined;
      this.close();
    }
    this.flush();
  }

  /** Applies the timeouts of Linux. A paused peer has acknowledged its input, so it gets a probe. */
  onSecond(): void {
    const isWaiting = !this.hasHeard || this.acknowledged < this.sent;
    this.secondsUnanswered = isWaiting ? this.secondsUnanswered + 1 : 0;
    const limit = this.hasHeard
      ? TIMEOUT_SECONDS.data - PROBE_TIMEOUT_MS / 1000
      : TIMEOUT_SECONDS.connect;
    if (this.secondsUnanswered !== limit) return;
    this.cancelKeepAlive?.();
    const expire = this.hasHeard ? this.probe.bind(this, true) : this.timeOut;
    this.cancelKeepAlive = this.owner.calls.hardware.setTimer(0, expire);
  }

  /** A write to a connection that was reset fails instead of completing. */
  get isFull(): boolean {
    return this.isReset || this.bytesUnread > WINDOW_BYTES;
  }

  end(): void {
    if (this.hasSentEnd || this.isReset || !this.isEstablished) return;
    this.hasSentEnd = true;
    this.enqueue({ ...this.outbox.pop(), type: 'end' });
    if (this.hasReceivedEnd) this.forget();
  }

  close(cancelsEnd = false): void {
    this.trace('closed');
    this.events = undefined;
    this.setKeepAlive(undefined);
    this.discardUnsent();
    if (this.inbox === '') this.end();
    else {
      if (cancelsEnd && this.outbox.at(-1)?.type === 'end')
        this.enqueue({ ...this.outbox.pop(), type: 'data' });
      this.reset();
    }
  }

  reset(): void {
    if (this.isReset) return;
    this.isReset = true;
    this.enqueue({ type: 'reset' });
    this.forget();
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    if (!isPaused) this.readLater();
  }

  setKeepAlive(periodMs: number | undefined): void {
    const { hardware } = this.owner.calls;
    this.cancelKeepAlive?.();
    this.keepAliveMs = periodMs;
    if (periodMs === undefined || this.peer === hardware.self || this.isForgotten) return;
    this.cancelKeepAlive = hardware.setTimer(periodMs, this.probe.bind(this, false));
  }

  receive(segment: Segment): void {
    this.hasHeard = true;
    this.secondsUnanswered = 0;
    this.setKeepAlive(this.keepAliveMs);
    if (segment.type === 'probe') this.send({ type: 'alive' });
    else if (segment.type !== 'alive') this.whenRunning(this.handle.bind(this, segment));
  }

  private handle(segment: Segment): void {
    const { type } = segment;
    if (type === 'close') this.handle({ ...segment, type: this.outcomeOfCrash() });
    else if (isOrdered(segment)) {
      this.early.set(segment.sequence, segment);
      for (let next; (next = this.early.get(this.received)) !== undefined;) {
        this.early.delete(this.received++);
        if (this.other) {
          this.other.acknowledged = this.received;
          this.other.secondsUnanswered = 0;
        }
        this.receiveInOrder(next);
      }
    } else if (type === 'window') {
      this.bytesUnread -= CREDIT_BYTES;
      if (!this.isFull) this.events?.drained();
    } else this.fail(type === 'refuse' ? 'ECONNREFUSED' : 'ECONNRESET');
    this.readLater();
  }

  /** The kernel of a paused process still answers, but the process learns of it only on resuming. */
  private whenRunning(job: () => void): void {
    if (this.owner.lan.options.isPaused?.(this.owner.calls.hardware.self) === true)
      this.inTurn(job);
    else job();
  }

  private inTurn(job: () => void): void {
    const { hardware, caller } = this.owner.calls;
    hardware.setTimer(0, caller.turn.bind(caller, job));
  }

  /** While data is unacknowledged, Linux applies the timeout for data and not that of keep-alive. */
  private probe(isForData: boolean): void {
    this.send({ type: 'probe' });
    this.cancelKeepAlive = this.owner.calls.hardware.setTimer(PROBE_TIMEOUT_MS, () => {
      if (isForData || this.acknowledged === this.sent) this.timeOut();
    });
  }

  private readonly timeOut = (): void => {
    if (!this.hasHeard) this.owner.lan.refusals.add(`${this.describe().target} never answered`);
    this.caller.turn(this.fail.bind(this, 'ETIMEDOUT'));
  };

  /** Resets both ends, as a firewall or a load balancer can. */
  readonly abort = (): void => {
    this.inbox = '';
    this.enqueue({ type: 'reset' });
    this.fail('ECONNRESET');
  };

  /** Bytes beyond the window have not left the process, although the simulation has sent them. */
  private discardUnsent(): void {
    this.other?.keepOnly(this.bytesWritten - Math.max(0, this.bytesUnread - WINDOW_BYTES));
  }

  private keepOnly(bytes: number): void {
    this.bytesAccepted = Math.min(this.bytesAccepted, bytes);
    const excess = Math.min(this.bytesReceived - this.bytesAccepted, this.inbox.length);
    if (excess <= 0) return;
    this.inbox = this.inbox.slice(0, -excess);
    this.bytesReceived -= excess;
  }

  /** Linux resets if the process left input unread, which is certain while a writer waits. */
  private outcomeOfCrash(): 'end' | 'reset' {
    return this.isFull || this.owner.calls.hardware.random.below(RESET_ODDS) === 0
      ? 'reset'
      : 'end';
  }

  private receiveInOrder({ type, data, label }: Segment): void {
    if (this.inbox === '') this.inboxLabel = label;
    if (type === 'accept') {
      this.isEstablished = true;
      if (this.events === undefined) this.end();
      else this.events.connected();
    } else if (this.events === undefined && data !== '') this.reset();
    else {
      this.inbox += data;
      this.bytesReceived += data.length;
      this.keepOnly(this.bytesAccepted);
    }
    if (type !== 'end') return;
    this.hasReceivedEnd = true;
    this.last = 'end';
    if (this.hasSentEnd) this.forget();
  }

  /** A socket learns of a failure when it next reads or writes. */
  private fail(code: Failure): void {
    this.trace(code);
    if (!this.isEstablished) this.events?.failed(code);
    else if (this.isFull) this.events?.failed(code, 'write');
    else this.last ??= code;
    this.isReset = true;
    this.forget();
    this.readLater();
  }

  /** Hands over one chunk, so that the jobs which it causes run before the next one. */
  private readonly read = (): void => {
    const { events, inbox, last } = this;
    if (events === undefined || this.isPaused) return;
    if (inbox === '') {
      if (last === 'end') this.trace('ended');
      if (last === 'end') events.ended();
      else if (last !== undefined && last !== 'reported') events.failed(last);
      this.last &&= 'reported';
      return;
    }
    let length = this.lengthOfRead(Math.min(inbox.length, SEGMENT_BYTES_MAX));
    const describe = () => ({
      ...this.describe(),
      label: this.inboxLabel,
      data: inbox.slice(0, length),
    });
    const receive = (fault?: CallFault) => {
      if (this.inbox === '') return undefined;
      if (fault?.kind === 'split-read') length = Math.max(1, length - (length >> 2) - 1);
      this.inbox = inbox.slice(length);
      events.data(bytesOf(inbox.slice(0, length)));
      return { count: length, available: inbox.length };
    };
    this.call('receive', describe, receive, this.abort);
    for (this.bytesRead += length; this.bytesRead >= CREDIT_BYTES; this.bytesRead -= CREDIT_BYTES)
      this.send({ type: 'window' });
    this.readLater();
  };

  /** Without splits, this still draws their numbers, so that the node's later draws stay the same. */
  private lengthOfRead(available: number): number {
    const { random } = this.owner.calls.hardware;
    const draw = (left: number) => (random.below(SPLIT_ODDS) === 0 ? 1 + random.below(left) : left);
    if (this.owner.lan.options.splitsReads) return draw(available);
    for (let left = available; left > 0;) left -= draw(left);
    return available;
  }

  private readLater(): void {
    this.caller.whenIdle(this.read);
  }

  private readonly describe = (): CallDetails => {
    const name = this.owner.lan.options.nameOf(this.peer);
    const target = this.isServer ? name : `${name}:${this.remotePort}`;
    return { target, connection: this.id, site: this.site };
  };

  private readonly call: SocketCalls['make'] = (name, describe, perform, reset) =>
    this.isWithStore ? perform() : this.owner.calls.make(name, describe, perform, reset);

  private trace(change: SocketChange): void {
    if (this.events === undefined || this.isReset || this.isWithStore) return;
    this.owner.lan.tracer?.onSocket(change, { site: undefined, ...this.describe() });
  }

  private send(content: Content, defer?: Defer): void {
    this.owner.transmit(this.peer, this.segmentOf(content), defer);
  }

  private segmentOf(content: Content): Segment {
    const { id: connection, remotePort: port, localPort: sourcePort } = this;
    const sequence = isOrdered(content) ? this.sent++ : 0;
    return { kind: SEGMENT_KIND, connection, port, sourcePort, sequence, data: '', ...content };
  }

  private enqueue(content: Outgoing): void {
    this.outbox.push(content);
    this.owner.unflushed.add(this);
    this.caller.whenIdle(this.flush);
  }

  readonly flush = (): void => {
    this.owner.unflushed.delete(this);
    for (const { data = '', defer, ...content } of this.outbox.splice(0)) {
      let start = 0;
      for (; data.length - start > SEGMENT_BYTES_MAX; start += SEGMENT_BYTES_MAX)
        this.send(
          { ...content, type: 'data', data: data.slice(start, start + SEGMENT_BYTES_MAX) },
          defer,
        );
      if (data !== '' || content.type !== 'data')
        this.send({ ...content, data: data.slice(start) }, defer);
    }
  };

  private forget(): void {
    this.isForgotten = true;
    this.cancelKeepAlive?.();
    this.owner.connections.delete(`${this.id} ${this.localPort}`);
  }
}
