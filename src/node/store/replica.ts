/**
 * A replica: keeps records, and carries out coordinators' requests on them. It replies once its
 * storage has acknowledged, and remembers the reply, so that a duplicate changes nothing. Of two
 * records the newest wins, whatever the order in which they come. A key that is given up is still
 * stored until storage has removed it, but from then on nobody is told that it is here. Only reads
 * still hear of a tombstone that is being forgotten.
 */

import type { Address } from '../address';
import type { Host, TimerKind } from '../host';
import { HashTrie } from '../hash-trie';
import { invariant } from '../invariant';
import type { Storage, StorageToken } from '../storage/storage';
import { ByRequest } from './by-request';
import { type LifetimeOptions, Lifetimes } from './lifetimes';
import { allowance, MemoryBudget, type MemoryOptions, recordBytes } from './memory-budget';
import { compareRecords, compareVersions, isAlive, NO_VERSION, tombstone } from './record';
import type { StoredRecord, Version } from './record';
import { type ClockOptions, isTooFarAhead } from './version-clock';
import { PurgedVersions } from './purged-versions';
import { RememberedReplies } from './remembered-replies';
import { type StoreClock, unguardedClock } from './store-clock';
import type { StoreEvent } from './store-events';
import { isPassing } from './store-messages';
import type {
  Asked,
  OperationName,
  Reason,
  ReplicaReply,
  ReplicaRequest,
  RequestId,
} from './store-messages';

/** How a replica merges and remembers. */
export interface ReplicaOptions extends LifetimeOptions, ClockOptions, MemoryOptions {
  /**
   * Which of two writes with one timestamp wins: by their actors (unless given), which all replicas
   * order alike, or the one that came last, wherever it did (for showing why not).
   */
  readonly ties?: 'actor' | 'arrival';
  /** False to carry a request out again each time it comes (for showing why not). */
  readonly dedupe?: boolean;
  /**
   * True to forget a tombstone as soon as its grace is over, though a replica may not have heard of it (for
   * showing why not).
   */
  readonly forgetUnheard?: boolean;
}

/** What depends on the world that a node is in, and not on a scenario. */
export interface WorldOptions {
  /** False where nobody judges what puts replaced: then replies to them do not carry it. */
  readonly tellsReplaced?: boolean;
}

/** What a write in progress is for. */
type Purpose =
  | {
      readonly kind: 'request';
      readonly request: ReplicaRequest;
      /** What the request is to store. */
      readonly made: StoredRecord;
      readonly before: StoredRecord | undefined;
    }
  | { readonly kind: 'copy'; readonly from: Address }
  | { readonly kind: 'expiry' };

/** What a reply says: as long as it is remembered it takes no more than this. */
interface Carried extends RequestId {
  readonly operation: OperationName;
  readonly reason: Reason;
  /** What was found, or made. */
  readonly record: StoredRecord | undefined;
  /** What was there before, if anything; undefined where that is not told. */
  readonly replaced: readonly StoredRecord[] | undefined;
}

interface WriteInProgress {
  readonly key: string;
  readonly record: StoredRecord;
  readonly purpose: Purpose;
  /** What comes of others depends on whether it is stored: in the order in which they came. */
  readonly then: ((stored: boolean) => void)[];
}

/** Why a key is given up: its owners have it, or it is a tombstone that nobody needs any more. */
interface Removal {
  readonly key: string;
  readonly purged: Version | undefined;
}

/** Told of what a replica stores, once storage has acknowledged it. */
export interface ReplicaListener {
  /** A request's write is stored; `replicas` were asked for it. */
  written(key: string, replicas: readonly Asked[]): void;
  /** A copy from another replica is stored, or was not needed. */
  copyStored(key: string, from: Address): void;
  /** A write is over, stored or refused: its key can be given up unless another is in progress. */
  writeEnded(): void;
  /** Everything that storage held before this boot is here. */
  recovered(): void;
  /** The grace of the tombstone, or of the expired value, under a key is over. */
  over(key: string): void;
  /** What is here under a key, and not given up, is another record now, or none. */
  changed(key: string, record: StoredRecord | undefined): void;
}

export class Replica {
  readonly memory: MemoryBudget;
  /** What storage has acknowledged. */
  private readonly records = new HashTrie<StoredRecord>();
  /** Per key the write submitted last, of the newest record, until it is acknowledged. */
  private readonly accepted = new Map<string, WriteInProgress>();
  private readonly writes = new Map<StorageToken, WriteInProgress>();
  /** Keys given up that storage has not removed yet. */
  private readonly leaving = new Map<string, Removal>();
  private readonly removals = new Map<StorageToken, Removal>();
  /** Per request whose write is being stored, the coordinators that have asked for it. */
  private readonly waiting = new ByRequest<Address[]>();
  private readonly replies: RememberedReplies<Carried>;
  private readonly purged = new PurgedVersions();
  private readonly lifetimes: Lifetimes;
  private isRecovering = true;
  private expiringKeys = 0;
  private expiriesInFlight = 0;

  /** @param storage of this node, which its other users tell tokens apart of by `onDone` */
  constructor(
    private readonly host: Host,
    private readonly options: ReplicaOptions & WorldOptions,
    private readonly storage: Storage,
    private readonly listener: ReplicaListener,
    private readonly clock: StoreClock = unguardedClock(host),
  ) {
    this.memory = new MemoryBudget(host, options);
    this.replies = new RememberedReplies(
      ({ record, replaced }) => (record?.value.length ?? 0) + (replaced?.[0]?.value.length ?? 0),
      allowance(options, 'replyCache'),
    );
    this.lifetimes = new Lifetimes(host, options, clock, {
      get: (key) => this.get(key),
      backlog: () => this.expiriesInFlight,
      expire: (key, { version }) => {
        this.expiriesInFlight++;
        this.write(key, tombstone(version), { kind: 'expiry' });
      },
      over: (key) => {
        if (options.forgetUnheard === true) this.remove({ key, purged: this.get(key)!.version });
        else this.listener.over(key);
      },
    });
  }

  /** True until what storage held before this boot is here: until then every request is met with silence. */
  get recovering(): boolean {
    return this.isRecovering;
  }

  /** The number of stored values that have a TTL. */
  get expiring(): number {
    return this.expiringKeys;
  }

  onClockTrusted(): void {
    this.lifetimes.onClockTrusted();
  }

  /** The keys that are stored and not given up. */
  *keys(): Generator<string> {
    for (const key of this.records.keys()) if (!this.leaving.has(key)) yield key;
  }

  /** What storage holds under a key that is not given up, a tombstone included. */
  get(key: string): StoredRecord | undefined {
    return this.leaving.has(key) ? undefined : this.records.get(key);
  }

  onRequest(from: Address, request: ReplicaRequest): void {
    if (this.isRecovering) return;
    if (request.operation === 'read') {
      this.carryOut([from], request);
      return;
    }
    const reply = this.replies.get(request);
    const waiting = this.waiting.get(request);
    if (waiting !== undefined) addOnce(waiting, from);
    else if (reply !== undefined && this.isStillSo(reply, request)) {
      this.host.send(from, replyOf(reply));
    } else if (reply !== undefined) this.storeAgain(from, request, reply);
    else this.carryOut([from], request);
  }

  /** Merges a copy from another replica. */
  onCopy(from: Address, key: string, record: StoredRecord): void {
    if (this.isRecovering) return;
    // Under the clock guard a future version was stamped while most clocks were ahead, and may be
    // acknowledged. Without the guard it is offered again until the clocks have caught up.
    const isGuarded = this.options.clockGuard === true;
    if (!isGuarded && isTooFarAhead(record.version, this.options, this.clock.now())) return;
    const stored = this.get(key);
    const isOutdated = stored === undefined && this.purged.outdate(key, record.version);
    // A tombstone may come again: whoever tells of it waits until it is here.
    if (isOutdated && !record.deleted) return;
    if (stored === undefined || this.wins(record, stored)) {
      if (!this.hasRoomForCopy(key, record)) return;
      // It comes as the one that was forgotten: an older one would let in what was written between the two.
      const taken = isOutdated ? tombstone(this.purged.of(key)!) : record;
      this.write(key, taken, { kind: 'copy', from });
    } else this.listener.copyStored(key, from);
  }

  /** Gives up a key that is stored. Returns false where a write of it is in progress. */
  drop(key: string): boolean {
    return this.remove({ key, purged: undefined });
  }

  /** Forgets the tombstone under a key, which all have heard of. Returns false where a write of it is in progress. */
  purge(key: string): boolean {
    const { version } = this.get(key)!;
    const isPurged = this.remove({ key, purged: version });
    if (isPurged) this.purged.add(key, version);
    return isPurged;
  }

  /** Goes on once all that is being stored now is stored, or refused. */
  afterWrites(then: () => void): void {
    let left = this.writes.size + 1;
    const onEnd = () => {
      if (--left === 0) then();
    };
    for (const write of this.writes.values()) this.afterWrite(write, onEnd);
    // The one that there is anyway, so that where nothing is being stored it goes on at once.
    onEnd();
  }

  /** A record was stored before this boot. */
  onRecalled(key: string, record: StoredRecord): void {
    this.setRecord(key, record);
    this.lifetimes.onStored(key, record);
    this.listener.changed(key, record);
  }

  /** All that was is here. */
  onRecovered(): void {
    this.isRecovering = false;
    this.listener.recovered();
  }

  /** Returns false for a token that is not this replica's. */
  onDone(token: StorageToken, ok: boolean): boolean {
    const write = this.writes.get(token);
    const removed = this.removals.get(token);
    if (write !== undefined) {
      this.writes.delete(token);
      this.finishWrite(write, ok);
    } else if (removed !== undefined) {
      this.removals.delete(token);
      this.finishRemoval(removed);
    }
    return write !== undefined || removed !== undefined;
  }

  /** Returns false for a timer that is not the replica's. */
  onTimer(kind: TimerKind, data: number): boolean {
    return this.lifetimes.onTimer(kind, data);
  }

  /** What storage holds, by key. */
  inspect(): unknown {
    return Object.fromEntries(this.records);
  }

  /** @param askers the coordinators that have asked */
  private carryOut(askers: Address[], request: ReplicaRequest): void {
    const { operation, key, version } = request;
    const now = this.clock.now();
    if (operation === 'read') {
      const isPurged = this.leaving.get(key)?.purged !== undefined;
      const stored = isPurged ? this.records.get(key) : this.get(key);
      const forgotten = stored === undefined ? this.purged.of(key) : undefined;
      const reason = isAlive(stored, now) ? '' : 'no such key';
      this.reply(askers, request, reason, stored, forgotten && tombstone(forgotten));
      return;
    }
    const latest = this.latest(key);
    const exists = isAlive(latest, now);
    const order = latest === undefined ? 1 : compareVersions(version, latest.version);
    // It is here already, as a copy or from before a restart, and is not to be refused for its own effect.
    const isDone = order === 0;
    const isLate = latest === undefined && this.lifetimes.isLate(version);
    // A key that already has a future version can only be overwritten with another one.
    const floor = this.options.clockGuard === true ? (latest?.version.timestamp ?? now) : now;
    if (isTooFarAhead(version, this.options, Math.max(now, floor)))
      this.reply(askers, request, 'clock ahead');
    else if (!isDone && operation !== 'put' && exists === (operation === 'create')) {
      this.refuse(askers, request, exists ? 'exists' : 'no such key');
    } else if (this.options.clock === 'hybrid' && (order < 0 || isLate)) {
      this.reply(askers, request, 'stale', latest);
    } else if (!isDone && !this.hasRoomFor(request)) {
      this.reply(askers, request, 'out of memory');
    } else {
      this.waiting.set(request, askers);
      const made = recordOf(request);
      this.write(key, made, { kind: 'request', request, made, before: latest });
    }
  }

  private hasRoomFor(request: ReplicaRequest): boolean {
    const { operation, key } = request;
    return operation === 'delete' || this.memory.admitsWrite(this.growth(key, request));
  }

  private hasRoomForCopy(key: string, record: StoredRecord): boolean {
    // No replica can purge a tombstone, and so free its memory, until all have stored it.
    const isBeingPurged = record.deleted && this.lifetimes.isOver(record);
    return isBeingPurged || this.memory.admitsCopy(this.growth(key, record));
  }

  private growth(key: string, record: Pick<StoredRecord, 'value'>): number {
    return recordBytes(key, record) - recordBytes(key, this.latest(key));
  }

  /**
   * Whether what this replica said of a write holds: it may have left the ring since and have given up the key, and may
   * have come back while nobody else had that write.
   */
  private isStillSo({ reason, record }: Carried, { key }: ReplicaRequest): boolean {
    if (reason !== '') return true;
    const { version } = record!;
    const here = this.get(key);
    const isHere = here !== undefined && compareVersions(here.version, version) >= 0;
    return isHere || this.purged.outdate(key, version);
  }

  private storeAgain(from: Address, request: ReplicaRequest, { record, replaced }: Carried): void {
    // It may have been deleted since, and that forgotten, by others: nobody can tell any more.
    if (this.lifetimes.isLate(record!.version)) return;
    this.waiting.set(request, [from]);
    const purpose = { kind: 'request', request, made: record!, before: replaced?.[0] } as const;
    this.write(request.key, record!, purpose);
  }

  /** Refuses a request for what is stored: what is yet to be nobody can read, and it may not fit. */
  private refuse(askers: Address[], request: ReplicaRequest, reason: Reason): void {
    const coming = this.accepted.get(request.key);
    if (coming === undefined) this.reply(askers, request, reason);
    else {
      this.waiting.set(request, askers);
      coming.then.push((stored) => {
        if (stored) this.reply(this.endWaiting(request), request, reason);
        else this.carryOut(this.endWaiting(request), request);
      });
    }
  }

  /**
   * Submits the newer of what is stored and this record. Where something newer is being stored that is waited for: to
   * submit it once more would store it though it was refused.
   */
  private write(key: string, record: StoredRecord, purpose: Purpose): void {
    const coming = this.accepted.get(key);
    if (coming !== undefined && !this.wins(record, coming.record)) {
      coming.then.push((stored) => {
        if (stored) this.endWrite(key, purpose, true);
        else if (purpose.kind !== 'request') this.write(key, record, purpose);
        else this.carryOut(this.endWaiting(purpose.request), purpose.request);
      });
      return;
    }
    const winner = this.winner(this.latest(key), record);
    const write = { key, record: winner, purpose, then: [] };
    this.memory.add(recordBytes(key, winner));
    this.accepted.set(key, write);
    this.writes.set(this.storage.put(key, winner), write);
  }

  private afterWrite({ key, then }: WriteInProgress, onEnd: () => void): void {
    then.push((stored) => {
      // What was not submitted because of a write that was refused is being stored now.
      const next = stored ? undefined : this.accepted.get(key);
      if (next === undefined) onEnd();
      else this.afterWrite(next, onEnd);
    });
  }

  /** Who has asked for a request that waits no more. */
  private endWaiting(request: ReplicaRequest): Address[] {
    const askers = this.waiting.get(request);
    invariant(askers !== undefined, 'a write in flight has a waiting coordinator');
    this.waiting.delete(request);
    return askers;
  }

  /** What is stored of a key, or being stored. */
  private latest(key: string): StoredRecord | undefined {
    return this.accepted.get(key)?.record ?? this.get(key);
  }

  private winner(present: StoredRecord | undefined, coming: StoredRecord): StoredRecord {
    return present === undefined || this.wins(coming, present) ? coming : present;
  }

  /** Whether a record that comes takes the place of the one that is here. */
  private wins(coming: StoredRecord, present: StoredRecord): boolean {
    if (this.options.ties !== 'arrival') return compareRecords(coming, present) > 0;
    return coming.version.timestamp >= present.version.timestamp;
  }

  private finishWrite(write: WriteInProgress, stored: boolean): void {
    const { key, record, purpose, then } = write;
    this.memory.add(-recordBytes(key, record));
    if (this.accepted.get(key) === write) this.accepted.delete(key);
    if (stored) this.store(key, this.winner(this.records.get(key), record));
    this.endWrite(key, purpose, stored);
    for (const goOn of then) goOn(stored);
    this.listener.writeEnded();
  }

  private endWrite(key: string, purpose: Purpose, stored: boolean): void {
    if (purpose.kind === 'request') {
      const { request, made, before } = purpose;
      const waiting = this.endWaiting(request);
      if (stored) this.reply(waiting, request, '', made, before);
      else this.reply(waiting, request, 'full');
      if (stored) this.listener.written(key, request.replicas);
    } else if (purpose.kind === 'expiry') this.expiriesInFlight--;
    else if (stored) {
      const { version } = this.records.get(key)!;
      this.record({ kind: 'copied', key, from: purpose.from, version });
      this.listener.copyStored(key, purpose.from);
    }
  }

  private store(key: string, record: StoredRecord): void {
    this.setRecord(key, record);
    if (this.leaving.has(key)) return;
    this.lifetimes.onStored(key, record);
    this.listener.changed(key, record);
  }

  /** Every change to `records` goes through here, which keeps the totals exact. */
  private setRecord(key: string, record: StoredRecord | undefined): void {
    const before = this.records.get(key);
    this.memory.add(recordBytes(key, record) - recordBytes(key, before));
    if (before?.expiresAt !== undefined) this.expiringKeys--;
    if (record?.expiresAt !== undefined) this.expiringKeys++;
    invariant(this.expiringKeys >= 0, 'the count of keys with a TTL is not negative');
    if (record === undefined) this.records.delete(key);
    else this.records.set(key, record);
  }

  private remove(removal: Removal): boolean {
    const { key } = removal;
    if (this.accepted.has(key)) return false;
    this.leaving.set(key, removal);
    this.removals.set(this.storage.remove(key), removal);
    this.lifetimes.onRemoved(key);
    this.listener.changed(key, undefined);
    return true;
  }

  private finishRemoval({ key, purged }: Removal): void {
    this.leaving.delete(key);
    this.setRecord(key, undefined);
    if (purged === undefined) this.record({ kind: 'handedOff', key });
    else this.record({ kind: 'purged', key, version: purged });
  }

  /** @param waiting the coordinators that have asked */
  private reply(
    waiting: readonly Address[],
    request: ReplicaRequest,
    reason: Reason,
    record?: StoredRecord,
    before?: StoredRecord,
  ): void {
    const { client, request: number, operation, key, value } = request;
    const ok = reason === '';
    this.record({
      kind: 'served',
      client,
      request: number,
      operation,
      key,
      value: operation !== 'read' ? value : ok ? record!.value : '',
      outcome: ok ? 'ok' : 'fail',
      reason,
      version: this.get(key)?.version ?? NO_VERSION,
    });
    const tells =
      operation === 'read'
        ? before !== undefined
        : ok && operation === 'put' && this.options.tellsReplaced !== false;
    const replaced = !tells ? undefined : before === undefined ? [] : [before];
    const carried = { client, request: number, operation, reason, record, replaced };
    // A read that comes again may be of a quorum of another ring: what it is to hear is what is here now.
    if (operation !== 'read') this.remember(carried);
    const reply = replyOf(carried);
    for (const coordinator of waiting) this.host.send(coordinator, reply);
  }

  private remember(reply: Carried): void {
    // A write that was stamped too old, or too far ahead, may come again with another stamp.
    if (this.options.dedupe === false || isPassing(reply.reason)) return;
    for (const { client, request } of this.replies.add(reply) ?? []) {
      this.record({ kind: 'replyForgotten', client, request });
    }
  }

  private record(event: StoreEvent): void {
    this.host.record(event);
  }
}

function replyOf({ client, request, operation, reason, record, replaced }: Carried): ReplicaReply {
  const ok = reason === '';
  const told = operation === 'read' ? record : record && withoutValue(record);
  return {
    kind: 'replicaReply',
    client,
    request,
    ok,
    reason,
    found: told === undefined ? [] : [told],
    replaced,
  };
}

/** Whoever asks for a write knows the value. */
function withoutValue({ version, deleted, expiresAt }: StoredRecord): StoredRecord {
  return { version, deleted, value: '', expiresAt };
}

function addOnce(addresses: Address[], address: Address): void {
  if (!addresses.includes(address)) addresses.push(address);
}

/** What a write is to store. */
export function recordOf({ operation, version, value, options }: ReplicaRequest): StoredRecord {
  if (operation === 'delete') return tombstone(version);
  const expiresAt = options?.expiresAt ?? 0;
  return { version, deleted: false, value, expiresAt: expiresAt === 0 ? undefined : expiresAt };
}
