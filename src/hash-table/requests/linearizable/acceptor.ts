/**
 * A replica's part in per-key consensus. The accepted value is the key's ordinary record, and the
 * accepted ballot is its version.
 */

import type { Address } from '../../../host/base/address';
import { RequestMap } from '../../messages/request-map';
import type { Reason } from '../../messages/store-messages';
import {
  compareTimes,
  compareVersions,
  covers,
  isSameVersion,
  laterVersion,
  NO_VERSION,
  tombstone,
} from '../../data/record';
import type { Version } from '../../../host/stored-record';
import { recordBytes } from '../../data/record-size';
import { requestIdOf } from '../attempts';
import type { AtomicContext } from './context';
import { type ExpiringTable, requestIdTable } from '../../replica/expiring-table';
import type { Accept, AtomicMessage, KnownRequest } from './messages';
import type { Prepare, Receipt } from './messages';
import type { Promises } from '../../replica/promises';
import { KeyHistories } from './key-histories';
import { bytesOfResult, RESULT_BYTES_MAX } from './receipts';
import { isTooFarAhead } from '../../clock/hybrid-clock';
import { recordEvent } from '../../../host/base/events';

export class Acceptor {
  readonly promises: Promises;
  readonly requests: ExpiringTable<KnownRequest>;
  readonly histories: KeyHistories;
  /** The ballots whose accepts are being stored. */
  private readonly storing = new RequestMap<true>();

  constructor(private readonly context: AtomicContext) {
    const { host, store, replica } = context;
    this.promises = store.promises!;
    this.promises.onAdded = () => {
      context.scheduleSweep();
    };
    this.requests = requestIdTable(host, replica.retryMemory);
    this.histories = new KeyHistories(context);
    store.observer = this.histories;
  }

  get isIdle(): boolean {
    return this.promises.size + this.requests.size === 0;
  }

  onPrepare(from: Address, prepare: Prepare): void {
    const { key, ballot, inquiry } = prepare;
    const { replica, store, roundTime } = this.context;
    if (!store.isAtomic || !this.admits(from, prepare, ballot)) return;
    // Storing a resent prepare again would make the accept wait for an additional fsync.
    if (this.promises.isStoring(key, ballot)) return;
    // The promise would come too late, and would lengthen the queue that makes it late.
    if (roundTime.hasOverdueWrite) return;
    const floor = this.promises.floorOf(key);
    // A promise already commits the replica to a record, and reads need a round until it has one.
    const isNew = replica.get(key) === undefined && !this.promises.has(key);
    // Ballots with equal times would have equal fencing tokens.
    if (compareTimes(ballot, floor) === 0 && !isSameVersion(ballot, floor))
      this.refuse(from, prepare, ballot, 'stale');
    // A token must also exceed those of holders whose tombstones have been purged.
    else if (inquiry!.needsToken && compareTimes(ballot, store.purgeMark.version) <= 0)
      this.refuse(from, prepare, ballot, 'stale', store.purgeMark.version);
    else if (isNew && !replica.memory.admitsCopy(recordBytes(key, { value: '' })))
      this.refuse(from, prepare, ballot, 'out of memory');
    // Rounds without writes are exempt, because they close the promises of other replicas.
    else if (prepare.growth > 0 && !this.promises.hasRoomFor(key))
      this.refuse(from, prepare, ballot, 'no quorum');
    else {
      const onWritten = roundTime.beginWrite();
      this.promises.add(key, ballot, (isStored) => {
        onWritten();
        if (!isStored) this.refuse(from, prepare, ballot, 'full');
        // The ring or the key may have changed while the promise was being stored.
        else if (this.admits(from, prepare, ballot)) this.promise(from, prepare);
      });
    }
  }

  onAccept(from: Address, accept: Accept): void {
    const { key, record } = accept;
    const { replica, roundTime } = this.context;
    const ballot = record.version;
    const id = requestIdOf(ballot);
    // A newer prepare may have arrived since, and refusing the copy would end a round that has won.
    if (this.storing.has(id) || !this.admits(from, accept, ballot)) return;
    const growth = recordBytes(key, record) - recordBytes(key, replica.stateOf(key));
    if (!record.deleted && !replica.memory.admitsCopy(growth)) {
      this.refuse(from, accept, ballot, 'out of memory');
      return;
    }
    this.context.scheduleSweep();
    const onWritten = roundTime.beginWrite();
    this.storing.set(id, true);
    replica.accept(from, key, record, (isStored) => {
      this.storing.delete(id);
      onWritten();
      if (!isStored) {
        this.refuse(from, accept, ballot, 'full');
        return;
      }
      this.histories.onAccepted(accept);
      // If the key moved away during the write, its record has already been dropped.
      if (replica.peek(key) === undefined) this.histories.onDropped(key, ballot);
      this.send(from, { kind: 'keyAccepted', ballot });
    });
  }

  onLearn(receipts: readonly Receipt[]): void {
    for (const { id, stamp, result } of receipts)
      this.requests.set(id, { firstBallot: stamp, results: [result] }, bytesOfResult(result));
    this.context.scheduleSweep();
  }

  /** @param settle see `Promises.sweep` */
  sweep(settle: (key: string) => boolean): void {
    const { host, options, replica } = this.context;
    this.requests.expire();
    if (replica.recovering) return;
    const isOwned = (key: string) => this.context.store.guard.replicasOf(key).includes(host.self);
    this.promises.sweep(isOwned, options.operationTimeoutTicks, settle);
  }

  /** Returns true if this replica may act on a ballot. Otherwise it refuses or ignores it. */
  private admits(from: Address, proposal: Prepare | Accept, ballot: Version): boolean {
    const { context } = this;
    const { clock, replica, store } = context;
    const { key, ring } = proposal;
    clock.observe(ballot);
    if (!context.store.guard.servesRing(ring))
      return this.refuse(from, proposal, ballot, 'wrong epoch');
    if (!context.store.recovery.isIntact(key)) return false;
    if (proposal.kind === 'keyPrepare' && this.isClockAhead(proposal))
      return this.refuse(from, proposal, ballot, 'clock ahead');
    if (replica.mayHavePurged(key, ballot)) {
      const mark = store.purgeMark.covers(ballot) ? store.purgeMark.version : NO_VERSION;
      return this.refuse(from, proposal, ballot, 'stale', laterVersion(mark, clock.stamp()));
    }
    return (
      covers(ballot, this.promises.floorOf(key)) || this.refuse(from, proposal, ballot, 'stale')
    );
  }

  /**
   * Checks the coordinator's clock. The ballot itself may be in the future, because it must exceed
   * any record or promise that was made while the clocks were wrong.
   */
  private isClockAhead({ inquiry }: Prepare): boolean {
    const { clock, options } = this.context;
    return isTooFarAhead({ timestamp: inquiry!.now }, options, clock.wall.now());
  }

  private promise(to: Address, { key, ballot, growth, ids, held, inquiry }: Prepare): void {
    const { host, replica } = this.context;
    const record = replica.stateOf(key);
    const version = record?.version ?? NO_VERSION;
    // This is a duplicate of a prepare whose round has already stored its record.
    if (isSameVersion(version, ballot)) return;
    const requests = this.register(ids, ballot);
    const room = requests
      .flatMap(({ results }) => results)
      .reduce((left, result) => left - bytesOfResult(result), RESULT_BYTES_MAX);
    const evidence = this.histories.evidenceOf(key, version, ballot, inquiry!, held!.ballot, room);
    recordEvent(host, { kind: 'promised', key, ballot });
    this.send(to, {
      kind: 'keyPromise',
      ballot,
      isFull: growth > 0 && !replica.memory.admitsWrite(growth),
      requests,
      receipts: { since: version, list: [] },
      record: record ?? tombstone(NO_VERSION),
      evidence,
    });
  }

  /** Records that commands may be applied from a ballot on, and returns what is known of each. */
  private register(ids: readonly string[], ballot: Version): KnownRequest[] {
    let room = RESULT_BYTES_MAX;
    return ids.map((id) => {
      const known = this.requests.get(id) ?? { firstBallot: ballot, results: [] };
      const isEarlier = compareVersions(ballot, known.firstBallot) < 0;
      const request = isEarlier ? { ...known, firstBallot: ballot } : known;
      const bytes = request.results.reduce((sum, result) => sum + bytesOfResult(result), 0);
      this.requests.set(id, request, bytes);
      room -= bytes;
      return room >= 0 ? request : { ...request, results: [] };
    });
  }

  private refuse(
    to: Address,
    { kind, key }: Prepare | Accept,
    ballot: Version,
    reason: Reason,
    conflict = this.promises.floorOf(key),
  ): false {
    this.send(to, { kind: 'keyRefusal', ballot, refused: kind, reason, conflict });
    return false;
  }

  private send(to: Address, message: AtomicMessage): void {
    this.context.host.send(to, message);
  }
}
