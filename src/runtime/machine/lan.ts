/** The network of the machines that run one plug-in, or the apps of a scenario. */

import type { Address } from '../../host/base/address';
import { rejectionOf, type Segment } from '../../host/base/segment';
import type { SystemCall } from './system-calls';

export interface LanOptions {
  /** Returns the machine with a host name or an IP address. It need not exist. */
  addressOf(name: string): Address | undefined;
  /** Returns the name that reports use for a machine. */
  nameOf(address: Address): string;
  /** Shrinking removes nodes that a fixed list of peers may still name. */
  exists(address: Address): boolean;
  /** The machines that a broadcast reaches. */
  all(): readonly Address[];
  /** Whether the run has a kind of message for TCP segments. */
  readonly hasTcp: boolean;
  /** Sends a segment on behalf of a machine on which no process runs. */
  send(from: Address, to: Address, segment: Segment): void;
}

/** What the network needs of the TCP stack of a running process. */
export interface Stack {
  /** Returns the segments that tell each peer that the process has crashed. */
  closingSegments(): [to: Address, segment: Segment][];
}

export class Lan {
  readonly stacks = new Map<Address, Stack>();
  /** Sees each system call once it has taken effect. */
  observer: ((call: SystemCall, result: unknown) => void) | undefined;
  /** The machines without power, and the segments that their peers keep sending to them. */
  private readonly unpowered = new Map<Address, [from: Address, segment: Segment][]>();

  constructor(readonly options: LanOptions) {}

  /** Handles a segment that arrived at a machine whose process is down. */
  onUnclaimed(from: Address, to: Address, segment: Segment): void {
    const rejection = rejectionOf(segment);
    if (rejection === undefined) return;
    if (this.unpowered.has(to)) this.unpowered.get(to)!.push([from, segment]);
    else this.options.send(to, from, rejection);
  }

  onCrashed(address: Address, losesPower: boolean): void {
    const closing = this.stacks.get(address)?.closingSegments() ?? [];
    this.stacks.delete(address);
    if (losesPower) this.unpowered.set(address, []);
    else for (const [to, segment] of closing) this.options.send(address, to, segment);
  }

  onStarted(address: Address): void {
    const waiting = this.unpowered.get(address) ?? [];
    this.unpowered.delete(address);
    for (const [from, segment] of waiting) this.options.send(from, address, segment);
  }
}
