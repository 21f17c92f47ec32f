/** Tracks which nodes added a given node (the subject) to their views, and when. */

import type { Address } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { InitialViews } from './initial-views';

export class JoinTracker implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'knewAll', 'joined', 'returned'] as const;
  /** The tick at which the tracked node last started; undefined if it never started. */
  startedAt: number | undefined;
  /** The tick at which the tracked node failed; undefined while it is up. */
  failedAt: number | undefined;
  /** The tick at which each live node started, excluding the tracked node. */
  readonly others = new Map<Address, number>();
  /**
   * The tick at which each node first added the tracked node to its view after the tracked node
   * last started. Includes the tracked node's own view.
   */
  readonly joinedAt = new Map<Address, number>();

  private readonly first = new InitialViews();

  constructor(private readonly subject: Address) {}

  on({ kind, node, time, data }: ViewFor<JoinTracker>): void {
    if (kind === 'knewAll') {
      for (const observer of this.first.addTo(this.subject, node))
        this.joinedAt.set(observer, time);
    } else if (kind === 'joined' || kind === 'returned') {
      const { member } = data;
      if (member === this.subject && !this.joinedAt.has(node)) this.joinedAt.set(node, time);
    } else if (node === this.subject) {
      this.failedAt = kind === 'started' ? undefined : time;
      if (kind !== 'started') return;
      this.startedAt = time;
      this.joinedAt.clear();
    } else {
      this.joinedAt.delete(node);
      if (kind === 'started') this.others.set(node, time);
      else this.others.delete(node);
    }
  }
}
