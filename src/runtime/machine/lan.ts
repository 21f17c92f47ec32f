/** The network of the machines that run one plug-in, or the apps of a scenario. */

import type { Address } from '../../host/base/address';
import { rejectionOf, type Segment } from '../../host/base/segment';
import type { SystemCall, Tracer } from './system-calls';
import { formatSite } from '../process-types';

/** Keeps a segment in the network, and later calls `deliver` outside any process. */
export type Defer = (deliver: () => void) => void;

/** What an `interrupt` step does to a system call. */
export interface CallFault {
  readonly kind:
    | 'crash'
    | 'reset'
    | 'delay'
    | 'hold'
    | 'split-read'
    | 'disk-error'
    | 'full-disk'
    | 'short-write';
  readonly defer?: Defer | undefined;
  /** Whether the peer's end of the call's connection stays half open after `withFaults`. */
  readonly halfOpen?: boolean | undefined;
  /** Crashes the process: at once for a `crash`, and otherwise if it exits because of the error. */
  readonly crash: (() => never) | undefined;
}

export interface CallFaults {
  readonly isArmed: boolean;
  atCall(call: SystemCall, before: 'call' | 'return'): CallFault | undefined;
}

/** What the simulator or the explorer does for a network. */
export interface LanDriver {
  /** Whether the run has a kind of message for TCP segments. */
  readonly hasTcp: boolean;
  /** Decides the ephemeral ports. */
  readonly seed: number;
  /** Sends a segment on behalf of a machine, whether or not a process runs on it. */
  send(from: Address, to: Address, segment: Segment, defer?: Defer): void;
  /** The explorer has no faults at calls, no pauses and no long waits. */
  readonly faults?: CallFaults | undefined;
  isPaused?(address: Address): boolean;
  /** Calls a function in one second, outside any process and without an event. */
  inOneSecond?(callback: () => void): void;
}

/** The nodes of the built-in store, which accept only TCP. */
export interface StoreHosts {
  has(machine: Address): boolean;
  /** Returns the IP address of a node, or of the load balancer. */
  resolve(name: string): string | undefined;
}

export interface LanOptions extends LanDriver {
  readonly store?: StoreHosts | undefined;
  /** Whether `localhost` reaches whichever machine has the port. */
  readonly isLocalhostShared: boolean;
  /** Whether reads are split at random, besides by faults. */
  readonly splitsReads: boolean;
  /** Whether a socket on a loopback address is hidden from other machines. A plug-in's is not. */
  readonly checksListenAddress: boolean;
  /** Returns the machine with a host name or an IP address. It need not exist. */
  addressOf(name: string): Address | undefined;
  /** Returns the name that reports use for a machine. */
  nameOf(address: Address): string;
  /** Shrinking removes nodes that a fixed list of peers may still name. */
  exists(address: Address): boolean;
  /** The machines that a broadcast reaches. */
  all(): readonly Address[];
}

/** One end of a TCP connection, as faults see it. */
export interface OpenConnection {
  /** Grows with each segment of the stream. Undefined unless an open socket links two programs. */
  readonly traffic: number | undefined;
  /** Whether the process at the other end is gone, and this end has not learned of that. */
  readonly isHalfOpen: boolean;
  /** Describes the socket's wait for input as a call. */
  pendingRead(): SystemCall;
  /** Injects a fault at that call, in a turn of the process. */
  interruptRead(fault: () => CallFault | undefined): void;
  closeHalfOpen(): void;
}

/** What the network needs of the TCP stack of a running process. */
export interface Stack {
  readonly connections: ReadonlyMap<string, OpenConnection>;
  /** Loses what the kernel had not accepted. Returns the segments that tell each peer of the crash. */
  onCrashed(): [to: Address, segment: Segment][];
}

export class Lan {
  readonly stacks = new Map<Address, Stack>();
  /** Sees each system call once it has taken effect. */
  observer: ((call: SystemCall) => void) | undefined;
  tracer: Tracer | undefined;
  /** Whether any machine has reached another, and why attempts to connect have failed. */
  hasConnected = false;
  readonly refusals = new Set<string>();
  /** The calls that Node.js on Linux could have treated differently, each with the difference. */
  readonly differences = new Set<string>();
  /** The machine that has last taken each port, by protocol and number. */
  private readonly owners = new Map<string, Address>();
  /** The machines without power, and the segments that their peers keep sending to them. */
  private readonly unpowered = new Map<Address, [from: Address, segment: Segment][]>();
  /** The IDs of the connections at which a step with `halfOpen` has hit. */
  readonly keptHalfOpen = new Set<string>();

  constructor(readonly options: LanOptions) {}

  onPortTaken(protocol: 'tcp' | 'udp', port: number, owner: Address): void {
    if (this.options.isLocalhostShared) this.owners.set(`${protocol} ${port}`, owner);
  }

  /** Returns the machine that `localhost` reaches on a port, if machines share that name. */
  ownerOf(protocol: 'tcp' | 'udp', port: number): Address | undefined {
    return this.owners.get(`${protocol} ${port}`);
  }

  onLocalRefusal(): void {
    const fix =
      'if the peers are configured for one computer, set `network: { localhost: shared }`';
    this.refusals.add(`localhost refused them${this.options.isLocalhostShared ? '' : `; ${fix}`}`);
  }

  noteDifference(site: SystemCall['site'], difference: string): void {
    this.differences.add(`${formatSite(site).replace(/^.*\//, '') || 'the program'} ${difference}`);
  }

  /** Handles a segment that arrived at a machine whose process is down. */
  onUnclaimed(from: Address, to: Address, segment: Segment): void {
    const rejection = rejectionOf(segment);
    if (rejection === undefined) return;
    if (this.unpowered.has(to)) this.unpowered.get(to)!.push([from, segment]);
    else this.options.send(to, from, rejection);
  }

  onCrashed(address: Address, losesPower: boolean): void {
    const closing = this.stacks.get(address)?.onCrashed() ?? [];
    this.stacks.delete(address);
    if (!losesPower) for (const [to, segment] of closing) this.options.send(address, to, segment);
    else {
      for (const [each, waiting] of this.unpowered)
        this.unpowered.set(
          each,
          waiting.filter(([from]) => from !== address),
        );
      this.unpowered.set(address, []);
    }
  }

  connections(): OpenConnection[] {
    return [...this.stacks.values()].flatMap(({ connections }) => [...connections.values()]);
  }

  /** Returns a function that lists the connections that have been idle since its previous call. */
  watchIdle(): () => OpenConnection[] {
    const earlier = new WeakMap<OpenConnection, number | undefined>();
    return () =>
      this.connections().filter((connection) => {
        const { traffic } = connection;
        const isIdle = traffic !== undefined && traffic === earlier.get(connection);
        earlier.set(connection, traffic);
        return isIdle;
      });
  }

  onStarted(address: Address): void {
    const waiting = this.unpowered.get(address) ?? [];
    this.unpowered.delete(address);
    for (const [from, segment] of waiting) this.options.send(from, address, segment);
  }
}
