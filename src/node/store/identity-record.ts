/**
 * What a node stores of its storage itself, in its first life and before it serves anything: that this is the
 * storage that it has. A later boot that does not find that has lost its storage; one that does has not, be
 * there nothing else. After a loss the record says that something is missing and, then, by which version of the
 * ring all is there again, so that restarts change nothing. Nothing else is stored before it says the former: a
 * full disk may refuse it, and take a copy later, behind which nobody would see that more is missing. What is
 * refused is stored later.
 */

import type { Host, TimerKind } from '../host';
import { INTERNAL_KEY_PREFIX, NO_VERSION, type StoredRecord } from './record';
import type { SideRecords } from './side-records';

export const IDENTITY = `${INTERNAL_KEY_PREFIX}identity`;
/** Nothing was ever lost; something is missing; or the name of a version of the ring. */
export const WHOLE = 'whole';
export const LACKING = 'lacking';

/** Tries again what did not fit. */
const IDENTIFY: TimerKind = { name: 'identify', layer: 'store' };

export class IdentityRecord {
  /** What is stored, or is to be. */
  private state: string | undefined;
  private isStored = false;
  /** What is being stored. */
  private storing: StoredRecord | undefined;
  /** Goes on once the storage is this node's. */
  private onBegun: (() => void) | undefined;

  /**
   * @param retryTicks until what the disk refused is tried again
   */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly side: SideRecords,
  ) {}

  /** Whether an earlier boot has left the record. */
  get isFound(): boolean {
    return this.state !== undefined;
  }

  /** Whether nothing was ever lost. */
  get isUnbroken(): boolean {
    return this.state === WHOLE;
  }

  /** Whether it is stored that something is missing. */
  get isLacking(): boolean {
    return this.isStored && this.state === LACKING;
  }

  /** By which version of the ring all is there again after a loss, as far as that is stored. */
  get wholeBy(): string | undefined {
    const isName = this.state !== WHOLE && this.state !== LACKING;
    return this.isStored && isName ? this.state : undefined;
  }

  /** In its first life a node has lost nothing. */
  begin(then: () => void): void {
    this.onBegun = then;
    this.keep(WHOLE);
  }

  /** Something is missing. */
  lack(): void {
    this.keep(LACKING);
  }

  /** All is there again, by a version of the ring. */
  done(version: string): void {
    this.keep(version);
  }

  /** Returns false for a stored record of something else. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== IDENTITY) return false;
    this.state = value;
    this.isStored = true;
    return true;
  }

  /** Returns false for a timer that is not this record's. */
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
      // Of one that another has taken the place of it does not matter.
      if (this.storing !== record) return;
      this.storing = undefined;
      this.isStored = ok;
      if (ok) this.begun();
      else this.host.setTimer(this.retryTicks, IDENTIFY);
    });
  }
}
