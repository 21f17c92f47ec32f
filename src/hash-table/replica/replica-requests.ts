/**
 * Executes coordinators' requests on a replica. It replies to a write once storage has acknowledged
 * it, and caches the reply so that duplicates have no effect.
 */

import type { Address } from '../../host/base/address';
import { recordEvent } from '../../host/base/events';
import { invariant } from '../../host/base/invariant';
import type { Host } from '../../host/host';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { StoreClock } from '../clock/wall-clock';
import type { ConflictResolution } from '../conflicts/conflict-resolution';
import { covers, isAlive, NO_VERSION, storedExpiry, tombstone } from '../data/record';
import { RequestMap } from '../messages/request-map';
import {
  isTransient,
  type OperationName,
  type Reason,
  type ReplicaReply,
  type ReplicaRequest,
  type RequestId,
} from '../messages/store-messages';
import { retentionOf } from './expiry';
import type { MemoryBudget } from './memory-budget';
import type { PurgedVersions } from './purged-versions';
import type { ReplicaListener } from './replica-listener';
import type { ReplicaOptions, ReplicaRuntimeOptions } from './replica-options';
import { ReplyCache } from './reply-cache';
import type { RetryMemory } from './retry-memory';

export interface RequestedWrite {
  readonly kind: 'request';
  readonly request: ReplicaRequest;
  /** The record that the request writes. */
  readonly made: StoredRecord;
  readonly before: StoredRecord | undefined;
}

/** The public members of `Replica` that requests use. */
interface ReplicaView {
  readonly memory: MemoryBudget;
  readonly retryMemory: RetryMemory;
  readonly conflicts: ConflictResolution;
  readonly purged: PurgedVersions;
  get(key: string): StoredRecord | undefined;
  latest(key: string): StoredRecord | undefined;
  mayHavePurged(key: string, version: Version): boolean;
  isTooFarAhead(version: Version, record: StoredRecord | undefined): boolean;
}

/** The access to its records that a replica gives only to requests. */
interface RecordAccess {
  write(key: string, record: StoredRecord, purpose: RequestedWrite): void;
  /** The callbacks that wait for the key's last write; undefined if none is in flight. */
  waitersFor(key: string): ((stored: boolean) => void)[] | undefined;
  /** The key's stored record, including a tombstone that is being purged. */
  readable(key: string): StoredRecord | undefined;
  /** The memory that storing a record would add, in bytes. */
  growth(key: string, record: Pick<StoredRecord, 'value'>): number;
  isOlderThanGrace(version: Version): boolean;
}

/** A cached reply, which is resent if a duplicate of the request arrives. */
interface CachedReply extends RequestId {
  readonly operation: OperationName;
  readonly reason: Reason;
  /** The record that was read or written. */
  readonly record: StoredRecord | undefined;
  /**
   * The record that the write overwrote as a one-element list, or an empty list if there was none.
   * Undefined if the reply omits this field.
   */
  readonly replaced: readonly StoredRecord[] | undefined;
}

export class ReplicaRequests {
  /** For each request in flight, the coordinators that are waiting for its reply (at least one). */
  private readonly waiting = new RequestMap<Address[]>();
  private readonly replies: ReplyCache<CachedReply>;

  constructor(
    private readonly host: Host,
    private readonly options: ReplicaOptions & ReplicaRuntimeOptions,
    private readonly listener: ReplicaListener,
    private readonly clock: StoreClock,
    private readonly replica: ReplicaView,
    private readonly records: RecordAccess,
  ) {
    this.replies = new ReplyCache(
      ({ record, replaced }) => (record?.value.length ?? 0) + (replaced?.[0]?.value.length ?? 0),
      replica.retryMemory,
      (evicted) => {
        for (const { client, request } of evicted)
          recordEvent(this.host, { kind: 'replyForgotten', client, request });
      },
    );
  }

  get isIdle(): boolean {
    return [...this.waiting.values()].length === 0;
  }

  onRequest(from: Address, request: ReplicaRequest): void {
    if (request.operation === 'read') {
      this.execute([from], request);
      return;
    }
    const reply = this.replies.get(request);
    const waiting = this.waiting.get(request);
    // With vector clocks, another coordinator's attempt has another record, and needs its own reply.
    const isOtherRecord =
      request.options?.record !== undefined && waiting?.includes(from) === false;
    const ahead = isOtherRecord ? this.records.waitersFor(request.key) : undefined;
    if (ahead !== undefined) ahead.push(this.onRequest.bind(this, from, request));
    else if (waiting !== undefined) addOnce(waiting, from);
    else if (reply !== undefined && this.isReplyStillValid(reply, request)) {
      this.host.send(from, replyOf(reply));
    } else if (reply !== undefined) this.storeAgain(from, request, reply);
    else this.execute([from], request);
  }

  /** Executes a request again, because the write that it was waiting for has failed. */
  retry(request: ReplicaRequest): void {
    this.execute(this.takeWaiting(request), request);
  }

  onWriteEnded({ request, made, before }: RequestedWrite, stored: boolean): void {
    const waiting = this.takeWaiting(request);
    if (stored) this.reply(waiting, request, '', made, before);
    else this.reply(waiting, request, 'full');
    if (stored) this.listener.written(request.key, request.replicas);
  }

  /**
   * Executes a read or write request.
   * @param coordinators the nodes to reply to
   */
  private execute(coordinators: Address[], request: ReplicaRequest): void {
    const { operation, key, version } = request;
    const now = this.clock.now();
    if (operation === 'read') {
      const stored = this.records.readable(key);
      const purgedVersion = stored === undefined ? this.replica.purged.get(key) : undefined;
      const found = isAlive(stored, now) ? '' : 'no such key';
      const isHidden = stored !== undefined && this.listener.isHidden?.(stored.version) === true;
      const reason = isHidden || this.listener.isPromised?.(key) === true ? 'contended' : found;
      this.reply(coordinators, request, reason, stored, purgedVersion && tombstone(purgedVersion));
      return;
    }
    const latest = this.replica.latest(key);
    const isLate = this.isLate(key, version);
    const decision = this.replica.conflicts.decide(request, { latest, now, isLate });
    const conflict = this.listener.conflictOf?.(request);
    if (this.replica.isTooFarAhead(version, latest))
      this.reply(coordinators, request, 'clock ahead');
    else if (conflict !== undefined)
      this.reply(coordinators, request, 'stale', tombstone(conflict));
    else if (decision === 'exists' || decision === 'no such key') {
      this.rejectPrecondition(coordinators, request, decision);
    } else if (decision === 'stale') {
      this.reply(coordinators, request, 'stale', latest);
    } else if (decision === 'store' && !this.hasRoomFor(request)) {
      this.reply(coordinators, request, 'out of memory');
    } else {
      this.waiting.set(request, coordinators);
      const made = recordOf(request);
      this.records.write(key, made, { kind: 'request', request, made, before: latest });
    }
  }

  /**
   * Whether a write could bring back a purged key. One with an external timestamp cannot be repeated
   * with a newer version, so an atomic store rejects it only on the evidence of a purge. A mark above
   * a recent timestamp is no evidence, because it stems from clocks that were fast.
   */
  private isLate(key: string, version: Version): boolean {
    if (!this.replica.mayHavePurged(key, version)) return false;
    if (version.storageId !== NO_VERSION.storageId || this.options.atomic !== true) return true;
    const age = this.clock.now() - version.timestamp;
    const isMarked =
      2 * age >= this.options.graceTicks! && this.listener.isBelowPurgeMark?.(version) === true;
    return (
      isMarked || age >= retentionOf(this.options) || this.replica.purged.supersedes(key, version)
    );
  }

  private hasRoomFor(request: ReplicaRequest): boolean {
    const { operation, key, options } = request;
    return (
      operation === 'delete' ||
      this.replica.memory.admitsWrite(this.records.growth(key, options?.record ?? request))
    );
  }

  /**
   * Whether a cached reply can be resent. A cached acknowledgment is valid only if this replica
   * still has the write, which it may have dropped if it left the ring and rejoined.
   */
  private isReplyStillValid({ reason, record }: CachedReply, { key }: ReplicaRequest): boolean {
    if (reason !== '') return true;
    const { version } = record!;
    const here = this.replica.get(key);
    const isHere = here !== undefined && covers(here.version, version);
    return isHere || this.replica.purged.supersedes(key, version);
  }

  private storeAgain(
    from: Address,
    request: ReplicaRequest,
    { record, replaced }: CachedReply,
  ): void {
    // Ignore the request if the write is older than the tombstone grace period. The key may have
    // been deleted and its tombstone purged, so storing the write again could resurrect it.
    if (this.records.isOlderThanGrace(record!.version)) return;
    if (this.replica.mayHavePurged(request.key, record!.version)) return;
    if (this.listener.conflictOf?.(request) !== undefined) return;
    this.waiting.set(request, [from]);
    const purpose = { kind: 'request', request, made: record!, before: replaced?.[0] } as const;
    this.records.write(request.key, record!, purpose);
  }

  /**
   * Rejects a request whose precondition fails, such as a create of an existing key. If a write to
   * the key is in flight, waits for that write first, and executes the request again if the write
   * fails.
   */
  private rejectPrecondition(
    coordinators: Address[],
    request: ReplicaRequest,
    reason: Reason,
  ): void {
    const coming = this.records.waitersFor(request.key);
    if (coming === undefined) this.reply(coordinators, request, reason);
    else {
      this.waiting.set(request, coordinators);
      coming.push((stored) => {
        if (stored) this.reply(this.takeWaiting(request), request, reason);
        else this.retry(request);
      });
    }
  }

  /** Removes and returns the coordinators that are waiting for a request. */
  private takeWaiting(request: ReplicaRequest): Address[] {
    const coordinators = this.waiting.get(request);
    invariant(coordinators !== undefined, 'a write in flight has a waiting coordinator');
    this.waiting.delete(request);
    return coordinators;
  }

  /**
   * Sends the result of a request to its coordinators.
   * @param waiting the coordinators to reply to
   */
  private reply(
    waiting: readonly Address[],
    request: ReplicaRequest,
    reason: Reason,
    record?: StoredRecord,
    before?: StoredRecord,
  ): void {
    const { client, request: number, operation, key, value } = request;
    const ok = reason === '';
    recordEvent(this.host, {
      kind: 'served',
      client,
      request: number,
      operation,
      key,
      value: operation !== 'read' ? value : ok ? record!.value : '',
      outcome: ok ? 'ok' : 'fail',
      reason,
      version: this.replica.get(key)?.version ?? NO_VERSION,
    });
    // A request that carries a whole record is idempotent, and its retry may carry another record.
    const isMerge = request.options?.record !== undefined;
    const reportsReplaced =
      operation === 'read'
        ? before !== undefined
        : ok && operation === 'put' && !isMerge && this.options.reportsReplaced !== false;
    const replaced = !reportsReplaced ? undefined : before === undefined ? [] : [before];
    const carried = { client, request: number, operation, reason, record, replaced };
    // Do not cache read replies. A retried read may be part of a different quorum after a ring
    // change, and needs current data.
    if (operation !== 'read' && !isMerge) this.cacheReply(carried);
    const reply = replyOf(carried);
    for (const coordinator of waiting) this.host.send(coordinator, reply);
  }

  private cacheReply(reply: CachedReply): void {
    // Transient rejections are not cached, because the write may be retried with a new version.
    if (this.options.dedupe === false || isTransient(reply.reason)) return;
    this.replies.add(reply);
  }
}

function replyOf({
  client,
  request,
  operation,
  reason,
  record,
  replaced,
}: CachedReply): ReplicaReply {
  const ok = reason === '';
  const reported = operation === 'read' ? record : record && withoutValue(record);
  return {
    kind: 'replicaReply',
    client,
    request,
    ok,
    reason,
    found: reported === undefined ? [] : [reported],
    replaced,
  };
}

/**
 * Returns a record without its value. Replies to writes omit the value, because the coordinator
 * already has it.
 */
export function withoutValue({ version, deleted, expiresAt }: StoredRecord): StoredRecord {
  return { version, deleted, value: '', expiresAt };
}

function addOnce(addresses: Address[], address: Address): void {
  if (!addresses.includes(address)) addresses.push(address);
}

/** The record that a write request stores. */
export function recordOf({ operation, version, value, options }: ReplicaRequest): StoredRecord {
  if (options?.record !== undefined) return options.record;
  if (operation === 'delete') return tombstone(version);
  return { version, deleted: false, value, expiresAt: storedExpiry(options?.expiresAt) };
}
