/** The UDP ports of a machine. A datagram is one message of the simulated network. */

import type { Address } from '../../host/base/address';
import type { Datagram } from '../../host/base/segment';
import { ipOf, LOOPBACK, MULTICAST } from './addresses';
import type { Calls } from './calls';
import type { Lan } from './lan';
import type { DatagramSocket, Endpoint, Receive, SystemCall } from './system-calls';

const FIRST_EPHEMERAL_PORT = 49152;

interface Bound {
  readonly socket: DatagramSocket;
  readonly receive: Receive;
  readonly site: SystemCall['site'];
}

export class Udp {
  readonly ports = new Map<number, Bound>();

  constructor(
    private readonly calls: Calls,
    private readonly lan: Lan,
  ) {}

  bind(wanted: number, receive: Receive): DatagramSocket | undefined {
    let port = wanted;
    if (port === 0) for (port = FIRST_EPHEMERAL_PORT; this.ports.has(port);) port++;
    if (this.ports.has(port)) return undefined;
    const socket: DatagramSocket = {
      port,
      peer: undefined,
      close: () => void this.ports.delete(port),
      isBroadcast: this.isBroadcast.bind(this),
      send: this.send.bind(this, port),
    };
    this.ports.set(port, { socket, receive, site: this.calls.caller.site() });
    return socket;
  }

  receive(from: Address, { kind, data, port, sourcePort, group }: Datagram): void {
    const bound = this.ports.get(port);
    if (bound === undefined) return;
    const { peer } = bound.socket;
    if (peer && (peer.port !== sourcePort || this.receiversOf(peer)[0] !== from)) return;
    const describe = () => {
      const target = `${this.lan.options.nameOf(from)}:${sourcePort}`;
      return { target, data, label: kind, site: bound.site };
    };
    this.calls.make('receive', describe, () => {
      bound.receive(data, { address: ipOf(from), port: sourcePort }, group);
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
    // Another machine would answer with ICMP, which a network may always drop.
    const isLocal = LOOPBACK.test(address) || this.lan.options.addressOf(address) === hardware.self;
    return !isLocal || this.ports.has(port);
  }

  private isBroadcast(ip: string): boolean {
    if (!ip.endsWith('.255') || MULTICAST.test(ip)) return false;
    const machine = this.lan.options.addressOf(ip);
    return machine === undefined || !this.lan.options.exists(machine);
  }

  private receiversOf({ address }: Endpoint): readonly Address[] {
    const { options } = this.lan;
    if (LOOPBACK.test(address)) return [this.calls.hardware.self];
    if (MULTICAST.test(address) || this.isBroadcast(address)) return options.all();
    const machine = options.addressOf(address);
    if (machine !== undefined) return options.exists(machine) ? [machine] : [];
    const problem = `${address} is not the address of a simulated node; use host.ipOf(node)`;
    return this.calls.caller.unsupported(problem);
  }
}
