/** Maps each version of a key to the write that produced it. */

import type { Version } from '../../host/stored-record';
import type { StoreCompletedEvent, StoreServedEvent } from '../../hash-table/messages/store-events';
import { isSameVersion, NO_VERSION } from '../../hash-table/data/record';
import { versionKey } from '../../history/version-key';

/** An event in which a coordinator or a replica reports the result of an operation. */
export type OperationResultEvent = StoreCompletedEvent | StoreServedEvent;

/**
 * The event that reported a write: the coordinator's completion if there was one, and otherwise a
 * replica's result.
 */
export interface RecordedWrite {
  readonly id: number;
  readonly result: OperationResultEvent;
}

export class WriteVersions {
  private readonly writes = new Map<string, RecordedWrite>();

  on(id: number, result: OperationResultEvent): void {
    if (result.operation === 'read' || isSameVersion(result.version, NO_VERSION)) return;
    const version = versionKey(result.version);
    const known = this.writes.get(version);
    // Prefer the coordinator's event: a replica may report a newer version that it already held.
    const isBetter = result.kind === 'completed' && known?.result.kind === 'served';
    if (known === undefined || isBetter) this.writes.set(version, { id, result });
  }

  /** Returns the write that produced a version, or undefined if no event reported that version. */
  of(version: Version): RecordedWrite | undefined {
    return this.writes.get(versionKey(version));
  }
}
