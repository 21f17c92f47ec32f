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

/** The totals, and the part of them that is no load of the nodes. */
export interface SentCount extends KindCount {
  readonly byClients?: Omit<KindCount, 'kind'>;
}

/** Traffic that the nodes sent, per node per second of uptime. It excludes that of clients. */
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
  sent: readonly SentCount[],
  nodeTicks: number,
  tickMicros: number = MICROS_PER_SECOND,
): MessageLoad {
  const nodeSeconds = (nodeTicks * tickMicros) / MICROS_PER_SECOND;
  const rateOf = (counts: readonly SentCount[], of: 'sent' | 'bytes') => {
    const total = counts.reduce((sum, each) => sum + each[of] - (each.byClients?.[of] ?? 0), 0);
    return nodeSeconds === 0 ? 0 : total / nodeSeconds;
  };
  const perNodeSecond = (counts: readonly SentCount[]): PerNodeSecond => ({
    messages: rateOf(counts, 'sent'),
    bytes: rateOf(counts, 'bytes'),
  });
  const kinds = sent
    .filter((each) => each.sent > 0)
    .map((each) => {
      const { byClients: _, ...totals } = each;
      return { ...totals, perNodeSecond: perNodeSecond([each]) };
    });
  return { nodeSeconds, perNodeSecond: perNodeSecond(sent), kinds };
}
