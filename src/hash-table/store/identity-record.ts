/**
 * The data loss marker, which lets a node tell lost storage from an empty store. The node writes
 * the marker on its first boot, before it serves requests. If a later boot finds no marker, the
 * storage was lost. The node then sets the marker to "data missing" and, after the rebuild, to the
 * name of the ring version that it rebuilt. An interrupted rebuild therefore runs again after a
 * restart.
 *
 * The node must not store records from other replicas until the loss is recorded. Otherwise a full
 * disk could reject the marker but accept a record, which would hide that data is missing. Failed
 * writes of the marker are retried.
 */

import type { Host } from '../../host/host';
import { Timer } from '../../host/timer';
import type { StoredRecord } from '../../host/stored-record';
import type { SystemRecords } from '../storage/system-records';
import {
  IDENTITY_KEY,
  lossMarker,
  MARKER_DATA_MISSING,
  MARKER_INTACT,
  recordsDamage,
} from '../data/loss-marker';

export class IdentityRecord {
  /** See `lossMarker`. Set it before the loss is recorded; it holds until the rebuild ends. */
  isDamaged = false;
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

  /**
   * The name of the ring version whose token ranges this node last finished rebuilding. Undefined
   * unless a completed rebuild is recorded on disk.
   */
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
    if (this.isFound) this.notifyInitialized();
    else this.setState(MARKER_INTACT);
  }

  markDataMissing(): void {
    this.setState(MARKER_DATA_MISSING);
  }

  markRebuilt(version: string): void {
    this.isDamaged = false;
    this.setState(version);
  }

  /** Loads the data loss marker during recovery. Returns false for any other record. */
  onRecovered(name: string, marker: StoredRecord): boolean {
    if (name !== IDENTITY_KEY) return false;
    this.state = marker.value;
    this.isDamaged = recordsDamage(marker);
    this.isStored = true;
    return true;
  }

  /** Timer to retry writing the data loss marker after the disk was full. */
  private readonly retryDue = new Timer('identify', () => {
    if (!this.isStored && this.storing === undefined) this.store();
  });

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
    const record = lossMarker(this.state!, this.isDamaged);
    this.storing = record;
    this.systemRecords.put(IDENTITY_KEY, record, (ok) => {
      // Ignore the result if a later write has superseded this one.
      if (this.storing !== record) return;
      this.storing = undefined;
      this.isStored = ok;
      if (ok) this.notifyInitialized();
      else this.host.setTimer(this.retryTicks, this.retryDue);
    });
  }
}
