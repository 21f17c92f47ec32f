/**
 * Connects the mechanisms that move records between replicas: stabilization, hinted handoff,
 * anti-entropy, tombstone GC and streaming.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { RangeDigests } from '../index/range-digests';
import type { KeyList, KeyVersion, PurgeRequest } from '../messages/store-messages';
import { AntiEntropy } from '../repair/anti-entropy';
import { HintedHandoff } from '../repair/hinted-handoff';
import { Offers } from '../repair/offers';
import { PurgeParticipant } from '../repair/purge-participant';
import { postponement } from '../repair/postponement';
import { RecordExchange } from '../repair/record-exchange';
import { Stabilizer } from '../repair/stabilizer';
import { TombstoneGc } from '../repair/tombstone-gc';
import { RangeStreamer } from '../streaming/range-streamer';
import { StreamSessions } from '../streaming/sessions';
import type { VersionClock } from '../clock/hybrid-clock';
import type { TokenIndex } from '../index/token-index';
import { hasShortDefaultGrace, LONG_GRACE_TICKS } from '../replica/default-grace';
import type { Promises } from '../replica/promises';
import type { PurgeMark } from '../replica/purge-mark';
import type { Replica } from '../replica/replica';
import { Retention } from '../replica/retention';
import type { SystemRecords } from '../storage/system-records';
import type { Recovery } from './recovery';
import type { RingGuard } from './ring-guard';
import type { StoreDependencies } from './store-dependencies';
import type { StoreOptions } from './store-options';

/** The parts of the store that repair works on. */
interface RepairedStore {
  readonly replica: Replica;
  readonly index: TokenIndex;
  readonly systemRecords: SystemRecords;
  readonly promises: Promises | undefined;
  readonly purgeMark: PurgeMark;
  readonly clock: VersionClock;
  readonly guard: RingGuard;
  /** It is created after the repairs, so only callbacks may use it. */
  readonly recovery: Recovery;
  readonly isAtomic: boolean;
}

export class Repairs {
  readonly exchange: RecordExchange;
  readonly offers: Offers;
  readonly stabilizer: Stabilizer;
  readonly tombstones: TombstoneGc;
  readonly purges: PurgeParticipant;
  readonly retention: Retention;
  readonly digests: RangeDigests | undefined;
  readonly antiEntropy: AntiEntropy | undefined;
  readonly hints: HintedHandoff | undefined;
  readonly streams: StreamSessions;
  readonly streaming: RangeStreamer;
  /**
   * Whether a restarted node catches up through anti-entropy, so that peers need not re-replicate
   * all of its keys to it. This requires an operator-managed ring, where a node that has lost its
   * storage rebuilds it on its own.
   */
  private readonly syncsOnReturn: boolean;

  constructor(
    private readonly host: Host,
    options: StoreOptions,
    dependencies: StoreDependencies,
    private readonly store: RepairedStore,
  ) {
    const { replica, index, guard } = store;
    const { antiEntropy, hints, replicas, offerRetryTicks } = options;
    const { peers } = dependencies;
    const { policy, streamFrom = 'any' } = dependencies.rules ?? {};
    const isUp = (node: Address) => dependencies.isUp?.(node) ?? true;
    const ring = () => dependencies.ring();
    const exchange = new RecordExchange(
      host,
      options,
      replica,
      () => store.isAtomic,
      this.isSettled.bind(this),
    );
    this.exchange = exchange;
    const listed = { replica, index, exchange };
    const isMerkle = antiEntropy?.kind === 'merkle';
    this.syncsOnReturn = isMerkle && policy === 'operator';
    this.offers = new Offers(host, offerRetryTicks, replica, exchange, isUp);
    this.stabilizer = new Stabilizer(
      host,
      options,
      { ...listed, offers: this.offers },
      {
        syncsOnReturn: this.syncsOnReturn,
        isStreamed: guard.isStreamed,
      },
    );
    const hasShortDefault = hasShortDefaultGrace(options);
    this.purges = new PurgeParticipant(host, replica, exchange, {
      epoch: () => (policy === 'operator' ? ring().epoch : 0),
      compareWith: (node) => dependencies.onRingMismatch?.(node),
      purgeMark: () => (store.isAtomic ? store.purgeMark : undefined),
      // Without its tombstone, a promise that is closed but not yet removed would be open again.
      isQuiet: (key) => !store.recovery.mayHaveForgotten && store.promises?.has(key) !== true,
    });
    this.tombstones = new TombstoneGc(host, options, replica, this.purges, {
      replicasOf: (key) => guard.replicasOf(key),
      // The short default relies on purge marks, which replicas keep only with atomic operations.
      mustKeep: (key) =>
        hasShortDefault &&
        !store.isAtomic &&
        replica.get(key)!.version.timestamp + LONG_GRACE_TICKS > store.clock.wall.now(),
      isUp,
    });
    this.retention = new Retention(host, options, replica, store.clock.wall, {
      release: this.tombstones.onGraceEnded.bind(this.tombstones),
      request: (until) => {
        const request: PurgeRequest = { kind: 'purgeRequest', until };
        for (const { address } of ring().owners)
          if (address !== host.self) host.send(address, request);
      },
    });
    this.digests = isMerkle ? new RangeDigests(index) : undefined;
    const isWhole = () => !replica.recovering && !store.recovery.mayLackData;
    const isPostponed = postponement(host, peers);
    const synced = { ...listed, digests: this.digests, ring, isUp, isWhole, isPostponed };
    this.antiEntropy =
      antiEntropy && new AntiEntropy(host, { ...antiEntropy, replicas, offerRetryTicks }, synced);
    // Keep the hints for a removed node unless the ring is operator-managed. On a ring that follows
    // the membership list, the node may return at any time.
    const isOwner = (node: Address) => policy !== 'operator' || ring().hasOwner(node);
    this.hints =
      hints &&
      new HintedHandoff(
        host,
        { ...options, ...hints },
        offerRetryTicks,
        store.systemRecords,
        exchange,
        { isUp, isOwner, isPostponed: postponement(host, peers) },
        store.clock.wall,
      );
    this.streams = new StreamSessions(host, offerRetryTicks, listed, {
      epoch: () => ring().epoch,
      compareWith: (node) => dependencies.onRingMismatch?.(node),
      promises: () => store.promises,
      marksTombstones: () => store.isAtomic,
      purgeMark: store.purgeMark,
      isIntact: (ranges) => store.recovery.areRangesIntact(ranges),
      isDamaged: () => store.recovery.identity.isDamaged,
    });
    this.streaming = new RangeStreamer({ ...options, streamFrom }, this.streams, {
      self: host.self,
      isUp,
      streamed: (version) => dependencies.streamed?.(version),
    });
  }

  onRecovered(): void {
    this.stabilizer.onRecovered();
    if (this.syncsOnReturn) this.antiEntropy?.onRecovered();
  }

  /** Called when the failure detector marks a node up. */
  onUp(node: Address): void {
    this.offers.offerLater();
    if (this.syncsOnReturn) this.antiEntropy?.onUp(node);
    this.hints?.onUp(node);
  }

  /** Called when the failure detector marks a node down. */
  onDown(node: Address): void {
    this.streaming.onDown(node);
    this.hints?.onDown(node);
  }

  /**
   * Whether this node is a current replica with all of a key's data, and so knows of all its purges.
   * Any other node takes values only from streams, whose sources prove that they share its ring.
   */
  isSettled(key: string): boolean {
    const { guard, recovery } = this.store;
    return (
      !guard.isStreamed || (recovery.isIntact(key) && guard.isCurrentReplica(this.host.self, key))
    );
  }

  onOffer(from: Address, entries: readonly KeyVersion[]): void {
    const owned = this.store.guard.filterOwnedBy(entries, from);
    this.stabilizer.onOffer(
      from,
      owned.filter(({ key }) => this.isSettled(key)),
    );
  }

  /**
   * A replica that may have purged a key refuses its hint, and asks for this node's record instead.
   * If there is none, nothing would ever acknowledge the hint.
   */
  onWant(from: Address, keys: readonly string[], generation?: number): void {
    this.exchange.senderTo(from).onWant(keys, generation);
    if (generation === undefined) return;
    for (const key of keys)
      if (this.store.replica.peek(key) === undefined) this.hints?.discard(from, key);
  }

  onSyncKeys(from: Address, lists: readonly KeyList[]): void {
    const { guard } = this.store;
    if (!guard.acceptsSyncFrom(from)) return;
    const owned = (list: KeyList) => ({
      ...list,
      entries: guard.filterOwnedBy(list.entries, from),
    });
    this.antiEntropy?.onKeys(from, lists.map(owned));
  }
}
