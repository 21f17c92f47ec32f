/**
 * Tracks a node's contact with its introducers (seed nodes). The node never stops sending join
 * requests to introducers that are missing from its view, which re-adds them and heals partitions.
 */

import type { Address } from '../../host/base/address';
import type { Host, TimerKind } from '../../host/host';
import type { View } from '../core/membership';
import { recordEvent } from '../../host/base/events';

export const CONTACT: TimerKind = { name: 'contact', layer: 'membership' };

export interface IntroducerOptions {
  readonly introducers: readonly Address[];
  /** Ticks between join requests until the node has joined a group. */
  readonly joinRetryTicks: number;
  readonly removeTicks: number;
  readonly pullIntervalTicks?: number;
}

/** Returns the ticks between the join requests of a node that is in a group. */
export function pullIntervalOf({ pullIntervalTicks = 0, removeTicks }: IntroducerOptions): number {
  return pullIntervalTicks === 0 ? removeTicks : pullIntervalTicks;
}

export class Introducers {
  /** True once this node has started a group or received a join reply. */
  inGroup: boolean;

  constructor(
    private readonly host: Host,
    private readonly options: IntroducerOptions,
  ) {
    this.inGroup = options.introducers.includes(host.self);
  }

  /**
   * Emits a `groupStarted` event if this node is a seed node, and a `joinTried` event otherwise.
   */
  recordStart(): void {
    const { host, options } = this;
    const first = options.introducers.find((introducer) => introducer !== host.self);
    if (this.inGroup) recordEvent(this.host, { kind: 'groupStarted' });
    else if (first !== undefined) recordEvent(this.host, { kind: 'joinTried', introducer: first });
  }

  /** Returns the introducers (seed nodes) that are missing from the membership view. */
  missingFrom(view: View): Address[] {
    return this.options.introducers.filter((introducer) => {
      const state = view.stateOf(introducer);
      return state === undefined || state === 'removed';
    });
  }

  scheduleRetry(): void {
    const { options } = this;
    this.host.setTimer(this.inGroup ? pullIntervalOf(options) : options.joinRetryTicks, CONTACT);
  }
}
