/**
 * Coordinates client operations; any node can be a coordinator. It sends an operation to the key's
 * replicas in its current ring version, and completes it when a quorum has responded or the timeout
 * expires. Unlike Dynamo's coordinator (2007, section 5), it never resends a request: clients
 * retry, through another node if necessary.
 */

import type { Address } from '../../base/address';
import type { Host, TimerId, TimerKind } from '../../host/host';
import { invariant } from '../../base/invariant';
import type { RingVersion } from '../../ring/ring-version';
import { RequestMap } from '../../messages/request-map';
import { FullReplicas } from '../full-replicas';
import { allowance, type MemoryLimitOptions } from '../../replica/memory-budget';
import { recordBytes } from '../../data/record-size';
import {
  isReplica,
  type Quorum,
  quorumOf,
  type QuorumOptions,
  type QuorumRules,
  type QuorumTarget,
  targetsOf,
} from '../quorum';
import { type PreparationFailure, WritePreparer } from './write-preparer';
import { type ReceivedReply, mergeFound, findStaleNodes } from './read-repair';
import type { ConflictResolution } from '../../conflicts/conflict-resolution';
import { conflictResolutionOf } from '../../conflicts/make-resolution';
import {
  compareVersions,
  covers,
  isAlive,
  isExpired,
  newest,
  NO_VERSION,
  valuesLength,
} from '../../data/record';
import type { StoredRecord, Version } from '../../data/record';
import { recordOf } from '../../replica/replica';
import { type Outcome, siblingFieldsOf, type StoreEvent } from '../../messages/store-events';
import { ReplyCache } from '../../replica/reply-cache';
import { isFinal, isTransient, seenTime } from '../../messages/store-messages';
import type {
  OperationResponse,
  KeyVersion,
  Operation,
  PreparationReply,
  Reason,
  ReplicaReply,
  ReplicaRequest,
  SiblingSet,
  StabilizationMessage,
} from '../../messages/store-messages';
import type { ClockOptions, VersionClock } from '../../clock/hybrid-clock';

export interface CoordinatorOptions extends QuorumOptions, ClockOptions, MemoryLimitOptions {
  /**
   * How a read repairs replicas that returned stale data. `none` (the default) does not repair
   * them. `async` sends them the newest record after responding to the client. `blocking` repairs
   * them before responding, like Cassandra's monotonic quorum reads: if 2R > N, a later read cannot
   * return older data.
   */
  readonly readRepair?: 'none' | 'async' | 'blocking';
  /**
   * Which replicas a read is sent to first: `all` (the default), or only a `quorum`, which reduces
   * load. If that quorum is slow or rejects the read, the remaining replicas are queried, like
   * Cassandra's speculative retry.
   */
  readonly readFrom?: 'all' | 'quorum';
}

/** The coordinator's dependencies on its node. */
export interface CoordinatorView {
  /** The ring version that this node currently uses. */
  ring(): RingVersion;
  /** Whether the failure detector considers the node up. */
  isUp(node: Address): boolean;
  /** Stores a hint for a replica that missed a write; undefined if hints are disabled. */
  readonly hint: ((home: Address, key: string, record: StoredRecord) => void) | undefined;
  /** Called when a replica rejects a request because it uses a different ring version. */
  onRingMismatch(node: Address): void;
  /** Sends the result of an operation to its client. */
  respond(to: Address, response: OperationResponse): void;
}

export interface CoordinatorRules extends QuorumRules {
  /** Whether requests carry their ring version, so that replicas can reject a mismatch. */
  readonly epochCheck: boolean;
}

const DEADLINE: TimerKind = { name: 'deadline', layer: 'store' };
/** Speculative retry: sends a read to the remaining replicas if the first ones are slow. */
const SPECULATIVE_RETRY: TimerKind = { name: 'askOthers', layer: 'store' };
const SPECULATIVE_RETRY_TICKS = 20;
/**
 * Estimated memory overhead of one operation in progress: its request, quorum, replies and timer.
 */
const OPERATION_OVERHEAD_BYTES = 1_500;

/**
 * The recipient of a response; undefined if a script submitted the operation on this node. A
 * callback marks the fast path of an atomic store. Its operations are not recorded in the history,
 * and end as soon as a round of consensus is needed to complete them.
 */
type Requester = Address | ((response: OperationResponse) => void) | undefined;

interface OperationInProgress {
  readonly operation: Operation;
  readonly requester: Requester;
  /** With vector clocks, it is replaced once the write has been prepared. */
  request: ReplicaRequest;
  readonly quorum: Quorum;
  /** The nodes that have been sent the request so far: a subset of `quorum.targets`. */
  contacted: readonly QuorumTarget[];
  /**
   * The timer that sends a slow read to the remaining replicas. Undefined for writes, and for reads
   * that were sent to all replicas at once.
   */
  readonly speculativeRetry: TimerId | undefined;
  /**
   * The first reply from each contacted node. There are so few that an array is faster than a map.
   */
  readonly replies: ReceivedReply[];
  /**
   * The nodes that acknowledged the write or served the read. Each has an entry in `replies`, and
   * there are at least `quorum.required` if the outcome is `ok`.
   */
  readonly acknowledged: Address[];
  /**
   * The state of a blocking read repair: the newest record, and the stale replicas that have not
   * acknowledged it yet.
   */
  repair: { readonly record: StoredRecord; readonly lacking: Set<Address> } | undefined;
  /**
   * The operation's outcome, set once when the response is sent to the client. The operation may
   * then remain in progress to store hints or run read repair.
   */
  outcome: Outcome | undefined;
  /** Identifies the operation in timer callbacks. */
  readonly number: number;
  readonly deadline: TimerId;
  /** The deadline on the monotonic clock. */
  readonly endsAt: number;
  /** Estimated memory use, including the values in its replies. */
  bytes: number;
}

interface Completion {
  readonly value: string;
  readonly outcome: Outcome;
  readonly reason: Reason;
  readonly version: Version;
  readonly replaced?: readonly string[] | undefined;
  readonly expiresAt?: number | undefined;
  /** For a write rejected as stale, the newer version that a replica already has. */
  readonly conflict?: Version | undefined;
  readonly siblings?: SiblingSet | undefined;
}

export class Coordinator {
  private readonly inProgress = new RequestMap<OperationInProgress>();
  /** The same operations as in `inProgress`, keyed by operation number, in start order. */
  private readonly byNumber = new Map<number, OperationInProgress>();
  /** Reads that have started a blocking read repair: a subset of `inProgress`. */
  private readonly repairs = new Set<OperationInProgress>();
  /** Final responses, cached to answer duplicate requests. */
  private readonly responses: ReplyCache<OperationResponse>;
  private readonly fullReplicas: FullReplicas;
  /** Estimated memory use of all operations in progress, in bytes. */
  private bytes = 0;
  private started = 0;
  private readonly readRules: QuorumRules;
  private readonly conflicts: ConflictResolution;
  /** Builds the records of writes; undefined unless the store uses vector clocks. */
  private readonly preparer: WritePreparer | undefined;

  constructor(
    private readonly host: Host,
    private readonly options: CoordinatorOptions,
    private readonly rules: CoordinatorRules,
    private readonly clock: VersionClock,
    private readonly view: CoordinatorView,
  ) {
    // Always count fallback nodes toward a read quorum. Under a sloppy quorum, they hold the writes
    // that the unavailable replicas missed.
    this.readRules = { ...rules, countHints: true };
    const cacheBytes = allowance(options, 'replyCache');
    this.responses = new ReplyCache(responseLength, cacheBytes);
    this.conflicts = conflictResolutionOf(options);
    if (options.clock === 'vector')
      this.preparer = new WritePreparer(host, this.conflicts, cacheBytes);
    this.fullReplicas = new FullReplicas(host, options.operationTimeoutTicks);
  }

  /**
   * Starts an operation. A duplicate of an operation in progress is ignored, and a duplicate of one
   * with a final response gets the cached response.
   */
  onOperation(operation: Operation, requester?: Requester): void {
    if (this.inProgress.has(operation)) return;
    const known = this.responses.get(operation);
    if (typeof requester === 'number' && known !== undefined) {
      this.view.respond(requester, known);
      return;
    }
    const { client, request, key, value, options } = operation;
    const name = operation.operation;
    if (typeof requester !== 'function')
      this.record({ kind: 'invoked', client, request, operation: name, key, value, options });
    if (!isRead(operation) && !isStamped(operation) && !this.clock.wall.isTrusted()) {
      const end: Completion = { value, outcome: 'fail', reason: 'clock skew', version: NO_VERSION };
      this.complete(operation, requester, end);
      return;
    }
    const quorum = this.quorumFor(operation);
    if (quorum.targets.length < quorum.required) {
      // There are too few replicas for a quorum. A write fails, because it was never sent. A read
      // ends as `unknown`, because `fail` would mean that the key does not exist.
      const outcome = isRead(operation) ? 'unknown' : 'fail';
      const end: Completion = { value, outcome, reason: 'no quorum', version: NO_VERSION };
      this.complete(operation, requester, end);
      return;
    }
    const number = ++this.started;
    const { operationTimeoutTicks } = this.options;
    const deadline = this.host.setTimer(operationTimeoutTicks, DEADLINE, number);
    const preparer = isRead(operation) ? undefined : this.preparer;
    const first = preparer === undefined ? this.initialTargets(operation, quorum) : [];
    const speculativeRetry =
      first === quorum.targets || !isRead(operation)
        ? undefined
        : this.host.setTimer(SPECULATIVE_RETRY_TICKS, SPECULATIVE_RETRY, number);
    const progress: OperationInProgress = {
      operation,
      requester,
      request: this.requestFor(operation, quorum.targets),
      quorum,
      contacted: first,
      speculativeRetry,
      replies: [],
      acknowledged: [],
      repair: undefined,
      outcome: undefined,
      bytes: 0,
      number,
      deadline,
      endsAt: this.host.monotonicNow() + operationTimeoutTicks,
    };
    this.inProgress.set(operation, progress);
    this.byNumber.set(number, progress);
    this.retain(progress, OPERATION_OVERHEAD_BYTES + recordBytes(key, operation));
    this.sendRequest(progress, first);
    preparer?.begin(progress.request, options, quorum, (result) => {
      this.onPrepared(progress, result);
    });
  }

  onPreparationReply(from: Address, reply: PreparationReply): void {
    if (reply.reason === 'wrong epoch') this.view.onRingMismatch(from);
    if (reply.record !== undefined) this.clock.observe(reply.record.version);
    this.preparer?.onReply(from, reply);
  }

  onReply(from: Address, reply: ReplicaReply): void {
    const progress = this.inProgress.get(reply);
    if (progress === undefined || progress.replies.some((known) => known.from === from)) return;
    const { operation, quorum, acknowledged } = progress;
    if (!quorum.targets.some(({ address }) => address === from)) return;
    if (isForEarlierAttempt(progress, reply)) return;
    // Ignore a reply that arrives after the deadline, which can happen if this process was paused.
    // The replica may have lost its disk since it sent the reply.
    if (this.host.monotonicNow() > progress.endsAt) return;
    progress.replies.push({ from, reply });
    invariant(progress.replies.length <= quorum.targets.length, 'each target counts at most once');
    for (const record of reply.found) {
      this.retain(progress, valuesLength(record));
      this.clock.observe(record.version);
    }
    const counts = isRead(operation)
      ? reply.reason !== 'wrong epoch' && reply.reason !== 'contended'
      : reply.ok;
    if (counts) acknowledged.push(from);
    if (reply.reason === 'wrong epoch') this.view.onRingMismatch(from);
    if (reply.reason === 'out of memory') this.fullReplicas.add(from);
    else if (!isRead(operation)) this.sendToRemaining(progress);
    const { outcome, repair } = progress;
    if (outcome === undefined && repair === undefined) this.decide(progress);
    else if (outcome === undefined) this.endIfRepaired(progress);
    if (progress.outcome !== undefined && haveAllReplied(progress)) this.release(progress);
  }

  /**
   * Handles a replica's acknowledgment that it has stored records. Completes the blocking read
   * repairs that now have a quorum.
   * @param mayHavePromised whether the replica takes part in consensus, which this node does not yet
   */
  onHeld(from: Address, entries: readonly KeyVersion[], mayHavePromised = false): void {
    for (const progress of this.repairs) {
      const { record, lacking } = progress.repair!;
      const held = entries.find(({ key }) => key === progress.operation.key);
      if (held === undefined || !covers(held.version, record.version)) continue;
      if (mayHavePromised && progress.outcome === undefined)
        this.end(progress, 'unknown', 'contended');
      if (mayHavePromised || !lacking.delete(from)) continue;
      markRepaired(progress, from, record);
      this.endIfRepaired(progress);
    }
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, number: number): boolean {
    if (kind !== DEADLINE && kind !== SPECULATIVE_RETRY) return false;
    const progress = this.byNumber.get(number);
    if (progress === undefined) return true;
    if (kind === SPECULATIVE_RETRY) {
      if (progress.outcome === undefined) this.sendToRemaining(progress);
      return true;
    }
    // A write that timed out may still take effect, and a read that timed out has no result.
    if (progress.outcome === undefined) this.end(progress, 'unknown');
    this.release(progress);
    return true;
  }

  /** The nodes that must store a write of the key in the current ring version. */
  writeQuorumOf(key: string): Quorum {
    return this.quorumFor({ operation: 'put', key });
  }

  /** The number of operations in progress. */
  get inFlightCount(): number {
    return this.byNumber.size;
  }

  inspect(): unknown {
    return [...this.byNumber.values()].map(({ operation, replies }) => ({
      operation,
      answers: Object.fromEntries(replies.map(({ from, reply }) => [from, reply.ok])),
    }));
  }

  /**
   * Returns the nodes to contact first. With `readFrom: 'quorum'`, a read prefers this node, then
   * replicas that are up.
   */
  private initialTargets(operation: Operation, quorum: Quorum): readonly QuorumTarget[] {
    if (storesValue(operation)) return this.fullReplicas.initialTargets(quorum);
    const { targets, required } = quorum;
    const { readFrom = 'all' } = this.options;
    // While a node is joining or leaving, read from all replicas. An arbitrary set of R nodes may
    // not be a quorum of both the current and the next ring.
    const isMoving = this.view.ring().next !== undefined;
    if (!isRead(operation) || readFrom === 'all' || isMoving) return targets;
    if (targets.length <= required) return targets;
    const rank = ({ address }: QuorumTarget) =>
      address === this.host.self ? 0 : this.view.isUp(address) ? 1 : 2;
    return [...targets].sort((a, b) => rank(a) - rank(b)).slice(0, required);
  }

  /** Replicates the record of a prepared write, or ends a write that could not be prepared. */
  private onPrepared(
    progress: OperationInProgress,
    result: StoredRecord | PreparationFailure,
  ): void {
    if ('outcome' in result) {
      const { operation, requester } = progress;
      this.complete(operation, requester, {
        ...result,
        value: operation.value,
        version: NO_VERSION,
      });
      this.release(progress);
      return;
    }
    const { client, request, key } = progress.operation;
    this.record({ kind: 'prepared', client, request, key });
    const { ring = 0 } = progress.request.options ?? {};
    const options = { expiresAt: 0, home: 0, ring, isBlind: false, record: result };
    progress.request = { ...progress.request, value: '', options };
    this.retain(progress, valuesLength(result));
    this.sendToRemaining(progress);
  }

  private retain(progress: OperationInProgress, bytes: number): void {
    progress.bytes += bytes;
    this.bytes += bytes;
  }

  private sendRequest({ request }: OperationInProgress, targets: readonly QuorumTarget[]): void {
    for (const target of targets) this.host.send(target.address, requestTo(target, request));
  }

  /** Sends the request to the replicas not yet contacted. Returns false if there are none. */
  private sendToRemaining(progress: OperationInProgress): boolean {
    const { contacted, quorum } = progress;
    if (contacted.length === quorum.targets.length) return false;
    progress.contacted = quorum.targets;
    this.sendRequest(
      progress,
      quorum.targets.filter((target) => !contacted.includes(target)),
    );
    return true;
  }

  /** Completes the operation if the replies so far determine its outcome. */
  private decide(progress: OperationInProgress): void {
    const { operation, quorum, replies, acknowledged } = progress;
    const obstacle = this.obstacleOf(progress);
    if (obstacle !== undefined) this.end(progress, 'unknown', obstacle);
    else if (!quorum.isMetBy(acknowledged)) {
      if (!haveAllReplied(progress) || (isRead(operation) && this.sendToRemaining(progress)))
        return;
      this.end(progress, isRead(operation) || mayBeApplied(progress) ? 'unknown' : 'fail');
    } else if (!isRead(operation)) this.end(progress, 'ok');
    else if (this.options.readRepair === 'blocking' && typeof progress.requester !== 'function')
      this.startBlockingRepair(progress);
    else this.endRead(progress, mergeFound(this.conflicts, replies));
  }

  /** Returns the reason, if any, why an operation on the fast path needs a round of consensus. */
  private obstacleOf(progress: OperationInProgress): Reason | undefined {
    const { operation, requester, quorum, replies, acknowledged } = progress;
    if (typeof requester !== 'function') return undefined;
    if (!quorum.isMetBy(acknowledged)) {
      const { reason } = replies.at(-1)!.reply;
      return reason === 'contended' || reason === 'stale' || reason === 'wrong epoch'
        ? reason
        : undefined;
    }
    const record = isRead(operation) ? mergeFound(this.conflicts, replies) : undefined;
    if (record === undefined) return undefined;
    // Read repair is not sufficient, because the stale replica may have promised to reject the record.
    const stale = findStaleNodes(this.conflicts, replies, record);
    const isChosen = quorum.isMetBy(acknowledged.filter((node) => !stale.includes(node)));
    return isChosen ? undefined : 'contended';
  }

  private endRead(progress: OperationInProgress, found: StoredRecord | undefined): void {
    const { wall } = this.clock;
    // Read the clock only once, because a real clock could pass the expiry time in between.
    const hasExpired = found !== undefined && isExpired(found, wall.now());
    // A round must store the expiry, or a node with a slower clock would return the value again.
    if (hasExpired && typeof progress.requester === 'function')
      this.end(progress, 'unknown', 'contended');
    else if (found?.expiresAt !== undefined && !wall.isKnown())
      this.end(progress, 'unknown', 'clock skew');
    else this.end(progress, found?.deleted === false && !hasExpired ? 'ok' : 'fail');
  }

  /**
   * Completes a blocking read repair once a quorum has the record, since no later read can then
   * return older data. It does not wait for the other replicas, which may be unable to store the
   * record (for example, if their disks are full).
   */
  private endIfRepaired(progress: OperationInProgress): void {
    const { replies, acknowledged, quorum, repair } = progress;
    const { record, lacking } = repair!;
    const stale = findStaleNodes(this.conflicts, replies, record);
    if (lacking.size > 0 && !quorum.isMetBy(acknowledged.filter((node) => !stale.includes(node))))
      return;
    for (const node of lacking) markRepaired(progress, node, record);
    lacking.clear();
    this.endRead(progress, record);
  }

  /** Sends the newest record to stale replicas, or completes the read if there are none. */
  private startBlockingRepair(progress: OperationInProgress): void {
    const record = mergeFound(this.conflicts, progress.replies);
    const stale = this.staleReplicas(progress, record);
    if (record === undefined || stale.length === 0) {
      this.endRead(progress, record);
      return;
    }
    progress.repair = { record, lacking: new Set(stale) };
    this.repairs.add(progress);
    this.sendNewest(progress.operation.key, record, stale);
  }

  private sendNewest(key: string, record: StoredRecord, stale: readonly Address[]): void {
    const copy: StabilizationMessage = { kind: 'copy', key, record };
    for (const to of stale) {
      this.record({ kind: 'repairing', key, to, version: record.version });
      this.host.send(to, copy);
    }
  }

  /** The replicas that returned data older than `record`, excluding fallback nodes. */
  private staleReplicas(
    { replies, quorum }: OperationInProgress,
    record: StoredRecord | undefined,
  ): Address[] {
    if (record === undefined) return [];
    const replicas = quorum.targets.filter(isReplica);
    const stale = findStaleNodes(this.conflicts, replies, record);
    return stale.filter((node) => replicas.some(({ address }) => address === node));
  }

  /** Responds to the client, but keeps collecting replies if hints or read repair need them. */
  private end(
    progress: OperationInProgress,
    outcome: Outcome,
    reason = reasonOf(progress, outcome),
  ): void {
    const { operation, requester, replies, repair } = progress;
    invariant(progress.outcome === undefined, 'an operation completes only once');
    invariant(
      outcome !== 'ok' || progress.acknowledged.length >= progress.quorum.required,
      'a successful operation has a quorum',
    );
    progress.outcome = outcome;
    const found = isRead(operation)
      ? (repair?.record ?? mergeFound(this.conflicts, replies))
      : oldestWritten(replies);
    const isPut = outcome === 'ok' && operation.operation === 'put';
    // An expired value may still be stored, but must not be returned.
    const siblings =
      isRead(operation) && outcome !== 'unknown' ? this.siblingsOf(found) : undefined;
    const shown = siblings === undefined ? found : siblings.values[0];
    const read = outcome === 'fail' ? '' : (shown?.value ?? '');
    const hasConflict = reason === 'stale' && this.options.clockGuard === true;
    this.complete(operation, requester, {
      value: isRead(operation) ? read : operation.value,
      outcome,
      reason,
      version: found?.version ?? NO_VERSION,
      replaced: isPut ? replacedBy(progress) : undefined,
      expiresAt: isRead(operation) && outcome === 'ok' ? shown?.expiresAt : undefined,
      siblings,
      conflict: hasConflict ? mergeFound(this.conflicts, replies)?.version : undefined,
    });
    // If operations in progress exceed their memory budget, release this one without waiting for
    // late replies. While a replica is down, every operation would otherwise hold its value until
    // the deadline.
    const isOverBudget = this.bytes > allowance(this.options, 'operations');
    if (haveAllReplied(progress) || !this.isRepairEnabled(progress) || isOverBudget)
      this.release(progress);
  }

  private siblingsOf(record: StoredRecord | undefined): SiblingSet | undefined {
    const { wall } = this.clock;
    // An unchecked clock may be ahead, so it must not hide values that have a TTL.
    return this.conflicts.siblingsOf(record, wall.isKnown() ? wall.now() : -Infinity);
  }

  /** Whether read repair (for a read) or hinted handoff (for a write) is enabled. */
  private isRepairEnabled({ operation }: OperationInProgress): boolean {
    const { readRepair = 'none' } = this.options;
    return isRead(operation) ? readRepair !== 'none' : this.view.hint !== undefined;
  }

  /** Releases the operation's state, then stores hints or sends read repairs. */
  private release(progress: OperationInProgress): void {
    const { operation, number, deadline, speculativeRetry, replies } = progress;
    if (!this.inProgress.delete(operation)) return;
    this.host.cancel(deadline);
    this.preparer?.cancel(operation);
    if (speculativeRetry !== undefined) this.host.cancel(speculativeRetry);
    this.byNumber.delete(number);
    this.bytes -= progress.bytes;
    invariant(this.byNumber.size > 0 || this.bytes === 0, 'an idle coordinator retains no bytes');
    if (progress.repair !== undefined) this.repairs.delete(progress);
    if (!this.isRepairEnabled(progress)) return;
    const record = mergeFound(this.conflicts, replies);
    if (!isRead(operation)) this.storeHints(progress);
    else if (record !== undefined) {
      this.sendNewest(operation.key, record, this.staleReplicas(progress, record));
    }
  }

  /**
   * Stores hints for the replicas that did not acknowledge a write. Stores none if no replica
   * applied the write, because delivering a hint would apply it unconditionally. A replica that
   * explicitly rejected the write gets a hint only if the write succeeded overall and that replica
   * is not out of memory.
   */
  private storeHints({
    request,
    quorum,
    replies,
    acknowledged,
    outcome,
  }: OperationInProgress): void {
    if (acknowledged.length === 0) return;
    const record = recordOf(request);
    for (const target of quorum.targets) {
      const { address } = target.home ?? target;
      const reply = replies.find(({ from }) => from === target.address)?.reply;
      const isRefused =
        reply !== undefined && (outcome !== 'ok' || reply.reason === 'out of memory');
      if (acknowledged.includes(target.address) || isRefused || address === this.host.self)
        continue;
      this.view.hint?.(address, request.key, record);
    }
  }

  private complete(of: Operation, requester: Requester, end: Completion): void {
    const { client, request, operation, key } = of;
    const { value, outcome, reason, version, replaced, expiresAt, siblings } = end;
    if (typeof requester !== 'function')
      this.record({
        kind: 'completed',
        client,
        request,
        operation,
        key,
        value,
        outcome,
        reason,
        version,
        replaced,
        ...siblingFieldsOf(siblings),
      });
    if (requester === undefined) return;
    const answer: OperationResponse = {
      kind: 'answer',
      client,
      request,
      outcome,
      reason,
      value,
      version: end.conflict ?? version,
      expiresAt: siblings === undefined ? expiresAt : (expiresAt ?? 0),
      siblings,
    };
    if (typeof requester === 'function') {
      requester(answer);
      return;
    }
    if (isFinal(answer)) this.responses.add(answer);
    this.view.respond(requester, answer);
  }

  private quorumFor(operation: Pick<Operation, 'operation' | 'key' | 'options'>): Quorum {
    const { key, options } = operation;
    const ring = this.view.ring();
    const { replicas } = this.options;
    const targets = targetsOf(ring, key, this.options, (node) => this.view.isUp(node));
    const given = options?.quorum ?? 0;
    const { readQuorum, writeQuorum, startsSmall = false } = this.options;
    const wanted = given || (isRead(operation) ? readQuorum : writeQuorum);
    const required = startsSmall ? Math.min(wanted, ring.owners.length) : wanted;
    const rules = isRead(operation) ? this.readRules : this.rules;
    return quorumOf(ring, key, replicas, targets, required, rules);
  }

  private requestFor(of: Operation, targets: readonly QuorumTarget[]): ReplicaRequest {
    const { client, request, operation, key, value, options } = of;
    const stores = storesValue(of);
    const carried = stores ? value : '';
    const version = this.versionFor(of);
    const replicas = targets.every(isReplica)
      ? targets
      : targets.map((target) => target.home ?? target);
    const ttlTicks = stores ? (options?.ttlTicks ?? 0) : 0;
    const expiresAt =
      ttlTicks === 0 ? 0 : (options?.expiresAt ?? 0) || version.timestamp + ttlTicks;
    const ring = this.rules.epochCheck ? this.view.ring().requestTag : 0;
    const isBlind = options?.isBlind;
    const isPlain = expiresAt === 0 && ring === 0 && isBlind === undefined;
    return {
      kind: 'replicaRequest',
      client,
      request,
      operation,
      key,
      value: carried,
      version,
      replicas,
      options: isPlain ? undefined : { expiresAt, home: 0, ring, isBlind },
    };
  }

  private versionFor(operation: Operation): Version {
    const { options } = operation;
    if (options === undefined) return this.clock.stamp();
    this.clock.observe(seenTime(options));
    return isStamped(operation) ? options.version : this.clock.stamp();
  }

  private record(event: StoreEvent): void {
    this.host.record(event);
  }
}

/**
 * Returns the request to send to a node. For a fallback node, adds the address of the replica that
 * it substitutes for.
 */
function requestTo({ home }: QuorumTarget, request: ReplicaRequest): ReplicaRequest {
  if (home === undefined) return request;
  const { expiresAt = 0, ring = 0, isBlind, record } = request.options ?? {};
  return { ...request, options: { expiresAt, ring, home: home.address, isBlind, record } };
}

/**
 * With vector clocks, whether a reply belongs to an earlier attempt of the write. That attempt may
 * have replicated a different record.
 */
function isForEarlierAttempt(
  { request, contacted }: OperationInProgress,
  reply: ReplicaReply,
): boolean {
  const record = request.options?.record;
  if (record === undefined) return contacted.length === 0;
  return reply.ok && !covers(reply.found[0]!.version, record.version);
}

function responseLength({ value, siblings }: OperationResponse): number {
  if (siblings === undefined) return value.length;
  return siblings.values.reduce(
    (sum, each) => sum + each.value.length,
    recordBytes('', siblings.context),
  );
}

/**
 * Returns the record with the lowest version among the write acknowledgments. Every acknowledging
 * replica is guaranteed to have at least that version. The acknowledged versions can differ if the
 * write was retried.
 */
function oldestWritten(answers: readonly ReceivedReply[]): StoredRecord | undefined {
  let oldest: StoredRecord | undefined;
  for (const { reply } of answers) {
    const made = reply.ok ? reply.found[0] : undefined;
    if (made === undefined) continue;
    if (oldest === undefined || compareVersions(made.version, oldest.version) < 0) oldest = made;
  }
  return oldest;
}

/**
 * Returns the value that a put overwrote as a one-element list, or an empty list if the key had no
 * value. Returns undefined if fewer than a quorum of replicas reported their previous record.
 */
function replacedBy({ quorum, replies }: OperationInProgress): string[] | undefined {
  const made = oldestWritten(replies)?.version ?? NO_VERSION;
  const reporting: Address[] = [];
  let before: StoredRecord | undefined;
  for (const { from, reply } of replies) {
    const { replaced } = reply;
    if (replaced?.every(({ version }) => compareVersions(version, made) < 0) !== true) continue;
    reporting.push(from);
    // If one replica reports a tombstone and another an older value, the tombstone wins.
    before = newest(before, replaced[0]);
  }
  if (!quorum.isMetBy(reporting)) return undefined;
  // Evaluate expiry at the write's timestamp, so that all retries get the same result.
  return isAlive(before, made.timestamp) ? [before.value] : [];
}

/**
 * Derives the reason to report to the client from the replicas' replies. Returns an empty string if
 * the operation succeeded.
 */
function reasonOf({ operation, quorum, replies }: OperationInProgress, outcome: Outcome): Reason {
  if (outcome === 'ok') return '';
  const replyMessages = replies.map(({ reply }) => reply);
  // Report transient reasons first, because a retry may succeed.
  const transient = replyMessages.find(({ reason }) => isTransient(reason));
  if (transient !== undefined) return transient.reason;
  if (replyMessages.some(({ reason }) => reason === 'contended') && outcome === 'unknown')
    return 'contended';
  if (replyMessages.some(({ reason }) => reason === 'out of memory')) return 'out of memory';
  if (outcome === 'unknown') {
    // Report `exists` if most replicas rejected the create for that reason. The outcome is still
    // unknown, because a replica that lacked the key may have accepted the create.
    const refusals = replyMessages.filter(({ reason }) => reason === 'exists');
    return 2 * refusals.length > quorum.targets.length ? 'exists' : 'no quorum';
  }
  // A read fails only if the key is missing, deleted or expired.
  if (isRead(operation)) return 'no such key';
  const full = replyMessages.filter(({ reason }) => reason === 'full');
  const byState = replyMessages.find(({ reason }) => reason !== 'full');
  return byState === undefined || 2 * full.length >= replyMessages.length ? 'full' : byState.reason;
}

/**
 * Whether a write may have taken effect, or may do so later. This includes writes rejected with
 * `wrong epoch` or `clock ahead`, because a duplicate of the request can succeed once the replica's
 * ring or clock has caught up. A prepared write is already stored on one replica.
 */
function mayBeApplied({ request, acknowledged, replies }: OperationInProgress): boolean {
  if (request.options?.record !== undefined) return true;
  const mayBeAcceptedLater = (reason: Reason) =>
    reason === 'wrong epoch' || reason === 'clock ahead';
  return acknowledged.length > 0 || replies.some(({ reply }) => mayBeAcceptedLater(reply.reason));
}

function haveAllReplied({ replies, contacted }: OperationInProgress): boolean {
  return replies.length === contacted.length;
}

/**
 * Replaces the record in a replica's reply with the one sent as read repair, so that the replica is
 * not repaired twice.
 */
function markRepaired({ replies }: OperationInProgress, node: Address, record: StoredRecord): void {
  const index = replies.findIndex(({ from }) => from === node);
  replies[index] = { from: node, reply: { ...replies[index]!.reply, found: [record] } };
}

function storesValue({ operation }: Operation): boolean {
  return operation === 'create' || operation === 'update' || operation === 'put';
}

function isStamped({ options }: Operation): boolean {
  return options !== undefined && compareVersions(options.version, NO_VERSION) > 0;
}

function isRead(operation: Pick<Operation, 'operation'>): boolean {
  return operation.operation === 'read';
}
