/**
 * Performs an indirect probe for another node: pings the target and relays its ack (SWIM, section
 * 3).
 */

import type { Address } from '../../host/base/address';
import type { TimerId, TimerKind } from '../../host/host';
import type { Gossip } from './gossip';
import type { Prober } from './prober';
import type { SwimNode } from './swim-node';

/** Timeout of an indirect ping. The timer's data is the ping's sequence number. */
export const RELAY: TimerKind = { name: 'relay', layer: 'membership' };

interface IndirectPing {
  readonly requester: Address;
  /** The sequence number of the ping request, which the relayed ack or nack must carry. */
  readonly sequence: number;
  readonly timer: TimerId;
}

export class IndirectPings {
  /**
   * Indirect pings in flight, keyed by this node's sequence number; undefined if there are none.
   */
  private pending: Map<number, IndirectPing> | undefined;

  constructor(
    private readonly node: SwimNode,
    private readonly prober: Prober,
    private readonly gossip: Gossip,
  ) {}

  onRequest(requester: Address, sequence: number, target: Address): void {
    const { host, options } = this.node;
    const number = this.prober.nextSequence();
    const timer = host.setTimer(options.probeTimeoutTicks, RELAY, number);
    this.pending ??= new Map();
    this.pending.set(number, { requester, sequence, timer });
    this.node.send(target, { kind: 'ping', sequence: number, updates: this.gossip.take() });
  }

  /** Relays an ack to the requester. Returns false if it does not match an indirect ping. */
  onAck(number: number): boolean {
    const ping = this.finishPing(number);
    if (ping === undefined) return false;
    const { requester, sequence } = ping;
    this.node.send(requester, { kind: 'ack', sequence, updates: this.gossip.take() });
    return true;
  }

  /**
   * Handles the timeout of an indirect ping. Sends a nack to the requester if nacks are enabled.
   */
  onTimer(number: number): void {
    const ping = this.finishPing(number);
    if (ping === undefined || !this.node.options.nacks) return;
    this.node.send(ping.requester, { kind: 'nack', sequence: ping.sequence });
  }

  private finishPing(number: number): IndirectPing | undefined {
    const ping = this.pending?.get(number);
    if (ping === undefined) return undefined;
    this.node.host.cancel(ping.timer);
    this.pending!.delete(number);
    if (this.pending!.size === 0) this.pending = undefined;
    return ping;
  }
}
