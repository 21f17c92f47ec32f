/** Maps each version of a key to the write that produced it. */

import type { Version } from '../../node/store/record';
import type { CompletedEvent, ServedEvent } from '../../node/store/store-events';

/** An event in which a coordinator or a replica reports the result of an operation. */
export type Told = CompletedEvent | ServedEvent;

/** A write and the event that reported it, preferably the coordinator's `completed` event. */
export interface Write {
  readonly id: number;
  readonly told: Told;
}

export class WriteVersions {
  private readonly writes = new Map<string, Write>();

  on(id: number, told: Told): void {
    if (told.operation === 'read' || told.version.timestamp === 0) return;
    const version = nameOf(told.version);
    const known = this.writes.get(version);
    // Prefer the coordinator's event: a replica may report a newer version that it already held.
    const isBetter = told.kind === 'completed' && known?.told.kind === 'served';
    if (known === undefined || isBetter) this.writes.set(version, { id, told });
  }

  /** Returns undefined if no event reported this version. */
  of(version: Version): Write | undefined {
    return this.writes.get(nameOf(version));
  }
}

function nameOf({ timestamp, storageId, counter }: Version): string {
  return `${timestamp} ${storageId} ${counter}`;
}
