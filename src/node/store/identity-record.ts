/**
 * A marker that a node persists on its first boot, before it serves requests. A later boot that
 * does not find the marker has lost its storage, which distinguishes data loss from an empty store.
 * After a loss, the marker first records that data is missing, and then the ring version for which
 * the rebuild finished, so that rebuilding survives restarts.
 *
 * No copies may be stored until the loss is recorded: a full disk could reject the marker but
 * accept a later copy, which would hide that other data is missing. Failed marker writes are
 * retried.
 */

import type { Host, TimerKind } from '../host';
import { INTERNAL_KEY_PREFIX, NO_VERSION, type StoredRecord } from './record';
import type { SideRecords } from './side-records';

export const IDENTITY = `${INTERNAL_KEY_PREFIX}identity`;
/**
 * Marker values for "never lost data" and "data is missing". Any other value names a ring version.
 */
export const WHOLE = 'whole';
export const LACKING = 'lacking';

/** Retries a marker write that failed because the disk was full. */
const IDENTIFY: TimerKind = { name: 'identify', layer: 'store' };

export class IdentityRecord {
  /** The latest marker value. It is durable only if `isStored` is true. */
  private state: string | undefined;
  private isStored = false;
  /** The latest marker write, while it is in flight. */
  private storing: StoredRecord | undefined;
  /** Called once the first boot's marker is stored. */
  private onBegun: (() => void) | undefined;

  /** @param retryTicks the delay before a failed write is retried */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly side: SideRecords,
  ) {}

  /** Whether there is a marker. Right after recovery, false means a first boot or lost storage. */
  get isFound(): boolean {
    return this.state !== undefined;
  }

  /** Whether this node has never lost its storage. */
  get isUnbroken(): boolean {
    return this.state === WHOLE;
  }

  /** Whether the marker durably records that data is missing. */
  get isLacking(): boolean {
    return this.isStored && this.state === LACKING;
  }

  /** The name of the ring version for which a rebuild finished, once that is durable. */
  get wholeBy(): string | undefined {
    const isName = this.state !== WHOLE && this.state !== LACKING;
    return this.isStored && isName ? this.state : undefined;
  }

  /** Writes the marker on the first boot, and calls `then` once it is stored. */
  begin(then: () => void): void {
    this.onBegun = then;
    this.keep(WHOLE);
  }

  lack(): void {
    this.keep(LACKING);
  }

  done(version: string): void {
    this.keep(version);
  }

  /** Returns false if the record is not the marker. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== IDENTITY) return false;
    this.state = value;
    this.isStored = true;
    return true;
  }

  /** Returns false for another component's timer. */
  onTimer(kind: TimerKind): boolean {
    if (kind !== IDENTIFY) return false;
    if (!this.isStored && this.storing === undefined) this.store();
    return true;
  }

  private keep(state: string): void {
    if (state === this.state) return;
    this.state = state;
    this.isStored = false;
    this.store();
  }

  private begun(): void {
    const { onBegun } = this;
    this.onBegun = undefined;
    onBegun?.();
  }

  private store(): void {
    const record = { version: NO_VERSION, deleted: false, value: this.state! };
    this.storing = record;
    this.side.put(IDENTITY, record, (ok) => {
      // Ignore the result if a later write has superseded this one.
      if (this.storing !== record) return;
      this.storing = undefined;
      this.isStored = ok;
      if (ok) this.begun();
      else this.host.setTimer(this.retryTicks, IDENTIFY);
    });
  }
}
