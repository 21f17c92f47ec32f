/** Delays a read until a quorum has stored its record, so that no later read returns older data. */

import type { Address } from '../../../host/base/address';
import { covers } from '../../data/record';
import type { StoredRecord } from '../../../host/stored-record';
import type { KeyVersion } from '../../messages/store-messages';
import type { QuorumCall } from '../quorum-call';
import { isOnQuorum } from '../quorum-replies';
import type { WriteBack } from '../write-back';

interface Repair {
  readonly record: StoredRecord;
  /** The stale replicas that have not acknowledged the record yet. */
  readonly lacking: Set<Address>;
  readonly done: (isRepaired: boolean) => void;
}

export class BlockingRepairs {
  private readonly repairs = new Map<QuorumCall, Repair>();

  constructor(private readonly writeBack: WriteBack) {}

  /** The record that is being repaired for a read. */
  recordOf(call: QuorumCall): StoredRecord | undefined {
    return this.repairs.get(call)?.record;
  }

  /** Calls `done` at most once, and synchronously if no replica is stale. */
  begin(call: QuorumCall, record: StoredRecord, done: Repair['done']): void {
    const lacking = new Set(this.writeBack.repair(call));
    if (lacking.size === 0) done(true);
    else this.repairs.set(call, { record, lacking, done });
  }

  forget(call: QuorumCall): void {
    this.repairs.delete(call);
  }

  /**
   * Handles a replica's acknowledgment that it has stored records.
   * @param mayHavePromised whether the replica takes part in consensus, which this node does not yet
   */
  onHeld(from: Address, entries: readonly KeyVersion[], mayHavePromised = false): void {
    for (const [call, { record, lacking, done }] of this.repairs) {
      const held = entries.find(({ key }) => key === call.request.key);
      if (held === undefined || !covers(held.version, record.version)) continue;
      if (mayHavePromised && call.outcome === undefined) done(false);
      if (mayHavePromised || !lacking.delete(from)) continue;
      markRepaired(call, from, record);
      this.check(call);
    }
  }

  /**
   * Ends a repair once a quorum has the record. It does not wait for the other replicas, which may be
   * unable to store the record, for example if their disks are full.
   */
  check(call: QuorumCall): void {
    const { record, lacking, done } = this.repairs.get(call)!;
    if (lacking.size > 0 && !isOnQuorum(this.writeBack.conflicts, call, record)) return;
    for (const node of lacking) markRepaired(call, node, record);
    lacking.clear();
    if (call.outcome === undefined) done(true);
  }
}

/**
 * Replaces the record in a replica's reply with the one sent as read repair, so that the replica is
 * not repaired twice.
 */
function markRepaired({ replies }: QuorumCall, node: Address, record: StoredRecord): void {
  const index = replies.findIndex(({ from }) => from === node);
  replies[index] = { from: node, reply: { ...replies[index]!.reply, found: [record] } };
}
