/** The ports of a machine, and the sockets that are bound to them. */

import type { Address } from '../../host/base/address';
import { Stream } from '../../simulation/random';
import { ipOf, LOCAL_ONLY, MULTICAST } from './addresses';
import type { NetworkHardware } from './hardware';
import type { Lan } from './lan';
import type { BindError, Binding } from './system-calls';

/** The range of Linux. */
const FIRST = 32768;
const COUNT = 28232;

export class EphemeralPorts {
  used = 0;
  private readonly offset: number;

  /** Like Linux, each boot starts at another port. */
  constructor(seed: number, { self, boot }: NetworkHardware) {
    this.offset = new Stream(seed, (self * 0x1_0000 + boot) | 0).below(COUNT);
  }

  next(taken: ReadonlyMap<number, unknown>): number {
    const port = FIRST + ((this.offset + this.used++) % COUNT);
    return taken.has(port) ? this.next(taken) : port;
  }
}

const ANY = '0.0.0.0';

/** A machine has only IPv4, so all of these names reach the same sockets. */
const canonical = (name: string) =>
  /^(localhost|0\.0\.0\.0|::1?)$/.test(name) ? '127.0.0.1' : name;

const covers = (a: string, b: string) => a === b || a === '::' || (a === ANY && b !== '::1');

/** The sockets of one protocol. */
export class PortTable<Socket> {
  /** No list is empty, and each starts with the socket that was bound last. */
  readonly taken = new Map<number, readonly (Socket & Binding)[]>();

  constructor(
    private readonly self: Address,
    private readonly lan: Lan,
    private readonly ephemeral: EphemeralPorts,
  ) {}

  bind(wanted: Binding, socket: Socket): (Socket & Binding) | BindError {
    const address = this.interfaceOf(wanted.address);
    if (address === undefined) return 'EADDRNOTAVAIL';
    const port = wanted.port || this.ephemeral.next(this.taken);
    const conflicts = (other: Binding) =>
      !(wanted.isShared && other.isShared) &&
      (covers(address, other.address) || covers(other.address, address));
    if (this.at(port).some(conflicts)) return 'EADDRINUSE';
    const bound = { ...socket, ...wanted, address, port };
    this.taken.set(port, [bound, ...this.at(port)]);
    return bound;
  }

  release(bound: Binding): void {
    const rest = this.at(bound.port).filter((each) => each !== bound);
    if (rest.length > 0) this.taken.set(bound.port, rest);
    else this.taken.delete(bound.port);
  }

  at(port: number): readonly (Socket & Binding)[] {
    return this.taken.get(port) ?? [];
  }

  /** Returns the sockets that accept what is sent to an address, starting with the best match. */
  reachedBy(port: number, destination = ipOf(this.self)): (Socket & Binding)[] {
    const { checksListenAddress, isLocalhostShared } = this.lan.options;
    const ip = canonical(destination);
    const isLenient = isLocalhostShared || !checksListenAddress;
    const rankOf = ({ address }: Binding) =>
      [
        address === destination,
        LOCAL_ONLY.test(address) && canonical(address) === ip,
        covers(address, ip),
        isLenient && LOCAL_ONLY.test(address) !== LOCAL_ONLY.test(ip),
      ].indexOf(true);
    return this.at(port)
      .filter((each) => rankOf(each) >= 0)
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  /** Returns undefined for an address of another computer. An unknown name may be of this one. */
  private interfaceOf(name: string): string | undefined {
    if (name === ANY || name === '::' || LOCAL_ONLY.test(name)) return name;
    const { options } = this.lan;
    const owner = options.addressOf(name);
    if (owner === this.self) return ipOf(owner);
    const isUnicast = /^(\d+\.){3}(?!255)\d+$/.test(name) && !MULTICAST.test(name);
    return options.checksListenAddress && (owner !== undefined || isUnicast) ? undefined : ANY;
  }
}
