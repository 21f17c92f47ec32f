/** A replica's part in tombstone garbage collection, which `tombstone-gc.ts` directs. */

import type { Address } from '../../host/base/address';
import { coversTombstone, isSameVersion, tombstone } from '../data/record';
import type { Host } from '../../host/host';
import { knob } from '../../host/knob';
import {
  type KeyVersion,
  LIST_HEADER_BYTES,
  type PurgeScope,
  purgeScope,
  type TombstoneMessage,
} from '../messages/store-messages';
import type { PurgeMark } from '../replica/purge-mark';
import type { Replica } from '../replica/replica';
import { bytesOfEntry, type RecordExchange } from './record-exchange';

export interface PurgeView {
  /** The epoch of this node's ring; 0 if nodes do not agree on epochs. */
  epoch(): number;
  /** Exchanges ring versions with another node. */
  compareWith(node: Address): void;
  /** Undefined without atomic operations. */
  purgeMark(): PurgeMark | undefined;
  /** Whether no round or stream can still use an older record of the key that this node sent it. */
  isQuiet(key: string): boolean;
}

/**
 * With a table, the number of tombstones in GC above which further ones wait on disk. It includes
 * those whose removal is in flight, which pile up if the disk is slow or full.
 */
export const WINDOW_KEYS = knob('purgeWindowKeys', 10_000, 2);

export class PurgeParticipant {
  constructor(
    private readonly host: Host,
    private readonly replica: Replica,
    private readonly exchange: RecordExchange,
    readonly view: PurgeView,
  ) {}

  /** Phase 1: stores and acknowledges the tombstones that a primary has sent. */
  onTombstones(from: Address, entries: readonly KeyVersion[], scope?: PurgeScope): void {
    const { replica, view } = this;
    if (scope?.epoch !== view.epoch()) {
      view.compareWith(from);
      return;
    }
    const held: KeyVersion[] = [];
    for (const entry of entries) {
      const { key, version } = entry;
      const stored = replica.get(key);
      // A tombstone that must be stored first is acknowledged when the primary sends it again.
      if (stored === undefined || !coversTombstone(stored, version)) {
        // A write for each of the primary's retries would keep a slow disk from ever catching up.
        const latest = replica.latest(key);
        if (latest === undefined || !coversTombstone(latest, version))
          replica.onCopy(from, key, tombstone(version));
      } else if (!this.holds(entry)) {
        // `held` makes the primary request a newer record, which ends the purge.
        held.push({ key, version: stored.version });
      }
    }
    const ready = entries.filter((entry) => this.holds(entry) && view.isQuiet(entry.key));
    this.afterMarking(entries, () => {
      // A ring change may have removed a record while the mark was being written.
      const kept = held.filter(({ key }) => replica.get(key) !== undefined);
      this.exchange.sendHeld(from, kept);
      this.send(from, { kind: 'tombstonesHeld', entries: ready, scope });
    });
  }

  /** Phase 2: purges tombstones that all replicas have stored. */
  onForget(from: Address, entries: readonly KeyVersion[]): void {
    // The primary repeats a request that is not acknowledged.
    if (this.replica.table !== undefined && this.replica.removalCount >= WINDOW_KEYS.on(this.host))
      return;
    this.afterMarking(entries, () => {
      for (const entry of entries) if (this.holds(entry)) this.replica.purge(entry.key);
      this.send(from, { kind: 'forgotten', entries });
    });
  }

  /** Whether this replica stores exactly this tombstone. */
  holds({ key, version }: KeyVersion): boolean {
    const stored = this.replica.get(key);
    return stored?.deleted === true && isSameVersion(stored.version, version);
  }

  /** See `PurgeMark.raiseAbove`. */
  private afterMarking(entries: readonly KeyVersion[], then: () => void): void {
    const mark = this.view.purgeMark();
    if (mark === undefined) then();
    else mark.raiseAbove(entries, then);
  }

  send(to: Address, message: TombstoneMessage): void {
    const headerBytes = LIST_HEADER_BYTES + purgeScope.size({ epoch: this.view.epoch(), pass: 0 });
    for (const entries of this.exchange.splitIntoMessages(
      message.entries,
      bytesOfEntry,
      headerBytes,
    )) {
      const part: TombstoneMessage = { ...message, entries };
      this.host.send(to, part);
    }
  }
}
