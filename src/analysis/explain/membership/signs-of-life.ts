/**
 * Reads the messages that reach an observer, to verify whether they showed that a member was alive.
 * It understands the built-in heartbeat and SWIM messages.
 */

import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import { ROW_WORDS, type Rows, widen } from '../../../membership/heartbeat/rows';
import { ALIVE } from '../../../membership/swim/table/members';
import { UPDATE_WORDS, updateAt, type Updates } from '../../../membership/swim/table/updates';

interface Claim {
  readonly incarnation: number;
  /** The heartbeat counter; 0 in SWIM. */
  readonly heartbeat: number;
}

export class SignsOfLife {
  /** The tick at which the newest claim that the member is alive arrived; -1 if none has. */
  newestAt = -1;
  private newest: Claim = { incarnation: -1, heartbeat: 0 };
  /** The highest incarnation of the member that the observer has accused, if any. */
  private accused: number | undefined;
  private readonly inFlight = new Map<number, Claim>();

  constructor(
    private readonly observer: Address,
    private readonly member: Address,
  ) {}

  /** Whether a claim arrived that overrides the observer's suspicion. */
  get hasRefutation(): boolean {
    return this.newest.incarnation > (this.accused ?? Infinity);
  }

  on(event: EventView): void {
    const { kind, id, cause, time, node, data } = event;
    if (
      kind === 'sent' &&
      data !== undefined &&
      (event.to === this.observer || node === this.observer)
    ) {
      const { rows, updates } = data as { readonly rows?: Rows; readonly updates?: Updates };
      const claim = this.inRows(rows) ?? this.inUpdates(updates, node);
      if (claim !== undefined && event.to === this.observer) this.inFlight.set(id, claim);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      const claim = this.inFlight.get(cause);
      this.inFlight.delete(cause);
      if (kind !== 'delivered' || claim === undefined) return;
      const { incarnation, heartbeat } = this.newest;
      if ((claim.incarnation - incarnation || claim.heartbeat - heartbeat) <= 0) return;
      this.newest = claim;
      this.newestAt = time;
    }
  }

  private inRows(rows: Rows | undefined): Claim | undefined {
    if (rows === undefined) return undefined;
    const { words, start, end } = widen(rows);
    for (let at = start; at < end; at += ROW_WORDS) {
      if (words[at] === this.member)
        return { incarnation: words[at + 1]!, heartbeat: words[at + 2]! };
    }
    return undefined;
  }

  private inUpdates(updates: Updates | undefined, sender: Address): Claim | undefined {
    if (updates === undefined) return undefined;
    for (let at = updates.start; at < updates.end; at += UPDATE_WORDS) {
      const { state, member, incarnation } = updateAt(updates.words, at);
      if (member !== this.member) continue;
      if (state === ALIVE) return { incarnation, heartbeat: 0 };
      if (sender === this.observer) this.accused = incarnation;
    }
    return undefined;
  }
}
