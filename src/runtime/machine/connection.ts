/** One end of a TCP connection. */

import type { Address } from '../../host/base/address';
import { isOrdered, SEGMENT_KIND, type Segment } from '../../host/base/segment';
import { byteStringOf, bytesOf } from '../../node/redis/protocol/byte-string';
import { ipOf } from './addresses';
import type { CallDetails, Calls } from './calls';
import type { Lan } from './lan';
import type { Accept, HostSocket, SocketEvents, SystemCall, WriteLabel } from './system-calls';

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

type Failure = Parameters<SocketEvents['failed']>[0];
type Content = Pick<Segment, 'type'> & Partial<Pick<Segment, 'data' | 'label' | 'summary'>>;

/** The TCP stack that holds a connection. */
export interface Owner {
  readonly calls: Calls;
  readonly lan: Lan;
  readonly connections: Map<string, Connection>;
  transmit(to: Address, segment: Segment): void;
}

/** It outlives its socket until the peer has closed too. */
export class Connection implements HostSocket {
  readonly addresses: NonNullable<HostSocket['addresses']>;
  /** Undefined once the socket is closed. */
  private events: SocketEvents | undefined;
  /** The other end, once that has accepted the connection. */
  private other: Connection | undefined;
  /** The line that input is attributed to: that of the server, or of a client's latest request. */
  private site: SystemCall['site'];
  private isServer = false;
  private isEstablished = false;
  private hasSentEnd = false;
  private hasReceivedEnd = false;
  private isReset = false;
  private isForgotten = false;
  private isPaused = false;
  private keepAliveMs: number | undefined;
  private cancelKeepAlive: (() => void) | undefined;
  /** What this turn has written. It leaves when the turn ends, in as few segments as possible. */
  private readonly outbox: Content[] = [];
  private sent = 0;
  private bytesUnread = 0;
  /** The segments that overtook an earlier one, by sequence number. */
  private readonly early = new Map<number, Segment>();
  private received = 0;
  /** What has arrived for the socket: bytes, and then perhaps the end of the stream. */
  private inbox = '';
  private inboxLabel: string | undefined;
  private last: 'end' | Failure | 'reported' | undefined;
  private bytesRead = 0;

  constructor(
    private readonly owner: Owner,
    private readonly id: string,
    private readonly localPort: number,
    readonly peer: Address,
    private readonly remotePort: number,
  ) {
    const { self } = owner.calls.hardware;
    const [localAddress, remoteAddress] =
      peer === self ? ['127.0.0.1', '127.0.0.1'] : [ipOf(self), ipOf(peer)];
    this.addresses = { localAddress, localPort, remoteAddress, remotePort };
    owner.connections.set(`${id} ${localPort}`, this);
  }

  connect(events: SocketEvents): void {
    this.events = events;
    this.site = this.owner.calls.caller.site();
    this.owner.calls.make('connect', this.describe, () => {
      this.send({ type: 'connect' });
    });
  }

  accept(accept: Accept, site: SystemCall['site'], client: Connection | undefined): void {
    [this.isEstablished, this.isServer, this.site, this.other] = [true, true, site, client];
    if (client !== undefined) client.other = this;
    this.send({ type: 'accept' });
    this.owner.calls.make('accept', this.describe, () => {
      this.events = accept(this);
    });
  }

  write(bytes: Uint8Array, _origins: unknown, given?: WriteLabel): void {
    if (this.isReset) {
      this.events?.failed(this.hasReceivedEnd ? 'EPIPE' : 'ECONNRESET', 'write');
      return;
    }
    const { calls } = this.owner;
    const [data, site] = [byteStringOf(bytes), calls.caller.site()];
    const label = given?.name.slice(0, LABEL_LENGTH_MAX);
    if (!this.isServer) this.site = site;
    const describe = () => ({ ...this.describe(), site, label, data });
    calls.make('send', describe, () => {
      this.bytesUnread += data.length;
      const previous = given === undefined ? this.outbox.pop() : undefined;
      const summary = given?.summary?.slice(0, LABEL_LENGTH_MAX);
      this.enqueue({
        type: 'data',
        label,
        summary,
        ...previous,
        data: (previous?.data ?? '') + data,
      });
    });
  }

  /** Whether the peer would still wait for this end if its process crashed. */
  get isOpen(): boolean {
    return !this.hasSentEnd && this.other?.isReset !== true;
  }

  closingSegment(): Segment {
    return { ...this.segmentOf({ type: 'close' }), sequence: this.sent };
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
    if (!isPaused) this.readLater();
  }

  setKeepAlive(periodMs: number | undefined): void {
    const { hardware, caller } = this.owner.calls;
    this.cancelKeepAlive?.();
    this.keepAliveMs = periodMs;
    if (periodMs === undefined || this.peer === hardware.self || this.isForgotten) return;
    this.cancelKeepAlive = hardware.setTimer(periodMs, () => {
      this.send({ type: 'probe' });
      this.cancelKeepAlive = hardware.setTimer(PROBE_TIMEOUT_MS, () => {
        caller.turn(this.fail.bind(this, 'ETIMEDOUT'));
      });
    });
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
    this.readLater();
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
    this.readLater();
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
    const { calls } = this.owner;
    const { random } = calls.hardware;
    const available = Math.min(inbox.length, SEGMENT_BYTES_MAX);
    const length = random.below(SPLIT_ODDS) === 0 ? 1 + random.below(available) : available;
    const data = inbox.slice(0, length);
    const describe = () => ({ ...this.describe(), label: this.inboxLabel, data });
    calls.make('receive', describe, () => {
      this.inbox = inbox.slice(length);
      events.data(bytesOf(data));
    });
    for (this.bytesRead += length; this.bytesRead >= CREDIT_BYTES; this.bytesRead -= CREDIT_BYTES)
      this.send({ type: 'window' });
    this.readLater();
  };

  private readLater(): void {
    this.owner.calls.caller.whenIdle(this.read);
  }

  private readonly describe = (): CallDetails => {
    const name = this.owner.lan.options.nameOf(this.peer);
    const target = this.isServer ? name : `${name}:${this.remotePort}`;
    return { target, connection: this.id, site: this.site };
  };

  private send(content: Content): void {
    this.owner.transmit(this.peer, this.segmentOf(content));
  }

  private segmentOf(content: Content): Segment {
    const { id: connection, remotePort: port, localPort: sourcePort } = this;
    const sequence = isOrdered(content) ? this.sent++ : 0;
    return { kind: SEGMENT_KIND, connection, port, sourcePort, sequence, data: '', ...content };
  }

  private enqueue(content: Content): void {
    this.outbox.push(content);
    this.owner.calls.caller.whenIdle(this.flush);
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
    this.cancelKeepAlive?.();
    this.owner.connections.delete(`${this.id} ${this.localPort}`);
  }
}
