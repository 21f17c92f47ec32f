/**
 * The membership view of every node, with the time at which it added each member. That takes memory
 * for each pair of nodes, so the measures of large clusters use `MemberStanding` instead.
 */

import { isClient } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { InitialViews } from './initial-views';

export const VIEW_CHANGES = ['joined', 'returned', 'removed', 'left'] as const;

/** The state of a node since its most recent start. */
export interface NodeBoot {
  readonly startedAt: number;
  readonly isRestart: boolean;
  /** The tick at which the node went down; undefined while it is up. */
  failedAt: number | undefined;
  /** The node's pauses, oldest first. One that still lasts ends at Infinity. */
  readonly pauses: { readonly from: number; to: number }[];
  /** ID of the node's latest start or failure event. */
  changedBy: number;
  /** Maps each member of the view to the tick at which it was added. */
  readonly view: Map<number, number>;
  /** The members that the node has ever removed from this view. */
  readonly removed: Set<number>;
}

export class Views implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'paused',
    'resumed',
    'changed',
    'knewAll',
    'joined',
    'returned',
    'removed',
    'left',
  ] as const;
  /** Every node that ever started. */
  readonly boots = new Map<number, NodeBoot>();
  /** When a view last gained or lost a member. */
  lastViewChange = { time: 0, event: 0 };
  /** Whether any node has had another node in its view. */
  hasSeenPeer = false;
  private readonly first = new InitialViews();

  on(event: ViewFor<Views>): void {
    const { kind, node, time, id } = event;
    if (kind === 'changed' || isClient(node)) return;
    if (kind === 'started') {
      this.boots.set(node, {
        startedAt: time,
        isRestart: event.boot > 1 || this.boots.has(node),
        failedAt: undefined,
        pauses: [],
        removed: new Set(),
        changedBy: id,
        view: new Map(),
      });
      return;
    }
    const boot = this.boots.get(node)!;
    if (kind === 'paused' || kind === 'resumed') this.onPauseOrResume(event);
    else if (kind === 'crashed' || kind === 'stopped') {
      boot.failedAt = time;
      boot.changedBy = id;
    } else if (kind === 'knewAll') this.onKnewAll(node, boot, time);
    else this.onMember(event, boot, event.data.member);
  }

  /** The live nodes, in ascending order. */
  up(): number[] {
    const all = [...this.boots].filter(([, { failedAt }]) => failedAt === undefined);
    return all.map(([node]) => node).sort((a, b) => a - b);
  }

  /** Returns for how long a node was not paused between two ticks. */
  runningTicks(node: number, start: number, end: number): number {
    return this.boots
      .get(node)!
      .pauses.reduce(
        (ticks, { from, to }) => ticks - Math.max(0, Math.min(to, end) - Math.max(from, start)),
        end - start,
      );
  }

  private onPauseOrResume({ kind, node, time }: EventView): void {
    const { pauses } = this.boots.get(node)!;
    const last = pauses.at(-1);
    if (last?.to === Infinity) last.to = time;
    if (kind === 'paused') pauses.push({ from: time, to: Infinity });
  }

  private onKnewAll(node: number, { view }: NodeBoot, time: number): void {
    for (const other of this.first.add(node)) {
      this.hasSeenPeer = true;
      view.set(other, time);
      this.boots.get(other)!.view.set(node, time);
    }
    view.set(node, time);
  }

  private onMember({ kind, id, node, time }: EventView, boot: NodeBoot, member: number): void {
    const isRemoval = kind === 'removed' || kind === 'left';
    if (isRemoval === boot.view.has(member)) this.lastViewChange = { time, event: id };
    if (isRemoval) {
      boot.view.delete(member);
      boot.removed.add(member);
    } else {
      this.hasSeenPeer ||= member !== node;
      boot.view.set(member, time);
    }
  }
}
