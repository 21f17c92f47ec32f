/** The module `dgram`. A datagram is one of the plug-in's messages. */

import { Buffer } from 'buffer';
import { EventEmitter } from 'events';
import { UNNAMED_DATAGRAM } from '../running/async-api';
import { callHost, unsupported } from '../../runtime/process/execution';
import { nextTick } from '../../runtime/process/jobs';
import { current } from './boot';

export interface Datagram {
  readonly kind: string;
  readonly data: string;
  readonly port: number;
  readonly sourcePort: number;
  /** The multicast address, if the datagram was sent to one. */
  readonly group: string | undefined;
}

type Callback = (...args: unknown[]) => void;

const FIRST_EPHEMERAL_PORT = 49152;
const BYTES_MAX = 65507;
const MULTICAST = /^2(2[4-9]|3\d)(\.\d+){3}$/;

export function ipOf(node: number): string {
  return `10.${node >> 16}.${(node >> 8) & 255}.${node & 255}`;
}

export function addressOf(ip: string): number | undefined {
  const [, high = 0, middle = 0, low] = /^(?:10\.(\d+)\.(\d+)\.|n)(\d+)(:\d+)?$/.exec(ip) ?? [];
  return Number(high) * 0x10000 + Number(middle) * 0x100 + Number(low) || undefined;
}

function receiversOf(ip: string): readonly number[] {
  const { host, nodes } = current;
  if (['', 'localhost', '127.0.0.1', '0.0.0.0'].includes(ip)) return [host.self];
  const node = addressOf(ip);
  if (node !== undefined && node <= nodes.length) return [node];
  if (MULTICAST.test(ip) || ip.endsWith('.255')) return nodes;
  // Shrinking removes nodes that a fixed list of peers may still name.
  if (node !== undefined) return [];
  unsupported(`${ip} is not the address of a simulated node; use host.ipOf(node)`);
}

function kindOf(bytes: Buffer): string {
  const { datagrams } = current.declared;
  if (datagrams === undefined) return UNNAMED_DATAGRAM;
  const kind = datagrams.kindOf(bytes, bytes.toString());
  if (datagrams.kinds.includes(kind)) return kind;
  throw new TypeError(`datagrams.kindOf returned ${kind}; add it to datagrams.kinds`);
}

const failure = (code: string, text: string) => Object.assign(new Error(text), { code });
const popCallback = (args: unknown[]) =>
  typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;

class Socket extends EventEmitter {
  #port = 0;
  #isClosed = false;
  #peer: unknown[] | undefined;
  readonly #groups = new Set<string | undefined>([undefined]);

  bind(...args: unknown[]): this {
    this.#requireOpen();
    if (this.#port !== 0) throw failure('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound');
    const { ports } = current;
    const done = popCallback(args);
    let port = Number((args[0] as { port?: unknown } | undefined)?.port ?? args[0]);
    if (!port) for (port = FIRST_EPHEMERAL_PORT; ports.has(port);) port++;
    if (ports.has(port)) {
      nextTick(() => this.emit('error', failure('EADDRINUSE', `bind EADDRINUSE 0.0.0.0:${port}`)));
      return this;
    }
    ports.set((this.#port = port), (from, { data, sourcePort, group }: Datagram) => {
      const sender = { address: ipOf(from), family: 'IPv4', port: sourcePort, size: data.length };
      const [peerPort, ip = ''] = this.#peer ?? [];
      if (this.#peer && (Number(peerPort) !== sourcePort || receiversOf(ip as string)[0] !== from))
        return;
      if (this.#groups.has(group)) this.emit('message', Buffer.from(data, 'latin1'), sender);
    });
    return this.#announce('listening', done);
  }

  connect(...args: unknown[]): void {
    if (this.#port === 0) this.bind();
    this.#announce('connect', popCallback(args));
    this.#peer = args;
  }

  send(message: unknown, ...args: unknown[]): void {
    this.#requireOpen();
    const done = popCallback(args);
    let bytes = Buffer.concat([message].flat().map((part) => Buffer.from(part as string)));
    if (typeof args[1] === 'number') {
      const [offset, length] = args.splice(0, 2) as [number, number];
      bytes = Buffer.from(bytes.subarray(offset, offset + length));
    }
    const [given, ip = ''] = (this.#peer ?? args) as [unknown, string?];
    const port = Number(given);
    if (!(port > 0 && port <= 0xffff)) throw failure('ERR_SOCKET_BAD_PORT', `Invalid port ${port}`);
    if (this.#port === 0) this.bind();
    const error = bytes.length > BYTES_MAX ? failure('EMSGSIZE', 'send EMSGSIZE') : null;
    if (done) nextTick(done, error, bytes.length);
    if (error) return;
    const [data, group] = [bytes.toString('latin1'), MULTICAST.test(ip) ? ip : undefined];
    callHost(() => {
      const datagram: Datagram = { kind: kindOf(bytes), data, port, sourcePort: this.#port, group };
      for (const node of receiversOf(ip)) current.host.send(node, datagram);
    });
  }

  close(done?: Callback): this {
    this.#requireOpen();
    this.#isClosed = true;
    current.ports.delete(this.#port);
    return this.#announce('close', done);
  }

  address = () => ({ address: ipOf(current.host.self), family: 'IPv4', port: this.#port });
  disconnect = () => (this.#peer = undefined);
  addMembership = (group: string) => void this.#groups.add(group);
  dropMembership = (group: string) => void this.#groups.delete(group);

  #announce(event: string, listener: Callback | undefined): this {
    nextTick(() => this.emit(event));
    return listener ? this.once(event, listener) : this;
  }

  #requireOpen(): void {
    if (this.#isClosed) throw failure('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running');
  }
}

const WITHOUT_EFFECT = `ref unref setBroadcast setTTL setMulticastTTL setMulticastInterface
  setMulticastLoopback setRecvBufferSize setSendBufferSize`;
for (const name of WITHOUT_EFFECT.split(/\s+/)) {
  Reflect.set(Socket.prototype, name, function (this: Socket) {
    return this;
  });
}

export const dgram = {
  Socket,
  createSocket: (_: unknown, listener?: Callback) =>
    listener ? new Socket().on('message', listener) : new Socket(),
};
