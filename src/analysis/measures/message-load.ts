/** Measures network traffic per node per second, by message kind. */

import type { EventSink, EventView } from '../../host/base/events';

/** Totals for one kind of message. */
export interface KindCount {
  readonly kind: string;
  /** Number of messages sent, including those that were lost or dropped. */
  readonly sent: number;
  /** Total encoded size in bytes. */
  readonly bytes: number;
}

/** Traffic sent per node per second, averaged over the time that nodes were up. */
export interface PerNodeSecond {
  readonly messages: number;
  readonly bytes: number;
}

/**
 * The network traffic of a run. If the scenario does not define a tick duration, rates assume one
 * second per tick.
 */
export interface MessageLoad {
  /** Total uptime of all nodes, in seconds. */
  readonly nodeSeconds: number;
  /** The rate for all message kinds together; 0 if no node was ever up. */
  readonly perNodeSecond: PerNodeSecond;
  /** Totals and rates for each kind that was sent at least once. */
  readonly kinds: readonly (KindCount & { readonly perNodeSecond: PerNodeSecond })[];
}

/** Sums the uptime of all nodes, and of all pairs of nodes. */
export class UpTime implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped'] as const;
  private up = 0;
  private ticks = 0;
  private ofPairs = 0;
  private since = 0;

  on({ kind, time }: EventView): void {
    this.ticks = this.nodeTicks(time);
    this.ofPairs = this.pairTicks(time);
    this.since = time;
    this.up += kind === 'started' ? 1 : -1;
  }

  /** Total uptime of all nodes until `now`, in ticks. */
  nodeTicks(now: number): number {
    return this.ticks + this.up * (now - this.since);
  }

  /** Total time until `now` for which both nodes were up, over all ordered pairs, in ticks. */
  pairTicks(now: number): number {
    return this.ofPairs + this.up * (this.up - 1) * (now - this.since);
  }
}

const MICROS_PER_SECOND = 1_000_000;

/**
 * Converts message totals to rates per node per second.
 * @param tickMicros tick length in microseconds; one second by default
 */
export function computeMessageLoad(
  sent: readonly KindCount[],
  nodeTicks: number,
  tickMicros: number = MICROS_PER_SECOND,
): MessageLoad {
  const nodeSeconds = (nodeTicks * tickMicros) / MICROS_PER_SECOND;
  const perNodeSecond = (messages: number, bytes: number): PerNodeSecond =>
    nodeSeconds === 0
      ? { messages: 0, bytes: 0 }
      : { messages: messages / nodeSeconds, bytes: bytes / nodeSeconds };
  const kinds = sent.filter((each) => each.sent > 0);
  const sum = (of: (count: KindCount) => number) => kinds.reduce((all, each) => all + of(each), 0);
  return {
    nodeSeconds,
    perNodeSecond: perNodeSecond(
      sum((each) => each.sent),
      sum(({ bytes }) => bytes),
    ),
    kinds: kinds.map((each) => ({ ...each, perNodeSecond: perNodeSecond(each.sent, each.bytes) })),
  };
}
