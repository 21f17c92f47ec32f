/**
 * Computes the suspicion timeout. With Lifeguard (memberlist's `suspicion.go`), it starts at the
 * maximum and shrinks with each independent confirmation. Without Lifeguard, it is always the
 * minimum.
 */

import type { Address } from '../../host/base/address';
import { ln } from '../heartbeat/fan-out';
import { log10 } from './logarithm';

/**
 * Returns the minimum suspicion timeout in ticks: SuspicionMult * max(1, log10 N) * ProbeInterval,
 * with the logarithm truncated to three decimals.
 */
export function minSuspicionTicks(mult: number, members: number, probeInterval: number): number {
  const scale = Math.floor(log10(Math.max(10, members)) * 1000);
  return Math.floor((mult * scale * probeInterval) / 1000);
}

/**
 * Returns the timeout in ticks after `confirmations` of the `expected` confirmations have arrived.
 */
export function suspicionTicks(
  min: number,
  max: number,
  confirmations: number,
  expected: number,
): number {
  if (expected === 0) return min;
  const share = ln(confirmations + 1) / ln(expected + 1);
  return Math.max(min, Math.floor(max - (max - min) * share));
}

export class Suspicion {
  private readonly accusers: Address[];

  /**
   * @param since when the suspicion began
   * @param expected the number of confirmations that reduces the timeout from `max` to `min`
   */
  constructor(
    accuser: Address,
    private readonly since: number,
    private readonly min: number,
    private readonly max: number,
    readonly expected: number,
  ) {
    this.accusers = [accuser];
  }

  /** The time at which the suspect is declared dead. */
  get deadline(): number {
    const confirmations = this.accusers.length - 1;
    return this.since + suspicionTicks(this.min, this.max, confirmations, this.expected);
  }

  /**
   * Counts a node's confirmation of the suspicion. Returns false for a duplicate, or if no more
   * confirmations are needed.
   */
  confirm(accuser: Address): boolean {
    if (this.accusers.length > this.expected || this.accusers.includes(accuser)) return false;
    this.accusers.push(accuser);
    return true;
  }
}
