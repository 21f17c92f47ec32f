/** The invariants of a replica's records, of its index, and of stabilization. */

import { covers } from '../../../hash-table/data/record';
import { TOKEN_COUNT } from '../../../hash-table/index/merkle-tree';
import { hashOf } from '../../../hash-table/index/range-digests';
import type { KeyVersion } from '../../../hash-table/messages/store-messages';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { TokenRange } from '../../../hash-table/ring/placement/token-range';
import type { Audit } from '../../../host/base/audit';
import type { Monitor } from './monitor';
import { mayBePastGrace } from './node-time';

export class ReplicaMonitor implements Monitor {
  /** The keys whose removal began while this node was their replica. */
  private readonly ownRemovals = new Set<string>();
  /** Those of them that were not purges. */
  private readonly dropped: string[] = [];

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
  ) {}

  readonly sent: Monitor['sent'] = {
    held: ({ entries }) => {
      for (const entry of entries) this.onAcknowledged(entry);
    },
  };

  readonly events: Monitor['events'] = {
    removing: ({ key }) => {
      if (this.isReplicaOf(key)) this.ownRemovals.add(key);
    },
    purged: ({ key }) => this.ownRemovals.delete(key),
    handedOff: ({ key }) => {
      if (this.ownRemovals.delete(key)) this.dropped.push(key);
      this.judgeDropped();
    },
    ringChanged: this.judgeDropped.bind(this),
  };

  checkRecords(): void {
    const { audit } = this;
    const { replica, index, repairs } = this.node.store;
    const { retention, tombstones } = repairs;
    const isCollected = (key: string) => retention.isRetained(key) || tombstones.isCollecting(key);
    replica.audit(audit, isCollected, (this.node.clockGuard?.status().state ?? 'ok') === 'ok');
    const keys = Object.keys(replica.inspect()).filter((key) => replica.get(key) !== undefined);
    repairs.stabilizer.audit(audit, keys);
    // Ending the range at one of the keys also tests the sums of the inner nodes of the tree.
    const last = keys.length === 0 ? TOKEN_COUNT - 1 : index.tokenOf(keys[keys.length >> 1]!);
    audit.require(
      index.size === keys.length &&
        this.isSummed({ first: 0, last }, keys) &&
        this.isSummed({ first: last + 1, last: TOKEN_COUNT - 1 }, keys),
      'indexMatchesRecords',
    );
  }

  /** A node deletes its leftovers for the next ring early, and serves nothing until it adopts that ring. */
  private judgeDropped(): void {
    if (this.node.context.ring().epoch < this.node.store.guard.oldestEpoch) return;
    for (const key of this.dropped.splice(0))
      this.audit.require(!this.isReplicaOf(key), 'replicaKeepsItsKeys', { key });
  }

  private onAcknowledged({ key, version }: KeyVersion): void {
    const { replica, purgeMark } = this.node.store;
    const stored = replica.get(key);
    if (stored !== undefined && covers(stored.version, version)) return;
    const mayBePurged =
      stored?.deleted !== false &&
      (purgeMark.covers(version) || mayBePastGrace(this.node, version));
    this.audit.require(mayBePurged || !this.isReplicaOf(key), 'acknowledgedCopyIsStored', { key });
  }

  private isSummed(range: TokenRange, keys: readonly string[]): boolean {
    const { replica, index, repairs } = this.node.store;
    const rest = { ...index.sumsOf(range) };
    for (const key of keys) {
      const token = index.tokenOf(key);
      if (token < range.first || token > range.last) continue;
      const { low, high } = hashOf(key, replica.get(key)!.version);
      rest.count--;
      rest.low = (rest.low - low) | 0;
      rest.high = (rest.high - high) | 0;
    }
    return rest.count === 0 && (repairs.digests === undefined || (rest.low | rest.high) === 0);
  }

  private isReplicaOf(key: string): boolean {
    return this.node.store.guard.isCurrentReplica(this.node.context.host.self, key);
  }
}
