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
import type { SystemRecords } from './system-records';

export const IDENTITY_KEY = `${INTERNAL_KEY_PREFIX}identity`;
/**
 * Values of the data loss marker. MARKER_INTACT means that the node has never lost data, and
 * MARKER_DATA_MISSING that it needs a rebuild. Any other value names the ring version for which a
 * rebuild finished.
 */
export const MARKER_INTACT = 'whole';
export const MARKER_DATA_MISSING = 'lacking';

/** Timer to retry writing the data loss marker after the disk was full. */
const RETRY_WRITE: TimerKind = { name: 'identify', layer: 'store' };

export class IdentityRecord {
  /** The latest value of the data loss marker. It is durable only if `isStored` is true. */
  private state: string | undefined;
  private isStored = false;
  /** The latest write of the data loss marker, until storage acknowledges it. */
  private storing: StoredRecord | undefined;
  /** Called once the data loss marker has been stored on the first boot. */
  private onInitialized: (() => void) | undefined;

  /** @param retryTicks the delay before a failed write is retried */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly systemRecords: SystemRecords,
  ) {}

  /**
   * Whether the data loss marker exists. If recovery finds none, this is either the first boot or
   * the storage was lost.
   */
  get isFound(): boolean {
    return this.state !== undefined;
  }

  /** Whether this node has never lost its storage. */
  get isIntact(): boolean {
    return this.state === MARKER_INTACT;
  }

  /** Whether the node has durably recorded that it lost its data. */
  get isLossRecorded(): boolean {
    return this.isStored && this.state === MARKER_DATA_MISSING;
  }

  /** The name of the ring version for which a rebuild finished, once that is durable. */
  get rebuiltVersion(): string | undefined {
    const isName = this.state !== MARKER_INTACT && this.state !== MARKER_DATA_MISSING;
    return this.isStored && isName ? this.state : undefined;
  }

  /**
   * Records on the first boot that the node's storage is intact, and calls `then` once that is
   * durable.
   */
  initialize(then: () => void): void {
    this.onInitialized = then;
    this.setState(MARKER_INTACT);
  }

  markDataMissing(): void {
    this.setState(MARKER_DATA_MISSING);
  }

  markRebuilt(version: string): void {
    this.setState(version);
  }

  /** Loads the data loss marker during recovery. Returns false for any other record. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== IDENTITY_KEY) return false;
    this.state = value;
    this.isStored = true;
    return true;
  }

  /** Returns false for another component's timer. */
  onTimer(kind: TimerKind): boolean {
    if (kind !== RETRY_WRITE) return false;
    if (!this.isStored && this.storing === undefined) this.store();
    return true;
  }

  private setState(state: string): void {
    if (state === this.state) return;
    this.state = state;
    this.isStored = false;
    this.store();
  }

  private notifyInitialized(): void {
    const { onInitialized } = this;
    this.onInitialized = undefined;
    onInitialized?.();
  }

  private store(): void {
    const record = { version: NO_VERSION, deleted: false, value: this.state! };
    this.storing = record;
    this.systemRecords.put(IDENTITY_KEY, record, (ok) => {
      // Ignore the result if a later write has superseded this one.
      if (this.storing !== record) return;
      this.storing = undefined;
      this.isStored = ok;
      if (ok) this.notifyInitialized();
      else this.host.setTimer(this.retryTicks, RETRY_WRITE);
    });
  }
}
