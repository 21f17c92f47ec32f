/** The UDP ports of a machine. A datagram is one message of the simulated network. */

import type { Address } from '../../host/base/address';
import type { Datagram } from '../../host/base/segment';
import { ipOf, LOCAL_ONLY, LOOPBACK, MULTICAST } from './addresses';
import type { Calls } from './calls';
import type { Lan } from './lan';
import type { DatagramSocket, Endpoint, Receive, SystemCall } from './system-calls';
import type { EphemeralPorts } from './ports';

interface Bound {
  readonly address: string;
  readonly socket: DatagramSocket;
  readonly receive: Receive;
  readonly site: SystemCall['site'];
}

export class Udp {
  readonly ports = new Map<number, Bound>();

  constructor(
    private readonly calls: Calls,
    private readonly lan: Lan,
    private readonly ephemeral: EphemeralPorts,
  ) {}

  bind(address: string, wanted: number, receive: Receive): DatagramSocket | undefined {
    const port = wanted || this.ephemeral.next(this.ports);
    if (this.ports.has(port)) return undefined;
    const socket: DatagramSocket = {
      port,
      peer: undefined,
      close: () => void this.ports.delete(port),
      isBroadcast: this.isBroadcast.bind(this),
      send: this.send.bind(this, port),
    };
    this.ports.set(port, { address, socket, receive, site: this.calls.caller.site() });
    this.lan.onPortTaken('udp', port, this.calls.hardware.self);
    return socket;
  }

  receive(from: Address, { kind, data, port, sourcePort, group }: Datagram): void {
    const bound = this.ports.get(port);
    if (bound === undefined) return;
    const { peer } = bound.socket;
    if (peer && (peer.port !== sourcePort || this.receiversOf(peer)[0] !== from)) return;
    const { lan } = this;
    const isRemote = from !== this.calls.hardware.self;
    if (isRemote && LOCAL_ONLY.test(bound.address) && !lan.options.isLocalhostShared) {
      if (lan.options.checksListenAddress) return;
      lan.noteDifference(bound.site, `binds ${bound.address}, which no other machine could reach`);
    }
    lan.hasConnected ||= isRemote;
    const isShared =
      lan.ownerOf('udp', sourcePort) === from && !(isRemote && this.ports.has(sourcePort));
    const describe = () => {
      const target = `${this.lan.options.nameOf(from)}:${sourcePort}`;
      return { target, data, label: kind, site: bound.site };
    };
    this.calls.make('receive', describe, () => {
      bound.receive(
        data,
        { address: isShared ? '127.0.0.1' : ipOf(from), port: sourcePort },
        group,
      );
    });
  }

  private send(sourcePort: number, ...args: Parameters<DatagramSocket['send']>): boolean {
    const [kind, data, to, multicast] = args;
    const { hardware } = this.calls;
    const { address, port } = to;
    const group = MULTICAST.test(address) ? address : undefined;
    const receivers = this.receiversOf(to).filter(
      (each) => !group || (each === hardware.self ? multicast.own : multicast.others),
    );
    const datagram: Datagram = { kind, data, port, sourcePort, group };
    const describe = () => ({ target: `${address}:${port}`, data, label: kind });
    this.calls.make('send', describe, () => {
      for (const each of receivers) hardware.send(each, datagram);
    });
    if (group === undefined && receivers.length === 1 && receivers[0] === hardware.self) {
      if (!this.ports.has(port)) this.lan.onLocalRefusal();
      return this.ports.has(port);
    }
    if (this.ports.get(sourcePort)?.socket.peer !== undefined)
      this.lan.noteDifference(
        this.calls.caller.site(),
        'sends on a connected UDP socket, which gets ECONNREFUSED if its peer is down',
      );
    return true;
  }

  private isBroadcast(ip: string): boolean {
    if (!ip.endsWith('.255') || MULTICAST.test(ip)) return false;
    const machine = this.lan.options.addressOf(ip);
    return machine === undefined || !this.lan.options.exists(machine);
  }

  private receiversOf({ address, port }: Endpoint): readonly Address[] {
    const { options } = this.lan;
    const { self } = this.calls.hardware;
    if (LOOPBACK.test(address))
      return [this.ports.has(port) ? self : (this.lan.ownerOf('udp', port) ?? self)];
    if (MULTICAST.test(address) || this.isBroadcast(address)) return options.all();
    const machine = options.addressOf(address);
    if (machine !== undefined) return options.exists(machine) ? [machine] : [];
    const problem = `${address} is not the address of a simulated node; use host.ipOf(node)`;
    return this.calls.caller.unsupported(problem);
  }
}
