/** Tracks which nodes removed a given node (the subject) from their views, and when. */

import type { Address } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { InitialViews } from './initial-views';

export class RemovalTracker implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'knewAll',
    'joined',
    'returned',
    'removed',
    'left',
  ] as const;
  /** The tick at which the tracked node failed; undefined if it never failed or has restarted. */
  failedAt: number | undefined;
  /**
   * The tick at which each observer removed the tracked node from its view, including false
   * removals. The entry is deleted if the observer adds the node back.
   */
  readonly removedAt = new Map<Address, number>();

  /** Live nodes that have had the tracked node in their membership views. */
  private readonly informed = new Set<Address>();
  /** Those of them that removed it before it failed, and have not added it back. */
  private readonly early = new Set<Address>();
  private readonly first = new InitialViews();

  constructor(private readonly subject: Address) {}

  /**
   * The nodes whose removals show that the failure was detected. As in `DetectionTimes`, those that
   * had already removed the tracked node count only if there are no others.
   */
  get observers(): Set<Address> {
    const others = [...this.informed].filter((node) => !this.early.has(node));
    return new Set(others.length > 0 ? others : this.informed);
  }

  on({ kind, node, time, data }: ViewFor<RemovalTracker>): void {
    if (kind === 'started' || kind === 'crashed' || kind === 'stopped')
      this.onLifecycle(kind, node, time);
    else if (kind === 'knewAll') {
      for (const observer of this.first.addTo(this.subject, node)) this.onKnown(observer);
    } else if (data.member === this.subject && node !== this.subject) {
      this.informed.add(node);
      this.early.delete(node);
      if (kind === 'removed' || kind === 'left') this.removedAt.set(node, time);
      else this.removedAt.delete(node);
    }
  }

  private onKnown(observer: Address): void {
    if (observer !== this.subject) this.informed.add(observer);
  }

  private onLifecycle(kind: string, node: Address, time: number): void {
    if (node !== this.subject) {
      this.informed.delete(node);
      this.early.delete(node);
      this.removedAt.delete(node);
      return;
    }
    this.failedAt = kind === 'started' ? undefined : time;
    if (kind !== 'started') for (const observer of this.removedAt.keys()) this.early.add(observer);
  }
}
