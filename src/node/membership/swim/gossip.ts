/**
 * What a node has to tell the others. It rides on pings and acks, and where there is a gossip interval it is also sent
 * to a few members by itself: to those lately taken for dead, too, so that one that lives can refute.
 */

import type { TimerKind } from '../../host';
import { GossipQueue, retransmitLimit } from './gossip-queue';
import { DEAD, isIncluded, updateOf } from './members';
import { updatesThatFit } from './swim-messages';
import { drawOthers, type SwimNode } from './swim-node';
import { countOf, NO_UPDATES, type Update, type Updates, updatesFrom } from './updates';
import { MEMBERLIST_UPDATES } from './wire';

export const GOSSIP: TimerKind = { name: 'gossip', layer: 'membership' };

export class Gossip {
  /** Undefined where there is nothing to tell. */
  private queue: GossipQueue | undefined;
  private isRunning = false;
  /** When within its interval this node gossips. */
  private readonly phase: number;
  /** When those that are still gossiped to were taken for dead, by index, in that order. */
  private deadSince: Map<number, number> | undefined;

  constructor(private readonly node: SwimNode) {
    const { gossipIntervalTicks } = node.options;
    this.phase = gossipIntervalTicks === 0 ? 0 : node.host.random.below(gossipIntervalTicks);
  }

  /** How often this node sends an update. */
  get retransmitLimit(): number {
    const { options, members } = this.node;
    return retransmitLimit(options.retransmitMult, members.included);
  }

  /**
   * There is something to tell of a member, which the node holds already.
   * @param isNew whether it was never heard of
   */
  add(index: number, update: Update, isNew = false): void {
    // One place of a message is kept for what a member is told of itself.
    this.queue ??= new GossipQueue(this.node.members, this.updatesThatFit() - 1);
    this.queue.add(index, update, isNew);
    this.start();
  }

  /** Updates for one message. */
  take(): Updates {
    const { queue } = this;
    if (queue === undefined) return NO_UPDATES;
    const updates = queue.take(this.retransmitLimit);
    if (queue.isEmpty) this.queue = undefined;
    return updates;
  }

  /** Updates for one message, with what this node holds of a member first. */
  takeWith(index: number): Updates {
    const { host, members } = this.node;
    return updatesFrom(updateOf(members, index, host.self), this.take());
  }

  /** Sends updates to a few members; rests where there are none. */
  onTimer(): void {
    const { node } = this;
    const { host, options, members } = node;
    const isTarget = (state: number, index: number) =>
      isIncluded(state) || (state === DEAD && this.isLatelyDead(index));
    const targets = this.queue === undefined ? [] : drawOthers(node, options.gossipNodes, isTarget);
    this.isRunning = targets.length > 0;
    if (!this.isRunning) return;
    host.setTimer(options.gossipIntervalTicks, GOSSIP);
    for (const index of targets) {
      const updates = this.take();
      if (countOf(updates) > 0) node.send(members.addressAt(index), { kind: 'news', updates });
    }
  }

  /** A member was taken for dead: that is remembered for as long as it is gossiped to. */
  onDeath(index: number): void {
    if (this.node.options.gossipToTheDeadTicks === 0) return;
    this.deadSince ??= new Map();
    for (const earlier of this.deadSince.keys()) {
      if (this.isLatelyDead(earlier)) break;
      this.deadSince.delete(earlier);
    }
    this.deadSince.set(index, this.node.host.monotonicNow());
  }

  /** A member that was taken for dead lives. */
  onReturn(index: number): void {
    this.deadSince?.delete(index);
  }

  /** Something to look at before the node's next event. */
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

  private isLatelyDead(index: number): boolean {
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
