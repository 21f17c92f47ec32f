/** The TCP ports and connections of a machine. Their segments are messages of the simulated network. */

import type { Address } from '../../host/base/address';
import { rejectionOf, type Segment } from '../../host/base/segment';
import { LOOPBACK } from './addresses';
import type { Calls } from './calls';
import { Connection, type Owner } from './connection';
import type { Lan, Stack } from './lan';
import type { Accept, HostListener, HostSocket, SocketEvents, SystemCall } from './system-calls';

/** The range of Linux. */
const EPHEMERAL_PORTS = { first: 32768, count: 28232 };

interface Listener {
  readonly accept: Accept;
  readonly site: SystemCall['site'];
}

export class Tcp implements Stack, Owner {
  private readonly listeners = new Map<number, Listener>();
  /** By ID and local port, because a machine can hold both ends. */
  readonly connections = new Map<string, Connection>();
  private portsUsed = 0;

  constructor(
    readonly calls: Calls,
    readonly lan: Lan,
  ) {}

  get hasSockets(): boolean {
    return this.listeners.size + this.connections.size > 0;
  }

  listen(wanted: number, accept: Accept): HostListener | undefined {
    const port = wanted || this.freePort();
    if (this.listeners.has(port)) return undefined;
    this.listeners.set(port, { accept, site: this.calls.caller.site() });
    return { port, close: () => void this.listeners.delete(port) };
  }

  connect(name: string, port: number, events: SocketEvents): HostSocket | undefined {
    const { self, boot, isClientOnly } = this.calls.hardware;
    const { options } = this.lan;
    const peer = LOOPBACK.test(name) ? self : options.addressOf(name);
    if (peer === undefined || (peer === self && isClientOnly && !this.listeners.has(port)))
      return undefined;
    if (peer !== self && !options.hasTcp)
      throw new TypeError(`to connect to ${name}, add an import of node:net to the plug-in`);
    const localPort = this.freePort();
    const id = `${options.nameOf(self)}.${boot}.${this.portsUsed}`;
    const connection = new Connection(this, id, localPort, peer, port);
    connection.connect(events);
    return connection;
  }

  receive(from: Address, segment: Segment): void {
    const { type, connection: id, port, sourcePort } = segment;
    const listener = type === 'connect' ? this.listeners.get(port) : undefined;
    const known = type === 'connect' ? undefined : this.connections.get(`${id} ${port}`);
    if (listener !== undefined) {
      const other = (this.lan.stacks.get(from) as Tcp | undefined)?.connections;
      const connection = new Connection(this, id, port, from, sourcePort);
      connection.accept(listener.accept, listener.site, other?.get(`${id} ${sourcePort}`));
    } else if (known !== undefined) known.receive(segment);
    else this.transmit(from, rejectionOf(segment));
  }

  /** What a machine sends to itself stays off the network, so it needs no time and no step. */
  transmit(to: Address, segment: Segment | undefined): void {
    const { hardware, caller } = this.calls;
    if (segment === undefined) return;
    if (to === hardware.self) caller.soon(this.receive.bind(this, to, segment));
    else if (this.lan.options.exists(to)) hardware.send(to, segment);
  }

  closingSegments(): [Address, Segment][] {
    const { self } = this.calls.hardware;
    return Array.from(this.connections.values()).flatMap((each): [Address, Segment][] => {
      const isRemote = each.peer !== self && this.lan.options.exists(each.peer);
      return isRemote && each.isOpen ? [[each.peer, each.closingSegment()]] : [];
    });
  }

  private freePort(): number {
    const port = EPHEMERAL_PORTS.first + (this.portsUsed++ % EPHEMERAL_PORTS.count);
    return this.listeners.has(port) ? this.freePort() : port;
  }
}
