/** Collects disk errors, storage corruption and replica rebuilds. */

import type { Address } from '../../host/base/address';
import type { DiskOperation } from '../../host/host';
import type { LogFile } from '../../hash-table/storage/file-names';
import type { EventSink, ViewFor } from '../../host/base/events';

/** A disk error that stopped a node. */
export interface FailedDisk {
  readonly node: Address;
  readonly at: number;
  /** The disk operation that failed. */
  readonly operation: DiskOperation['kind'];
}

/**
 * A corrupt file found during recovery. The node responds by quarantining all of its stored data.
 */
export interface DamagedFile {
  readonly node: Address;
  /** The tick at which recovery found the corruption. */
  readonly at: number;
  readonly file: LogFile;
}

/** An incomplete entry at the end of a WAL, which recovery truncated. */
export interface TornTail {
  readonly node: Address;
  /** The tick at which recovery found the entry. */
  readonly at: number;
  /** Number of bytes truncated, at least 1. */
  readonly bytes: number;
}

/** A replica that lost its data to corruption or a wipe and restored it from other replicas. */
export interface RebuiltReplica {
  readonly node: Address;
  /** The tick at which the rebuild finished. */
  readonly at: number;
}

/** The storage problems of a run. Each list is in chronological order. */
export interface Damage {
  readonly failedDisks: readonly FailedDisk[];
  readonly damagedFiles: readonly DamagedFile[];
  readonly tornTails: readonly TornTail[];
  readonly rebuilt: readonly RebuiltReplica[];
}

export class DamageCollector implements EventSink {
  readonly kinds = ['diskFailed', 'storageDamaged', 'tornTail', 'rebuilt'] as const;
  private readonly failedDisks: FailedDisk[] = [];
  private readonly damagedFiles: DamagedFile[] = [];
  private readonly tornTails: TornTail[] = [];
  private readonly rebuilt: RebuiltReplica[] = [];

  on({ node, time: at, data }: ViewFor<DamageCollector>): void {
    if (data.kind === 'diskFailed') {
      this.failedDisks.push({ node, at, operation: data.operation });
    } else if (data.kind === 'storageDamaged')
      this.damagedFiles.push({ node, at, file: data.file });
    else if (data.kind === 'tornTail') this.tornTails.push({ node, at, bytes: data.bytes });
    else this.rebuilt.push({ node, at });
  }

  finish(): Damage {
    const { failedDisks, damagedFiles, tornTails, rebuilt } = this;
    return { failedDisks, damagedFiles, tornTails, rebuilt };
  }
}
