/** The connections behind a plug-in's module `net`. Their segments are the plug-in's messages. */

import { isOrdered, rejectionOf, SEGMENT_KIND, type Segment } from '../../host/base/segment';
import type {
  HostListener,
  HostSocket,
  SocketEvents,
  WriteLabel,
} from '../process-types';
import { program } from '../process/current-realm';
import { callHost } from '../process/execution';
import { type Timeout, timerFunctions } from '../process/timers';
import { addressOf, ipOf, LOOPBACK } from './addresses';
import { type Boot, current, lastJobs } from '../../plugins/async/boot';

const SEGMENT_BYTES_MAX = 0xffff;
const ARGUMENTS_MAX = 8192;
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
/** The range of Linux. */
const EPHEMERAL_PORTS = { first: 32768, count: 28232 };

type Accept = (socket: HostSocket) => SocketEvents;
type Failure = Parameters<SocketEvents['failed']>[0];
type Content = Pick<Segment, 'type'> & Partial<Pick<Segment, 'data' | 'label' | 'summary'>>;

const stacks = new WeakMap<Boot, TcpStack>();

/** Returns the TCP state of the running boot. */
export function tcp(): TcpStack {
  if (!stacks.has(current)) stacks.set(current, new TcpStack());
  return stacks.get(current)!;
}

class TcpStack {
  private readonly listeners = new Map<number, Accept>();
  /** By connection and local port, because a node can hold both ends. */
  readonly ends = new Map<string, End>();
  private portsUsed = 0;

  listen(wanted: number, accept: Accept): HostListener | undefined {
    const port = wanted || this.freePort();
    if (this.listeners.has(port)) return undefined;
    this.listeners.set(port, accept);
    return { port, close: () => void this.listeners.delete(port) };
  }

  connect(name: string, port: number, events: SocketEvents): HostSocket | undefined {
    const { self, boot } = current.host;
    const isLoopback = LOOPBACK.test(name);
    const peer = isLoopback ? self : addressOf(name);
    if (peer === undefined) return undefined;
    if (peer !== self && program.plugin?.importsTcp !== true)
      throw new TypeError(`to connect to ${name}, add an import of node:net to the plug-in`);
    const sourcePort = this.freePort();
    const end = new End(this, `n${self}.${boot}.${this.portsUsed}`, sourcePort, peer, port);
    end.events = events;
    end.send({ type: 'connect' });
    return end;
  }

  receive(from: number, segment: Segment): void {
    const { type, connection, port, sourcePort } = segment;
    const accept = type === 'connect' ? this.listeners.get(port) : undefined;
    const known = type === 'connect' ? undefined : this.ends.get(`${connection} ${port}`);
    if (accept !== undefined) new End(this, connection, port, from, sourcePort).open(accept);
    else if (known !== undefined) known.receive(segment);
    else this.transmit(from, rejectionOf(segment));
  }

  /** What a node sends to itself stays off the network, so it needs no time and no step. */
  transmit(to: number, segment: Segment | undefined): void {
    const { host, nodes } = current;
    if (segment === undefined) return;
    if (to === host.self) timerFunctions.setImmediate(this.receive.bind(this, to, segment));
    // Shrinking removes nodes that a fixed list of peers may still name.
    else if (to <= nodes.length) callHost(host.send.bind(host, to, segment));
  }

  private freePort(): number {
    const port = EPHEMERAL_PORTS.first + (this.portsUsed++ % EPHEMERAL_PORTS.count);
    return this.listeners.has(port) ? this.freePort() : port;
  }
}

/** One end of a connection. It outlives its socket until the peer has closed too. */
class End implements HostSocket {
  readonly addresses: NonNullable<HostSocket['addresses']>;
  /** Undefined once the socket is closed. */
  events: SocketEvents | undefined;
  private isEstablished = false;
  private hasSentEnd = false;
  private hasReceivedEnd = false;
  private isReset = false;
  private isForgotten = false;
  private isPaused = false;
  private keepAliveMs: number | undefined;
  private keepAliveTimer: Timeout | undefined;
  /** What this turn has written. It leaves when the turn ends, in as few segments as possible. */
  private readonly outbox: Content[] = [];
  private sent = 0;
  private bytesUnread = 0;
  /** The segments that overtook an earlier one, by sequence number. */
  private readonly early = new Map<number, Segment>();
  private received = 0;
  /** What has arrived for the socket: bytes, and then perhaps the end of the stream. */
  private inbox = '';
  private last: 'end' | Failure | 'reported' | undefined;
  private bytesRead = 0;

  constructor(
    private readonly stack: TcpStack,
    private readonly connection: string,
    private readonly localPort: number,
    private readonly peer: number,
    private readonly remotePort: number,
  ) {
    const { self } = current.host;
    const [localAddress, remoteAddress] =
      peer === self ? ['127.0.0.1', '127.0.0.1'] : [ipOf(self), ipOf(peer)];
    this.addresses = { localAddress, localPort, remoteAddress, remotePort };
    stack.ends.set(`${connection} ${localPort}`, this);
  }

  open(accept: Accept): void {
    this.isEstablished = true;
    this.send({ type: 'accept' });
    this.events = accept(this);
  }

  write(bytes: Uint8Array, _origins: unknown, label?: WriteLabel): void {
    if (this.isReset) {
      this.events?.failed(this.hasReceivedEnd ? 'EPIPE' : 'ECONNRESET', 'write');
      return;
    }
    let data = '';
    // Several times faster than the `Buffer` of the runtime.
    for (let i = 0; i < bytes.length; i += ARGUMENTS_MAX)
      data += String.fromCharCode.apply(null, bytes.subarray(i, i + ARGUMENTS_MAX) as never);
    this.bytesUnread += data.length;
    const previous = label === undefined ? this.outbox.pop() : undefined;
    this.enqueue({
      type: 'data',
      label: label?.name.slice(0, LABEL_LENGTH_MAX),
      summary: label?.summary?.slice(0, LABEL_LENGTH_MAX),
      ...previous,
      data: (previous?.data ?? '') + data,
    });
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

  close(): void {
    this.events = undefined;
    this.setKeepAlive(undefined);
    if (this.inbox === '') this.end();
    else this.reset();
  }

  reset(): void {
    if (this.isReset) return;
    this.isReset = true;
    this.enqueue({ type: 'reset' });
    this.forget();
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    if (!isPaused) lastJobs.add(this.read);
  }

  setKeepAlive(periodMs: number | undefined): void {
    this.keepAliveTimer?.close();
    this.keepAliveMs = periodMs;
    if (periodMs === undefined || this.peer === current.host.self || this.isForgotten) return;
    const expire = this.fail.bind(this, 'ETIMEDOUT');
    this.keepAliveTimer = timerFunctions.setTimeout(() => {
      this.send({ type: 'probe' });
      this.keepAliveTimer = timerFunctions.setTimeout(expire, PROBE_TIMEOUT_MS);
    }, periodMs);
  }

  send(content: Content): void {
    const { connection, remotePort: port, localPort: sourcePort } = this;
    const sequence = isOrdered(content) ? this.sent++ : 0;
    const header = { kind: SEGMENT_KIND, connection, port, sourcePort, sequence };
    this.stack.transmit(this.peer, { ...header, data: '', ...content });
  }

  receive(segment: Segment): void {
    const { type } = segment;
    this.setKeepAlive(this.keepAliveMs);
    if (type === 'close') this.receive({ ...segment, type: this.outcomeOfCrash() });
    else if (isOrdered(segment)) {
      this.early.set(segment.sequence, segment);
      for (let next; (next = this.early.get(this.received)) !== undefined;) {
        this.early.delete(this.received++);
        this.receiveInOrder(next);
      }
    } else if (type === 'window') {
      this.bytesUnread -= CREDIT_BYTES;
      if (!this.isFull) this.events?.drained();
    } else if (type === 'probe') this.send({ type: 'alive' });
    else if (type !== 'alive') this.fail(type === 'refuse' ? 'ECONNREFUSED' : 'ECONNRESET');
    lastJobs.add(this.read);
  }

  /** Linux resets if the process left input unread, which is certain while a writer waits. */
  private outcomeOfCrash(): 'end' | 'reset' {
    return this.isFull || current.host.random.below(RESET_ODDS) === 0 ? 'reset' : 'end';
  }

  private receiveInOrder({ type, data }: Segment): void {
    if (type === 'accept') {
      this.isEstablished = true;
      if (this.events === undefined) this.end();
      else this.events.connected();
    } else if (this.events === undefined && data !== '') this.reset();
    else this.inbox += data;
    if (type !== 'end') return;
    this.hasReceivedEnd = true;
    this.last = 'end';
    if (this.hasSentEnd) this.forget();
  }

  /** A socket learns of a failure when it next reads or writes. */
  private fail(code: Failure): void {
    if (!this.isEstablished) this.events?.failed(code);
    else if (this.isFull) this.events?.failed(code, 'write');
    else this.last ??= code;
    this.isReset = true;
    this.forget();
    lastJobs.add(this.read);
  }

  /** Hands over one chunk, so that the jobs which it causes run before the next one. */
  private readonly read = (): void => {
    const { events, inbox, last } = this;
    if (events === undefined || this.isPaused) return;
    if (inbox === '') {
      if (last === 'end') events.ended();
      else if (last !== undefined && last !== 'reported') events.failed(last);
      this.last &&= 'reported';
      return;
    }
    const { random } = current.host;
    const available = Math.min(inbox.length, SEGMENT_BYTES_MAX);
    const length = random.below(SPLIT_ODDS) === 0 ? 1 + random.below(available) : available;
    this.inbox = inbox.slice(length);
    const bytes = new Uint8Array(length);
    for (let i = 0; i < length; i++) bytes[i] = inbox.charCodeAt(i);
    events.data(bytes);
    for (this.bytesRead += length; this.bytesRead >= CREDIT_BYTES; this.bytesRead -= CREDIT_BYTES)
      this.send({ type: 'window' });
    lastJobs.add(this.read);
  };

  private enqueue(content: Content): void {
    this.outbox.push(content);
    lastJobs.add(this.flush);
  }

  private readonly flush = (): void => {
    for (const { data = '', ...content } of this.outbox.splice(0)) {
      let start = 0;
      for (; data.length - start > SEGMENT_BYTES_MAX; start += SEGMENT_BYTES_MAX)
        this.send({ ...content, type: 'data', data: data.slice(start, start + SEGMENT_BYTES_MAX) });
      if (data !== '' || content.type !== 'data')
        this.send({ ...content, data: data.slice(start) });
    }
  };

  private forget(): void {
    this.isForgotten = true;
    this.keepAliveTimer?.close();
    this.stack.ends.delete(`${this.connection} ${this.localPort}`);
  }
}
