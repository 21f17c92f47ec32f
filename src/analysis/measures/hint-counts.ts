/**
 * Counts hints by what finally happened to them. A hint that is lost in a power failure before it
 * is synced to disk produces no event, so it is counted as still stored.
 */

import type { Address } from '../../host/base/address';
import { compareVersions } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { EventSink, ViewFor, EventView } from '../../host/base/events';
import { Hosts } from '../state/hosts';

/** Hinted handoff totals across all nodes. `stored` is the sum of the other fields. */
export interface HintCounts {
  /**
   * Number of hints stored. Storing the same version again on the same node for the same replica
   * does not count.
   */
  readonly stored: number;
  /**
   * Number of hints delivered, meaning that the target replica has the hinted version or a newer
   * one.
   */
  readonly delivered: number;
  /**
   * Number of hints dropped because they outlived the tombstone grace period or their target left
   * the ring.
   */
  readonly expired: number;
  /** Number of hints superseded by a newer hint for the same key and replica. */
  readonly replaced: number;
  /** Number of hints lost because the disk that held them was wiped or corrupt. */
  readonly lost: number;
  /** Number of hints still stored at the end of the run. */
  readonly left: number;
}

type HintPayload = EventView<'hinted' | 'hintDelivered' | 'hintExpired'>['data'];

export class HintCounter implements EventSink {
  readonly kinds = ['started', 'storageDamaged', 'hinted', 'hintDelivered', 'hintExpired'] as const;
  private readonly ended = { delivered: 0, expired: 0, replaced: 0, lost: 0 };
  /** The hinted versions on each node, by target replica and key. */
  private readonly hints = new Map<Address, Map<string, Version>>();
  private readonly hosts = new Hosts();

  on(event: ViewFor<HintCounter>): void {
    const { kind, node, data } = event;
    this.hosts.on(event);
    if (kind === 'started') {
      if (this.hosts.diskAtStart(node)) this.loseHints(node);
    } else if (kind === 'storageDamaged') this.loseHints(node);
    else this.onHint(node, data);
  }

  counts(): HintCounts {
    const left = [...this.hints.values()].reduce((sum, { size }) => sum + size, 0);
    const { delivered, expired, replaced, lost } = this.ended;
    const stored = delivered + expired + replaced + lost + left;
    return { stored, delivered, expired, replaced, lost, left };
  }

  private loseHints(node: Address): void {
    this.ended.lost += this.hints.get(node)?.size ?? 0;
    this.hints.delete(node);
  }

  private onHint(node: Address, payload: HintPayload): void {
    const ofNode = this.hints.getOrInsertComputed(node, () => new Map());
    const name = `${payload.home} ${payload.key}`;
    const before = ofNode.get(name);
    if (payload.kind === 'hinted') {
      // A retry that stores the same version again is not a new hint.
      const isNew = before === undefined || compareVersions(before, payload.version) !== 0;
      if (before !== undefined && isNew) this.ended.replaced++;
      ofNode.set(name, payload.version);
    } else if (ofNode.delete(name)) {
      this.ended[payload.kind === 'hintDelivered' ? 'delivered' : 'expired']++;
    }
  }
}
