/** Makes links FIFO or reliable for some kinds of message. */

import { LINK_SPAN, type LinkSettings } from './links';
import { isSegmentKind } from '../../host/base/segment';

export class LinkGuarantees {
  private readonly lastArrivals = new Map<number, number>();
  /** The links that hold a message, behind which later ones must wait. */
  private readonly blocked = new Set<number>();

  /** @param startTickOf when a node starts as the cluster boots */
  constructor(
    private readonly kinds: ReadonlySet<string>,
    private readonly model: { readonly fifo: boolean; readonly reliable: boolean },
    private readonly startTickOf: (node: number) => number,
  ) {}

  /** Returns the settings that apply to a message, given those of its link. */
  settingsOf(link: LinkSettings, from: number, to: number, kind: string): LinkSettings {
    if (!this.kinds.has(kind)) return link;
    // TCP discards duplicates, and retransmits until a partition ends.
    const isTcp = isSegmentKind(kind);
    if (isTcp) link = { ...link, duplicate: 0 };
    if (link.cut && (isTcp || this.model.reliable)) return { ...link, cut: false, hold: true };
    return this.blocked.has(from * LINK_SPAN + to) ? { ...link, hold: true } : link;
  }

  noteHeld(from: number, to: number, kind: string): void {
    if (this.model.fifo && this.kinds.has(kind)) this.blocked.add(from * LINK_SPAN + to);
  }

  clearHeld(): void {
    this.blocked.clear();
  }

  /** Extends a delay past the receiver's start and the previous arrival. Ties keep their order. */
  delayOf(from: number, to: number, kind: string, now: number, ticks: number): number {
    if (!this.kinds.has(kind)) return ticks;
    const earliest = Math.max(now + ticks, this.model.reliable ? this.startTickOf(to) + 1 : 0);
    if (!this.model.fifo) return earliest - now;
    const link = from * LINK_SPAN + to;
    const arrival = Math.max(earliest, this.lastArrivals.get(link) ?? 0);
    this.lastArrivals.set(link, arrival);
    return arrival - now;
  }
}
