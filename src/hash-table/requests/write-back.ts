/** Updates the replicas that a quorum call found to be behind, with read repair or hints. */

import type { Address } from '../../host/base/address';
import type { ConflictResolution } from '../conflicts/conflict-resolution';
import type { StoredRecord } from '../../host/stored-record';
import type { Host } from '../../host/host';
import type { StabilizationMessage } from '../messages/store-messages';
import { recordOf } from '../replica/replica-requests';
import type { CoordinatorOptions } from '../store/store-options';
import { isReplica } from './quorum';
import type { CallPolicy, QuorumCall } from './quorum-call';
import { findStaleNodes, mergeFound } from './quorum-replies';
import { recordEvent } from '../../host/base/events';

/** Stores a hint for a replica that missed a write. */
export type Hint = (home: Address, key: string, record: StoredRecord) => void;

export class WriteBack {
  /** Undefined if read repair is disabled. */
  readonly afterRead: CallPolicy['onClosed'];
  /** Undefined if hints are disabled. */
  readonly afterWrite: CallPolicy['onClosed'];

  constructor(
    private readonly host: Host,
    { readRepair = 'none' }: CoordinatorOptions,
    readonly conflicts: ConflictResolution,
    hint: Hint | undefined,
  ) {
    this.afterRead = readRepair === 'none' ? undefined : this.repair.bind(this);
    this.afterWrite = hint && this.storeHints.bind(this, hint);
  }

  /** Sends the newest record of a read to the replicas that lack it, and returns those replicas. */
  repair({ request: { key }, quorum, replies }: QuorumCall): Address[] {
    const record = mergeFound(this.conflicts, replies);
    if (record === undefined) return [];
    const stale = findStaleNodes(this.conflicts, replies, record).filter((node) =>
      quorum.targets.some((target) => target.address === node && isReplica(target)),
    );
    const copy: StabilizationMessage = { kind: 'copy', key, record };
    for (const to of stale) {
      recordEvent(this.host, { kind: 'repairing', key, to, version: record.version });
      this.host.send(to, copy);
    }
    return stale;
  }

  /**
   * Stores hints for the replicas that did not acknowledge a write. Stores none if no replica
   * applied the write, because delivering a hint would apply it unconditionally. A replica that
   * explicitly rejected the write gets a hint only if the write succeeded overall and that replica
   * is not out of memory.
   */
  private storeHints(
    hint: Hint,
    { request, quorum, replies, acknowledged, outcome }: QuorumCall,
  ): void {
    if (acknowledged.length === 0) return;
    const record = recordOf(request);
    for (const target of quorum.targets) {
      const { address } = target.home ?? target;
      const reply = replies.find(({ from }) => from === target.address)?.reply;
      const isRefused =
        reply !== undefined && (outcome !== 'ok' || reply.reason === 'out of memory');
      if (acknowledged.includes(target.address) || isRefused || address === this.host.self)
        continue;
      hint(address, request.key, record);
    }
  }
}
