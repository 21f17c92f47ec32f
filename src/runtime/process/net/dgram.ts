/**
 * The module `dgram`. A datagram is one of the plug-in's messages.
 *
 * Unlike on Linux, a socket can join a multicast group before it is bound, and a sender's address
 * is always IPv4.
 */

import { Buffer } from 'buffer';
import { EventEmitter } from 'events';
import { UNNAMED_DATAGRAM } from '../../../host/base/segment';
import { MULTICAST } from '../../machine/addresses';
import type { DatagramSocket, Endpoint, Receive } from '../../machine/system-calls';
import { host } from '../current-realm';
import { keepAlive, turn } from '../event-loop';
import { callHost, execution } from '../execution';
import { bindListener } from '../failed-assertions';
import { nextTick } from '../jobs';
import { failure, invalidType, type Peer, portOf, systemError } from '../node-errors';
import { systemCall } from '../system-call';
import { timerFunctions } from '../timers';
import { rejectOptions } from '../unsupported';
import { lookup } from './dns';

type Callback = (...args: unknown[]) => void;

interface Options {
  readonly type?: unknown;
  readonly lookup?: typeof lookup;
  readonly reuseAddr?: boolean;
  readonly reusePort?: boolean;
  readonly signal?: AbortSignal;
  readonly recvBufferSize?: number;
  readonly sendBufferSize?: number;
}

const BYTES_MAX = 65507;
const TTL_MAX = 255;
/** The default of Linux, which reports twice the size that a program has set. */
const BUFFER_BYTES = 106_496;

/** Does not copy: as in Node.js, the bytes are read when the datagram leaves. */
function viewOf(part: unknown): Buffer {
  if (typeof part === 'string') return Buffer.from(part);
  if (!ArrayBuffer.isView(part))
    throw invalidType('buffer', 'string, Buffer, TypedArray or DataView');
  return Buffer.from(part.buffer, part.byteOffset, part.byteLength);
}

function sliceOf(bytes: Buffer, ...range: unknown[]): Buffer {
  const [offset, length] = range.map((each) => Number(each) >>> 0) as [number, number];
  if (offset + length <= bytes.length) return bytes.subarray(offset, offset + length);
  const name = offset > bytes.length ? 'offset' : 'length';
  throw failure('ERR_BUFFER_OUT_OF_BOUNDS', `"${name}" is outside of buffer bounds`, RangeError);
}

function nameOf(address: unknown): string {
  if (typeof (address ??= '') !== 'string') throw invalidType('address', 'string');
  return address || '127.0.0.1';
}

const popCallback = (args: unknown[]) => {
  while (args.length > 0 && args.at(-1) === undefined) args.pop();
  return typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;
};
const alreadyConnected = () => failure('ERR_SOCKET_DGRAM_IS_CONNECTED', 'Already connected');

class Socket extends EventEmitter {
  readonly type: unknown;
  readonly #lookup: typeof lookup;
  readonly #deliver = bindListener(this.#receive.bind(this));
  readonly #isShared: boolean;
  #local: Peer | undefined;
  #bound: DatagramSocket | undefined;
  #hasRef = true;
  #peer: Peer | 'connecting' | undefined;
  /** The calls that wait for `bind`, while it is in progress. */
  #waiting: (() => void)[] | undefined;
  #isClosed = false;
  readonly #groups = new Set<string | undefined>([undefined]);
  readonly #settings = { broadcast: false, loopback: true, multicastTtl: 1, recv: 0, send: 0 };

  constructor(type: unknown, listener?: unknown) {
    super();
    const options = (typeof type === 'object' && type !== null ? type : { type }) as Options;
    const { signal, recvBufferSize: recv, sendBufferSize: send } = options;
    this.type = options.type;
    this.#lookup = options.lookup ?? lookup;
    if (this.type !== 'udp4' && this.type !== 'udp6')
      throw failure(
        'ERR_SOCKET_BAD_TYPE',
        'Bad socket type specified. Valid types are: udp4, udp6',
        TypeError,
      );
    Object.assign(this.#settings, { recv: recv ?? BUFFER_BYTES, send: send ?? BUFFER_BYTES });
    this.#isShared = [options.reuseAddr, options.reusePort].some(Boolean);
    rejectOptions('dgram', options, ['ipv6Only', 'sendBlockList', 'receiveBlockList']);
    if (typeof listener === 'function') this.on('message', listener as Callback);
    if (signal?.aborted) this.close();
    signal?.addEventListener('abort', () => this.#isClosed || this.close());
  }

  bind(...args: unknown[]): this {
    this.#requireOpen();
    if (this.#local ?? this.#waiting)
      throw failure('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound');
    const done = popCallback(args);
    const [first, second] = args;
    const given = (
      typeof first === 'object' ? first : { port: first, address: second }
    ) as Partial<Peer> | null;
    rejectOptions('dgram', given, ['fd']);
    if (done) this.once('listening', done);
    const waiting = (this.#waiting = []) as (() => void)[];
    const fail = (error: unknown) => {
      this.#waiting = undefined;
      if (done) this.off('listening', done);
      this.emit('error', error);
    };
    // eslint-disable-next-line @typescript-eslint/prefer-nullish-coalescing -- so does Node.js
    this.#resolve(given?.address || (this.type === 'udp4' ? '0.0.0.0' : '::'), fail, (address) => {
      const port = Number(given?.port) & 0xffff;
      const receive = (...datagram: Parameters<Receive>) => {
        turn(this.#deliver.bind(undefined, ...datagram), -1);
      };
      const binding = { address, port, isShared: this.#isShared };
      const bound = systemCall((machine) => machine.bind(binding, receive));
      if (typeof bound === 'string') {
        fail(systemError('bind', bound, { address, port }));
        return;
      }
      this.#bound = bound;
      this.#local = { address, port: this.#bound.port };
      this.#waiting = undefined;
      keepAlive(this, this.#hasRef);
      this.emit('listening');
      for (const call of waiting) call();
    });
    return this;
  }

  connect(port: unknown, ...args: unknown[]): void {
    const done = popCallback(args);
    const peer = { port: portOf(port, 1), address: nameOf(args[0]) };
    if (this.#peer) throw alreadyConnected();
    this.#peer = 'connecting';
    const fail = (error: unknown) => {
      this.#peer = undefined;
      if (done) done(error);
      else this.emit('error', error);
    };
    this.#whenResolved(peer.address, fail, (address) => {
      if (this.#bound!.isBroadcast(address) && !this.#settings.broadcast) {
        fail(systemError('connect', 'EACCES', peer));
        return;
      }
      this.#peer = { ...peer, address };
      this.#bound!.setPeer(this.#peer);
      if (done) this.once('connect', done);
      nextTick(() => this.emit('connect'));
    });
  }

  send(message: unknown, ...args: unknown[]): void {
    const done = popCallback(args);
    const peer = typeof this.#peer === 'object' ? this.#peer : undefined;
    const hasRange = peer ? typeof args[1] === 'number' : Boolean(args[2]) || Boolean(args[3]);
    const parts = hasRange
      ? [sliceOf(viewOf(message), ...args.splice(0, 2))]
      : [message].flat().map(viewOf);
    if (peer && hasRange && args.some(Boolean)) throw alreadyConnected();
    const target = peer ?? { port: portOf(args[0], 1), address: nameOf(args[1]) };
    this.#requireOpen();
    const transmit = (ip: string) => {
      const bytes = Buffer.concat(parts);
      const code = this.#transmit(bytes, ip, target.port);
      // Without a callback, Node.js reports nothing.
      if (done && code) nextTick(done, systemError('send', code, peer ? undefined : target));
      else if (done) nextTick(done, null, bytes.length);
    };
    if (peer) transmit(peer.address);
    else this.#whenResolved(target.address, done ?? this.emit.bind(this, 'error'), transmit);
  }

  sendto(message: unknown, ...args: unknown[]): void {
    this.send(message, ...args);
  }

  #transmit(bytes: Buffer, ip: string, port: number): 'EMSGSIZE' | 'EACCES' | undefined {
    const { broadcast, loopback, multicastTtl } = this.#settings;
    if (bytes.length > BYTES_MAX) return 'EMSGSIZE';
    if (this.#bound!.isBroadcast(ip) && !broadcast) return 'EACCES';
    const kind = host.kindOfDatagram?.(bytes) ?? UNNAMED_DATAGRAM;
    const to = { address: ip, port };
    const multicast = { own: loopback, others: multicastTtl > 0 };
    const isSent = callHost(() => this.#bound!.send(kind, bytes.toString('latin1'), to, multicast));
    if (this.#peer && !isSent)
      timerFunctions.setImmediate(
        () => this.#isClosed || this.emit('error', systemError('recvmsg', 'ECONNREFUSED')),
      );
    return undefined;
  }

  #receive(data: string, { address, port }: Endpoint, group: string | undefined): void {
    const sender = { address, family: 'IPv4', port, size: data.length };
    if (!this.#isClosed && this.#groups.has(group))
      this.emit('message', Buffer.from(data, 'latin1'), sender);
  }

  /** A lookup takes a `nextTick` even for an IP address, and a socket that closes meanwhile does nothing. */
  #resolve(name: string, fail: Callback, use: (ip: string) => void): void {
    this.#lookup(name, this.type === 'udp4' ? 4 : 6, (error: unknown, ip: string) => {
      if (error) fail(error);
      else if (!this.#isClosed) use(ip);
    });
  }

  /** Binds the socket first, if necessary. */
  #whenResolved(name: string, fail: Callback, use: (ip: string) => void): void {
    if (!this.#local && !this.#waiting) this.bind();
    const { site } = execution;
    const start = () => {
      execution.site = site;
      this.#resolve(name, fail, use);
    };
    if (this.#waiting) this.#waiting.push(start);
    else start();
  }

  close(done?: unknown): this {
    this.#requireOpen();
    if (typeof done === 'function') this.once('close', done as Callback);
    if (this.#waiting?.length) this.#waiting.push(() => this.close());
    else {
      this.#isClosed = true;
      this.#bound?.close();
      keepAlive(this, false);
      nextTick(() => this.emit('close'));
    }
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await new Promise((resolve) => this.close(resolve));
  }

  address(): object {
    this.#requireBound('getsockname');
    return withFamily(this.#local!);
  }

  remoteAddress(): object {
    this.#requireOpen();
    if (typeof this.#peer === 'object') return withFamily(this.#peer);
    throw failure('ERR_SOCKET_DGRAM_NOT_CONNECTED', 'Not connected');
  }

  disconnect(): void {
    this.remoteAddress();
    this.#peer = undefined;
    this.#bound!.setPeer(undefined);
  }

  ref(): this {
    this.#hasRef = true;
    keepAlive(this, this.#bound !== undefined && !this.#isClosed);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    keepAlive(this, false);
    return this;
  }

  addMembership(group: string): void {
    this.#requireGroup('addMembership', group);
    this.#groups.add(group);
  }

  dropMembership(group: string): void {
    this.#requireGroup('dropMembership', group);
    if (!this.#groups.delete(group)) throw systemError('dropMembership', 'EADDRNOTAVAIL');
  }

  setBroadcast(isEnabled: unknown): void {
    this.#requireBound('setBroadcast');
    this.#settings.broadcast = Boolean(isEnabled);
  }

  setMulticastLoopback(isEnabled: unknown): unknown {
    this.#requireBound('setMulticastLoopback');
    this.#settings.loopback = Boolean(isEnabled);
    return isEnabled;
  }

  setMulticastTTL(ttl: unknown): number {
    return (this.#settings.multicastTtl = this.#ttlOf('setMulticastTTL', ttl, 0));
  }

  /** No router lies between two nodes. */
  setTTL(ttl: unknown): number {
    return this.#ttlOf('setTTL', ttl, 1);
  }

  /** A node has one interface. */
  setMulticastInterface(address: unknown): void {
    if (typeof address !== 'string') throw invalidType('interfaceAddress', 'string');
    this.#requireBound('setMulticastInterface');
  }

  #ttlOf(syscall: string, ttl: unknown, lowest: number): number {
    if (typeof ttl !== 'number') throw invalidType('ttl', 'number');
    if (ttl < lowest || ttl > TTL_MAX) throw systemError(syscall, 'EINVAL');
    this.#requireBound(syscall);
    return ttl;
  }

  setRecvBufferSize(size: number): void {
    this.#bufferSize('recv', size);
  }

  setSendBufferSize(size: number): void {
    this.#bufferSize('send', size);
  }

  getRecvBufferSize(): number {
    return this.#bufferSize('recv', 0);
  }

  getSendBufferSize(): number {
    return this.#bufferSize('send', 0);
  }

  /** A size of 0 only reads. A buffer never fills, because code takes no time. */
  #bufferSize(buffer: 'recv' | 'send', size: number): number {
    if (size >>> 0 !== size)
      throw failure('ERR_SOCKET_BAD_BUFFER_SIZE', 'Invalid buffer size', TypeError);
    if (!this.#local) throw failure('ERR_SOCKET_BUFFER_SIZE', 'The socket is not bound');
    return 2 * (this.#settings[buffer] = size || this.#settings[buffer]);
  }

  #requireGroup(syscall: string, group: string): void {
    this.#requireOpen();
    if (!group)
      throw failure(
        'ERR_MISSING_ARGS',
        'The "multicastAddress" argument must be specified',
        TypeError,
      );
    if (!MULTICAST.test(group) && !/^ff.*:/i.test(group)) throw systemError(syscall, 'EINVAL');
  }

  #requireBound(syscall: string): void {
    this.#requireOpen();
    if (!this.#local) throw systemError(syscall, 'EBADF');
  }

  #requireOpen(): void {
    if (this.#isClosed) throw failure('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running');
  }
}

const withFamily = ({ address, port }: Peer) => ({
  address,
  family: address.includes(':') ? 'IPv6' : 'IPv4',
  port,
});

Object.assign(Socket.prototype, {
  getSendQueueSize: () => 0,
  getSendQueueCount: () => 0,
});

export const dgram = {
  Socket,
  createSocket: (type: unknown, listener?: unknown) => new Socket(type, listener),
};
