/** The UDP ports of a machine. A datagram is one message of the simulated network. */

import type { Address } from '../../host/base/address';
import type { Datagram } from '../../host/base/segment';
import { ipOf, LOCAL_ONLY, LOOPBACK, MULTICAST } from './addresses';
import type { Calls } from './calls';
import type { Lan } from './lan';
import type {
  BindError,
  Binding,
  DatagramSocket,
  Endpoint,
  Receive,
  SystemCall,
} from './system-calls';
import { type EphemeralPorts, PortTable } from './ports';

interface Bound {
  peer?: Endpoint | undefined;
  readonly receive: Receive;
  readonly site: SystemCall['site'];
}

export class Udp {
  readonly ports: PortTable<Bound>;

  constructor(
    private readonly calls: Calls,
    private readonly lan: Lan,
    ephemeral: EphemeralPorts,
  ) {
    this.ports = new PortTable(calls.hardware.self, lan, ephemeral);
  }

  bind(binding: Binding, receive: Receive): DatagramSocket | BindError {
    const bound = this.ports.bind(binding, { receive, site: this.calls.caller.site() });
    if (typeof bound === 'string') return bound;
    this.lan.onPortTaken('udp', bound.port, this.calls.hardware.self);
    return {
      port: bound.port,
      setPeer: (peer) => void (bound.peer = peer),
      close: this.ports.release.bind(this.ports, bound),
      isBroadcast: this.isBroadcast.bind(this),
      send: this.send.bind(this, bound),
    };
  }

  receive(from: Address, datagram: Datagram): void {
    const { port, sourcePort, group } = datagram;
    const isForAll = group !== undefined && this.isForAll(group);
    const hasAddress = !isForAll && (group !== undefined || from !== this.calls.hardware.self);
    const sockets = (hasAddress ? this.ports.reachedBy(port, group) : this.ports.at(port)).filter(
      ({ peer }) => !peer || (peer.port === sourcePort && this.receiversOf(peer)[0] === from),
    );
    const best = sockets.find(({ peer }) => peer) ?? sockets[0];
    for (const each of sockets) if (isForAll || each === best) this.deliver(each, from, datagram);
  }

  private deliver(bound: Bound & Binding, from: Address, datagram: Datagram): void {
    const { kind, data, sourcePort, group = '' } = datagram;
    const { lan } = this;
    const isRemote = from !== this.calls.hardware.self;
    if (isRemote && LOCAL_ONLY.test(bound.address) && !lan.options.isLocalhostShared) {
      if (lan.options.checksListenAddress) return;
      lan.noteDifference(bound.site, `binds ${bound.address}, which no other machine could reach`);
    }
    lan.hasConnected ||= isRemote;
    const isShared =
      lan.ownerOf('udp', sourcePort) === from && !(isRemote && this.ports.taken.has(sourcePort));
    const describe = () => {
      const target = `${this.lan.options.nameOf(from)}:${sourcePort}`;
      return { target, data, label: kind, site: bound.site };
    };
    this.calls.make('receive', describe, () => {
      bound.receive(
        data,
        { address: isShared ? '127.0.0.1' : ipOf(from), port: sourcePort },
        MULTICAST.test(group) ? group : undefined,
      );
    });
  }

  private send(bound: Bound & Binding, ...args: Parameters<DatagramSocket['send']>): boolean {
    const [kind, data, to, multicast] = args;
    const { hardware } = this.calls;
    const { address, port } = to;
    const receivers = this.receiversOf(to).filter(
      (each) =>
        !MULTICAST.test(address) || (each === hardware.self ? multicast.own : multicast.others),
    );
    const isLocal =
      !MULTICAST.test(address) && receivers.length === 1 && receivers[0] === hardware.self;
    const needsAddress = this.isForAll(address) || (isLocal && this.ports.at(port).length > 1);
    const group = needsAddress ? address : undefined;
    const datagram: Datagram = { kind, data, port, sourcePort: bound.port, group };
    const describe = () => ({ target: `${address}:${port}`, data, label: kind });
    this.calls.make('send', describe, () => {
      for (const each of receivers) hardware.send(each, datagram);
    });
    if (isLocal) {
      if (!this.ports.taken.has(port)) this.lan.onLocalRefusal();
      return this.ports.taken.has(port);
    }
    if (bound.peer !== undefined)
      this.lan.noteDifference(
        this.calls.caller.site(),
        'sends on a connected UDP socket, which gets ECONNREFUSED if its peer is down',
      );
    return true;
  }

  private isForAll(ip: string): boolean {
    return MULTICAST.test(ip) || this.isBroadcast(ip);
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
      return [this.ports.taken.has(port) ? self : (this.lan.ownerOf('udp', port) ?? self)];
    if (this.isForAll(address)) return options.all();
    const machine = options.addressOf(address);
    if (machine !== undefined) return options.exists(machine) ? [machine] : [];
    const problem = `${address} is not the address of a simulated node; use host.ipOf(node)`;
    return this.calls.caller.unsupported(problem);
  }
}
