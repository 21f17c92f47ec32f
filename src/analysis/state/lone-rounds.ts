/**
 * Finds the records of rounds that repair has spread from the only replica that accepted them. Such
 * a copy has no receipts, so only that replica can tell a retry what became of its write.
 */

import { isSameVersion } from '../../hash-table/data/record';
import type { Copy } from '../../hash-table/repair/send-window';
import { isBallot } from '../../hash-table/requests/linearizable/ballot';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Version } from '../../host/stored-record';

export class LoneRounds {
  /** For each key, the round that was stored last, and the number of nodes that have stored it. */
  private readonly rounds = new Map<string, { readonly ballot: Version; holders: number }>();
  private readonly copies = new Map<string, Pick<EventView, 'node' | 'time'>>();

  onStored({ key, version }: { readonly key: string; readonly version: Version }): void {
    if (!isBallot(version)) return;
    const round = this.rounds.get(key);
    if (round !== undefined && isSameVersion(round.ballot, version)) round.holders++;
    else this.rounds.set(key, { ballot: version, holders: 1 });
  }

  onCopySent({ node, time }: EventView, { key, record }: Copy): void {
    const round = this.rounds.get(key);
    if (round?.holders === 1 && isSameVersion(round.ballot, record.version))
      this.copies.set(key, { node, time });
  }

  /** Returns the node that last sent such a copy of a key, if it has done so since a tick. */
  senderSince(key: string | undefined, tick: number): Address | undefined {
    const copy = key === undefined ? undefined : this.copies.get(key);
    return copy !== undefined && copy.time >= tick ? copy.node : undefined;
  }
}
