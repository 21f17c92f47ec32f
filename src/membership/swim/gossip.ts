/**
 * Disseminates membership updates by piggybacking them on pings and acks. If a gossip interval is
 * set, updates are also sent in separate messages to a few random members. Targets include members
 * recently declared dead, so that a live one can refute.
 */

import type { TimerKind } from '../../host/host';
import { GossipQueue, retransmitLimit } from './gossip-queue';
import { DEAD, isInView, updateOf } from './table/members';
import { updatesThatFit } from './swim-messages';
import { sampleOthers, type SwimNode } from './swim-node';
import { countOf, NO_UPDATES, type Update, type Updates, prependUpdate } from './table/updates';
import { MEMBERLIST_UPDATES } from './wire-size';

export const GOSSIP: TimerKind = { name: 'gossip', layer: 'membership' };

export class Gossip {
  /** The membership updates that still need to be gossiped; undefined while there are none. */
  private queue: GossipQueue | undefined;
  private isRunning = false;
  /** This node's random offset within the gossip interval, in ticks. */
  private readonly phase: number;
  /**
   * When each recently dead member was declared dead, keyed by member table index, oldest first.
   */
  private deadSince: Map<number, number> | undefined;

  constructor(private readonly node: SwimNode) {
    const { gossipIntervalTicks } = node.options;
    this.phase = gossipIntervalTicks === 0 ? 0 : node.host.random.below(gossipIntervalTicks);
  }

  get hasUpdates(): boolean {
    return this.queue !== undefined;
  }

  /** How many times this node sends each update. */
  get retransmitLimit(): number {
    const { options, members } = this.node;
    return retransmitLimit(options.retransmitMult, members.viewSize);
  }

  /**
   * Queues an update that is already applied to the member table.
   * @param isNew whether the member was previously unknown
   */
  add(index: number, update: Update, isNew = false): void {
    // Leave room in each message for the extra update that `takeWith` adds.
    this.queue ??= new GossipQueue(this.node.members, this.updatesThatFit() - 1);
    this.queue.add(index, update, isNew);
    this.start();
  }

  /** Returns the updates to piggyback on one message. */
  take(): Updates {
    const { queue } = this;
    if (queue === undefined) return NO_UPDATES;
    const updates = queue.take(this.retransmitLimit);
    if (queue.isEmpty) this.queue = undefined;
    return updates;
  }

  /**
   * Returns the updates to piggyback on one message, preceded by the current state of the member at
   * `index`.
   */
  takeWith(index: number): Updates {
    const { host, members } = this.node;
    return prependUpdate(updateOf(members, index, host.self), this.take());
  }

  /** Gossips to a few random members. The timer stops when there are no updates or no targets. */
  onTimer(): void {
    const { node } = this;
    const { host, options, members } = node;
    const isTarget = (state: number, index: number) =>
      isInView(state) || (state === DEAD && this.isRecentlyDead(index));
    const targets =
      this.queue === undefined ? [] : sampleOthers(node, options.gossipNodes, isTarget);
    this.isRunning = targets.length > 0;
    if (!this.isRunning) return;
    host.setTimer(options.gossipIntervalTicks, GOSSIP);
    for (const index of targets) {
      const updates = this.take();
      if (countOf(updates) > 0) node.send(members.addressAt(index), { kind: 'news', updates });
    }
  }

  /** Records a member's death, so that it keeps receiving gossip for `gossipToTheDeadTicks`. */
  onDeath(index: number): void {
    if (this.node.options.gossipToTheDeadTicks === 0) return;
    this.deadSince ??= new Map();
    for (const earlier of this.deadSince.keys()) {
      if (this.isRecentlyDead(earlier)) break;
      this.deadSince.delete(earlier);
    }
    this.deadSince.set(index, this.node.host.monotonicNow());
  }

  /** Called when a member that was declared dead turns out to be alive. */
  onReturn(index: number): void {
    this.deadSince?.delete(index);
  }

  /** Warms the CPU cache; see `Reactor.prefetch`. */
  prefetch(): number {
    return this.phase;
  }

  private start(): void {
    const { host, options } = this.node;
    const { gossipIntervalTicks } = options;
    if (this.isRunning || gossipIntervalTicks === 0) return;
    this.isRunning = true;
    const sinceLast = host.monotonicNow() + gossipIntervalTicks - this.phase;
    host.setTimer(gossipIntervalTicks - (sinceLast % gossipIntervalTicks), GOSSIP);
  }

  private isRecentlyDead(index: number): boolean {
    const { host, options } = this.node;
    const since = this.deadSince?.get(index);
    return since !== undefined && host.monotonicNow() - since < options.gossipToTheDeadTicks;
  }

  private updatesThatFit(): number {
    const { host, options } = this.node;
    const own = updatesThatFit(host.maxMessageBytes);
    return options.wire === 'memberlist' ? Math.min(own, MEMBERLIST_UPDATES) : own;
  }
}
