/** Takes a store from the end of its disk recovery to serving, and rebuilds it after a lost disk. */

import type { Host } from '../../host/host';
import { Timer } from '../../host/timer';
import type { TokenIndex } from '../index/token-index';
import type { Replica } from '../replica/replica';
import {
  intersectRanges,
  mergeRanges,
  rangesContain,
  type TokenRange,
} from '../ring/placement/token-range';
import type { Storage } from '../storage/storage';
import type { SystemRecords } from '../storage/system-records';
import { Rebuild } from '../streaming/rebuild';
import type { StreamSessions } from '../streaming/sessions';
import { IdentityRecord } from './identity-record';
import { RingRecord } from './ring-record';
import type { StoreDependencies } from './store-dependencies';
import type { StoreOptions } from './store-options';
import { recordEvent } from '../../host/base/events';

interface RecoveredParts {
  readonly replica: Replica;
  readonly index: TokenIndex;
  readonly storage: Storage;
  readonly systemRecords: SystemRecords;
  readonly streams: StreamSessions;
}

export class Recovery {
  readonly identity: IdentityRecord;
  readonly ringRecord: RingRecord;
  readonly rebuild: Rebuild;
  /** Token ranges that are being rebuilt, sorted and disjoint. Requests for them are ignored. */
  private missingRanges: readonly TokenRange[] = [];
  /** Whether this node has lost its storage and has not yet recorded the `rebuilt` event. */
  private isLost = false;
  /** Whether the rebuild has finished streaming data. */
  private isRebuilt = false;
  /** Whether operations that this node served before it lost its storage may be in progress. */
  private isWaiting = false;

  constructor(
    private readonly host: Host,
    private readonly options: StoreOptions,
    private readonly dependencies: StoreDependencies,
    private readonly parts: RecoveredParts,
  ) {
    this.ringRecord = new RingRecord(parts.systemRecords);
    this.identity = new IdentityRecord(host, options.offerRetryTicks, parts.systemRecords);
    this.rebuild = new Rebuild(host.self, options, parts.streams, {
      onRangesMissing: this.onRangesMissing.bind(this),
      onRebuilt: this.onRebuilt.bind(this),
    });
  }

  get mayLackData(): boolean {
    return this.missingRanges.length > 0;
  }

  /**
   * A node that is not on the ring has nothing to rebuild. Its ring may be outdated, though, so
   * decisions that affect safety must use `mayLackData`.
   */
  get isRebuilding(): boolean {
    return (
      this.mayLackData && (this.isWaiting || this.dependencies.ring().hasOwner(this.host.self))
    );
  }

  /** Whether files were damaged, and too few replicas are intact to replace their data. */
  get needsSalvage(): boolean {
    return this.identity.isDamaged && this.rebuild.lacksSources;
  }

  /**
   * Whether the replica accepts records from repair and streaming. It does not during recovery, or
   * after a loss of storage until that loss is recorded on disk. Senders retry ignored records.
   */
  get acceptsCopies(): boolean {
    return !this.parts.replica.recovering && (!this.mayLackData || this.identity.isLossRecorded);
  }

  /** Whether a ring version or a promise that this node has lost with its disk may still matter. */
  get mayHaveForgotten(): boolean {
    return this.isWaiting || this.dependencies.hasVotes?.() === false;
  }

  /** Whether the replica has all of its data for a key, so that it may answer requests for it. */
  isIntact(key: string): boolean {
    const { replica, index } = this.parts;
    if (replica.recovering) return false;
    return !this.mayLackData || !rangesContain(this.missingRanges, index.tokenOf(key));
  }

  isIntactAt(position: number): boolean {
    const { first } = this.parts.index.toTokenRange({ first: position, last: position });
    return !rangesContain(this.missingRanges, first);
  }

  areRangesIntact(ranges: readonly TokenRange[]): boolean {
    return intersectRanges(mergeRanges(ranges), this.missingRanges).length === 0;
  }

  /** Called once storage has loaded all records. */
  onRecovered(): void {
    const { markUsed } = this.dependencies;
    if (markUsed === undefined) this.beginServing();
    else this.identity.initialize(markUsed.bind(undefined, this.beginServing.bind(this)));
  }

  /** Starts the rebuild after a loss of storage. */
  private readonly rebuildDue = new Timer('rebuild', () => {
    this.isWaiting = false;
    this.rebuild.begin(this.dependencies.ring(), this.identity.isDamaged);
  });

  /**
   * Records the `rebuilt` event once this node has restored its data and may vote on ring changes
   * again. The cluster can then tolerate the loss of another replica.
   */
  recordRebuiltIfDone(): void {
    // Record the event once per loss of storage, and not again when a later ring change gives this
    // node more ranges to stream.
    if (!this.isLost || !this.isRebuilt || this.dependencies.hasVotes?.() === false) return;
    recordEvent(this.host, { kind: 'rebuilt' });
    this.isLost = false;
  }

  private beginServing(): void {
    const isFirst = !this.identity.isFound && this.host.boot === 1;
    this.dependencies.recovered?.(this.ringRecord.recovered, !isFirst && !this.identity.isIntact);
    const serve = () => {
      this.parts.replica.onRecovered();
      this.dependencies.serving?.();
    };
    // Under the `auto` ring policy no rebuild is needed, because peers re-replicate keys to a
    // restarted node.
    if (this.dependencies.rules?.policy !== 'operator') serve();
    else if (isFirst) this.identity.initialize(serve);
    else {
      serve();
      this.resumeRebuild();
    }
  }

  private resumeRebuild(): void {
    const { isFound, isLossRecorded, rebuiltVersion } = this.identity;
    const whole =
      rebuiltVersion === undefined ? undefined : this.dependencies.ringNamed?.(rebuiltVersion);
    if (!isFound)
      this.identity.isDamaged =
        this.dependencies.expectsData === true || this.parts.storage.hasSetAside === true;
    if (!isFound || isLossRecorded) this.beginRebuild();
    else if (whole !== undefined) this.rebuild.resume(whole, this.dependencies.ring());
  }

  /**
   * Starts the rebuild after a loss of storage. Streaming begins after twice the operation timeout,
   * so that writes which this node acknowledged before the loss have time to reach the other
   * replicas. The factor of two allows for clock drift.
   */
  private beginRebuild(): void {
    const version = this.dependencies.ring();
    this.isLost = true;
    this.isWaiting = true;
    this.onRangesMissing([{ first: 0, last: version.current.space.size - 1 }]);
    this.host.setTimer(2 * this.options.operationTimeoutTicks, this.rebuildDue);
    // This node may know only the initial ring, so ask the other owners for a newer version.
    for (const { address } of version.owners) {
      if (address !== this.host.self) this.dependencies.onRingMismatch?.(address);
    }
  }

  private onRangesMissing(ranges: readonly TokenRange[]): void {
    this.identity.markDataMissing();
    this.missingRanges = ranges.map((range) => this.parts.index.toTokenRange(range));
  }

  private onRebuilt(version: string): void {
    this.identity.markRebuilt(version);
    this.missingRanges = [];
    this.isRebuilt = true;
    this.recordRebuiltIfDone();
  }
}
