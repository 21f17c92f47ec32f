/** The TCP ports and connections of a machine. Their segments are messages of the simulated network. */

import type { Address } from '../../host/base/address';
import { rejectionOf, type Segment } from '../../host/base/segment';
import { LOCAL_ONLY, LOOPBACK } from './addresses';
import type { SocketCalls } from './calls';
import { Connection, type Owner } from './connection';
import type { Defer, Lan, Stack } from './lan';
import type {
  Accept,
  BindError,
  Binding,
  Connected,
  ConnectError,
  HostListener,
  SocketEvents,
  SystemCall,
} from './system-calls';
import { type EphemeralPorts, PortTable } from './ports';

interface Listener {
  readonly accept: Accept<Connection>;
  readonly site: SystemCall['site'];
}

export class Tcp implements Stack, Owner {
  private readonly listeners: PortTable<Listener>;
  /** The ports on which the process listens or has listened. */
  private readonly ownPorts = new Set<number>();
  /** By ID and local port, because a machine can hold both ends. */
  readonly connections = new Map<string, Connection>();
  readonly unflushed = new Set<Connection>();
  private isWatching = false;

  constructor(
    readonly calls: SocketCalls,
    readonly lan: Lan,
    private readonly ports: EphemeralPorts,
  ) {
    this.listeners = new PortTable(calls.hardware.self, lan, ports);
    lan.stacks.set(calls.hardware.self, this);
  }

  /** Whether another program could reach the process. */
  get hasSockets(): boolean {
    const { listeners, connections } = this;
    return listeners.taken.size > 0 || connections.values().some((each) => !each.isWithStore);
  }

  listen(binding: Binding, accept: Accept<Connection>): HostListener | BindError {
    const { listeners } = this;
    const listener = listeners.bind(binding, { accept, site: this.calls.caller.site() });
    if (typeof listener === 'string') return listener;
    const { port } = listener;
    this.ownPorts.add(port);
    this.lan.onPortTaken('tcp', port, this.calls.hardware.self);
    return { port, close: listeners.release.bind(listeners, listener) };
  }

  connect(name: string, port: number, events: SocketEvents, localPort: number): Connected {
    const { self, isClientOnly } = this.calls.hardware;
    const { lan, listeners } = this;
    const isLoopback = LOOPBACK.test(name);
    const local = () => (listeners.taken.has(port) ? self : (lan.ownerOf('tcp', port) ?? self));
    const peer = isLoopback ? local() : lan.options.addressOf(name);
    if (peer === undefined || (peer === self && isClientOnly && !this.ownPorts.has(port)))
      return undefined;
    if (peer !== self && !lan.options.hasTcp)
      throw new TypeError(`to connect to ${name}, add an import of node:net to the plug-in`);
    const connection = this.open(localPort, peer, port, isLoopback || peer === self);
    if (typeof connection === 'string') return connection;
    if (isLoopback) connection.loopback = name;
    connection.connect(events);
    return connection;
  }

  /**
   * Creates the client's end of a connection, which sends nothing before its `connect`.
   * @param localPort 0 asks for a free one
   */
  open(localPort: number, peer: Address, port: number, isLocal = false): Connection | ConnectError {
    const { self, boot } = this.calls.hardware;
    const { lan, listeners, ports } = this;
    const isSame = ({ peer: other, addresses }: Connection) =>
      other === peer && addresses.remotePort === port && addresses.localPort === localPort;
    if (listeners.taken.has(localPort)) return 'EADDRINUSE';
    if (localPort !== 0 && this.connections.values().some(isSame)) return 'EADDRNOTAVAIL';
    // Taking a port in every case keeps the IDs unique.
    const free = ports.next(listeners.taken);
    const id = `${lan.options.nameOf(self)}.${boot}.${ports.used}`;
    this.watch();
    return new Connection(this, id, localPort || free, peer, port, isLocal);
  }

  receive(from: Address, segment: Segment): void {
    const known = this.connections.get(`${segment.connection} ${segment.port}`);
    if (segment.type === 'connect') this.onConnect(from, segment);
    else if (known !== undefined) known.receive(segment);
    else this.transmit(from, rejectionOf(segment));
  }

  /** What a machine sends to itself stays off the network, so it needs no time and no step. */
  transmit(to: Address, segment: Segment | undefined, defer?: Defer): void {
    const { hardware, caller } = this.calls;
    if (segment === undefined) return;
    if (to !== hardware.self) {
      if (!this.lan.options.exists(to)) return;
      if (defer === undefined) hardware.send(to, segment);
      else this.lan.options.send(hardware.self, to, segment, defer);
      return;
    }
    const receive = this.receive.bind(this, to, segment);
    if (defer === undefined) caller.soon(receive);
    else
      defer(() => {
        if (this.lan.stacks.get(to) === this)
          hardware.setTimer(0, caller.turn.bind(caller, receive));
      });
  }

  /** Sends what the process has written to other machines, because the process is about to end. */
  flush(): void {
    for (const connection of this.remoteConnections(this.unflushed)) connection.flush();
  }

  /** Closes the sockets of a process that exits. */
  closeAll(): void {
    for (const connection of this.remoteConnections()) connection.closeAtExit();
    this.flush();
  }

  onCrashed(): [Address, Segment][] {
    return this.remoteConnections().flatMap((connection): [Address, Segment][] => {
      const segment = connection.onCrashed();
      return segment === undefined ? [] : [[connection.peer, segment]];
    });
  }

  private onConnect(from: Address, segment: Segment): void {
    const { connection: id, port, sourcePort } = segment;
    const { lan, listeners } = this;
    const { self } = this.calls.hardware;
    const client = (lan.stacks.get(from) as Tcp | undefined)?.connections.get(
      `${id} ${sourcePort}`,
    );
    const isLocal = client?.isLocal === true;
    const [listener] = listeners.reachedBy(port, client?.loopback);
    if (listener === undefined) {
      const [other] = listeners.at(port);
      const why = other ? `listens only on ${other.address}` : 'does not listen there';
      const name = lan.options.nameOf(self);
      if (isLocal) lan.onLocalRefusal();
      else lan.refusals.add(`${name}:${port} refused them, because ${name} ${why}`);
      this.transmit(from, rejectionOf(segment));
      return;
    }
    if (LOCAL_ONLY.test(listener.address) && !isLocal && !lan.options.isLocalhostShared)
      lan.noteDifference(
        listener.site,
        `listens on ${listener.address}, which no other machine could reach`,
      );
    const current = () => (listeners.at(port).includes(listener) ? listener.accept : undefined);
    const connection = new Connection(this, id, port, from, sourcePort, isLocal);
    lan.hasConnected ||= from !== self && !connection.isWithStore;
    connection.accept(current, listener.site, client);
    this.watch();
  }

  private remoteConnections(others: Iterable<Connection> = []): Connection[] {
    const { self } = this.calls.hardware;
    return [...this.connections.values(), ...others].filter(
      ({ peer }) => peer !== self && this.lan.options.exists(peer),
    );
  }

  /** Lets the connections count the time for which their peers have not answered. */
  private watch(): void {
    if (this.isWatching) return;
    this.isWatching = true;
    this.lan.options.inOneSecond?.(() => {
      if (this.lan.stacks.get(this.calls.hardware.self) !== this) return;
      this.isWatching = false;
      for (const connection of this.connections.values()) connection.onSecond();
      if (this.connections.size > 0) this.watch();
    });
  }
}
