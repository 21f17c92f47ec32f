/** The invariants of tombstone garbage collection. */

import { isSameVersion } from '../../../hash-table/data/record';
import type { KeyVersion } from '../../../hash-table/messages/store-messages';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Version } from '../../../host/stored-record';
import type { Monitor } from './monitor';
import { latestTimeOf, mayBePastGrace } from './node-time';

const PASSES = [0, 1];

export class TombstoneMonitor implements Monitor {
  /** The tombstone that a replica last acknowledged, by replica, epoch, pass and key. */
  private readonly acknowledged = new Map<string, Version>();
  /** The highest reading of the wall clock, which may have jumped back since a purge began. */
  private latestTime = -Infinity;

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
  ) {}

  readonly received: Monitor['received'] = {
    tombstonesHeld: ({ entries, scope }, from) => {
      for (const { key, version } of entries) {
        if (this.node.repairs.purges.holds({ key, version }))
          this.acknowledged.set([from, scope.epoch, scope.pass, key].join(), version);
      }
    },
  };

  readonly sent: Monitor['sent'] = {
    tombstones: this.check.bind(this),
    forget: ({ entries }) => {
      for (const entry of entries) this.onPurge(entry);
    },
  };

  check(): void {
    this.latestTime = Math.max(this.latestTime, latestTimeOf(this.node));
  }

  checkRecords(): void {
    const { tombstones, retention } = this.node.repairs;
    tombstones.audit(this.audit);
    retention.audit(this.audit);
  }

  private onPurge({ key, version }: KeyVersion): void {
    const { context, store } = this.node;
    const { epoch } = context.ring();
    const hasAcknowledged = (node: Address) =>
      PASSES.every((pass) => {
        const held = this.acknowledged.get([node, epoch, pass, key].join());
        return held !== undefined && isSameVersion(held, version);
      });
    const isHeld = store.guard.replicasOf(key).every(hasAcknowledged);
    this.audit.require(isHeld, 'purgeWaitsForEveryReplica', { key });
    const isOld = mayBePastGrace(this.node, version, this.latestTime);
    this.audit.require(isOld, 'purgeWaitsForGrace', { key });
  }
}
