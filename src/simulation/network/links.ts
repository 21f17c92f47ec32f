/** The settings of a directed link, and the rules that override them. */

import type { Delay } from './delay';
import type { MessageFilter } from './message-filter';

/** An upper bound on addresses, used to identify a link by one number: from * LINK_SPAN + to. */
export const LINK_SPAN = 0x400_0000;

/** The behavior of a directed link. */
export interface LinkSettings {
  /** Message latency. */
  readonly delay: Delay;
  /** Fraction of messages lost, from 0 to 1. */
  readonly loss: number;
  /** Fraction of messages delivered twice, from 0 to 1. */
  readonly duplicate: number;
  /** Fraction of messages that get a second delay so that later ones overtake them, from 0 to 1. */
  readonly reorder: number;
  /** Maximum messages in flight, or Infinity. Further messages are dropped. */
  readonly capacity: number;
  /**
   * Bytes per second, or Infinity. A sender transmits one message at a time on all of its limited
   * links together, and further messages wait. A second has 1,000 ticks.
   */
  readonly bandwidth: number;
  /** Whether the link drops all new messages. Messages already in flight still arrive. */
  readonly cut: boolean;
  /**
   * Whether the link queues messages instead of delivering them. When released, they are sent in
   * order with the link's current delay, even if the link has been cut in the meantime.
   */
  readonly hold: boolean;
}

/**
 * Overrides the settings of some links. Later rules take precedence, field by field. Rules also
 * apply to a node's messages to itself, unless those are local.
 */
export interface LinkRule extends Partial<LinkSettings>, MessageFilter {
  readonly from: readonly number[] | 'all';
  readonly to: readonly number[] | 'all';
  /** The ID of the fault step that added the rule, if one did. */
  readonly step?: string;
}

/**
 * The rules for a partition between disjoint groups. Nodes outside all groups are unaffected. A
 * one-way partition drops only the messages from the first group to the others.
 */
export function cutBetween(groups: readonly (readonly number[])[], oneWay: boolean): LinkRule[] {
  const senders = oneWay ? groups.slice(0, 1) : groups;
  return senders.map((from) => ({
    from,
    to: groups.filter((group) => group !== from).flat(),
    cut: true,
  }));
}
