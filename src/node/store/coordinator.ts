/**
 * The coordinator of clients' operations; any node can be one. It sends an operation to all
 * replicas of the key as it sees the ring, and ends it when a quorum has answered or time is up.
 * It never sends again, where Dynamo's may (2007, section 5): clients do, through another node if need be.
 */

import type { Address } from '../address';
import type { Host, TimerId, TimerKind } from '../host';
import { invariant } from '../invariant';
import type { RingVersion } from '../ring/ring-version';
import { ByRequest } from './by-request';
import { FullReplicas } from './full-replicas';
import { allowance, type MemoryOptions, recordBytes } from './memory-budget';
import {
  isReplica,
  type Quorum,
  quorumOf,
  type QuorumOptions,
  type QuorumRules,
  type Target,
  targetsOf,
} from './quorum';
import { type Answered, newestFound, staleAmong } from './read-repair';
import { compareVersions, isAlive, newest, NO_VERSION } from './record';
import type { StoredRecord, Version } from './record';
import { recordOf } from './replica';
import type { Outcome, StoreEvent } from './store-events';
import { RememberedReplies } from './remembered-replies';
import { isFinal, isPassing, seenTime } from './store-messages';
import type {
  Answer,
  KeyVersion,
  Operation,
  Reason,
  ReplicaReply,
  ReplicaRequest,
  StabilizationMessage,
} from './store-messages';
import type { ClockOptions, VersionClock } from './version-clock';

export interface CoordinatorOptions extends QuorumOptions, ClockOptions, MemoryOptions {
  /**
   * What is done about replicas that answer a read with something older than the newest: nothing
   * (unless given), they are sent it after the read has ended (`async`), or before, so that a later
   * read does not find less, where any two reads meet, 2R > N (`blocking`; Cassandra's monotonic quorum reads).
   */
  readonly readRepair?: 'none' | 'async' | 'blocking';
  /**
   * Whom a read is put to at first: all replicas (unless given), or a quorum of them, which is less work for all.
   * The others are asked where that does not do, as Cassandra does by its speculative retry.
   */
  readonly readFrom?: 'all' | 'quorum';
}

/** What a coordinator sees of its node. */
export interface CoordinatorView {
  /** The version of the ring that this node goes by now. */
  ring(): RingVersion;
  /** Whether this node believes that another is there. */
  isUp(node: Address): boolean;
  /** Keeps a write for a replica that did not take it; undefined where nobody does. */
  readonly hint: ((home: Address, key: string, record: StoredRecord) => void) | undefined;
  /** Is told of a replica that goes by another ring than the request was made by. */
  refusedBy(node: Address): void;
  /** Tells a client what became of its operation. */
  answer(to: Address, answer: Answer): void;
}

/** How the ring bears upon requests. */
export interface CoordinatorRules extends QuorumRules {
  /** Whether requests say which ring they were made by, so that replicas can refuse others'. */
  readonly epochCheck: boolean;
}

const DEADLINE: TimerKind = { name: 'deadline', layer: 'store' };
/** A read's first replicas have not answered yet. */
const ASK_OTHERS: TimerKind = { name: 'askOthers', layer: 'store' };
const ASK_OTHERS_TICKS = 20;
/** The request, its quorum, its replies and its timer. */
const OPERATION_OVERHEAD_BYTES = 1_500;

interface OperationInProgress {
  readonly operation: Operation;
  /** Who has the answer; undefined for an operation of this node's own application. */
  readonly asker: Address | undefined;
  readonly request: ReplicaRequest;
  readonly quorum: Quorum;
  /** Those that were asked: all targets, or those that a read is put to first. */
  asked: readonly Target[];
  /** Until the others are; undefined where there are none. */
  readonly askingOthers: TimerId | undefined;
  /** The first reply of each node that has answered: so few that a list is the quickest. */
  readonly answers: Answered[];
  /** Those that have acknowledged a write, or answered a read. */
  readonly done: Address[];
  /** Blocking read repair: what the read found, and those that do not have it yet. */
  repair: { readonly record: StoredRecord; readonly lacking: Set<Address> } | undefined;
  /** Once the client has its answer; what is left is to look after the silent and the stale. */
  outcome: Outcome | undefined;
  /** Names it to its deadline's timer. */
  readonly number: number;
  readonly deadline: TimerId;
  /** When that is, on the monotonic clock. */
  readonly endsAt: number;
  /** Estimated memory use, including the values in its replies. */
  bytes: number;
}

/** How an operation ends. */
interface End {
  readonly value: string;
  readonly outcome: Outcome;
  readonly reason: Reason;
  readonly version: Version;
  readonly replaced?: readonly string[] | undefined;
  readonly expiresAt?: number | undefined;
  /** The version that made a write stale. */
  readonly conflict?: Version | undefined;
}

export class Coordinator {
  private readonly inProgress = new ByRequest<OperationInProgress>();
  /** The same, in the order in which they began. */
  private readonly byNumber = new Map<number, OperationInProgress>();
  /** Reads that wait for a repair. */
  private readonly repairs = new Set<OperationInProgress>();
  /** The last words on clients' operations. */
  private readonly answers: RememberedReplies<Answer>;
  private readonly fullReplicas: FullReplicas;
  /** Estimated memory use of the operations in progress. */
  private bytes = 0;
  private started = 0;
  private readonly readRules: QuorumRules;

  constructor(
    private readonly host: Host,
    private readonly options: CoordinatorOptions,
    private readonly rules: CoordinatorRules,
    private readonly clock: VersionClock,
    private readonly view: CoordinatorView,
  ) {
    // Whoever stands in for a replica has what was written meanwhile: it always counts for reads.
    this.readRules = { ...rules, countHints: true };
    this.answers = new RememberedReplies(
      ({ value }) => value.length,
      allowance(options, 'replyCache'),
    );
    this.fullReplicas = new FullReplicas(host, options.operationTimeoutTicks);
  }

  /**
   * Takes an operation on. One that is in progress already, a client's retry, changes nothing; one that had
   * its last word, whose answer was lost or which the network doubled, gets the same again.
   * @param asker who has the answer; nobody, where this node's own application asks
   */
  onOperation(operation: Operation, asker?: Address): void {
    if (this.inProgress.has(operation)) return;
    const known = this.answers.get(operation);
    if (asker !== undefined && known !== undefined) {
      this.view.answer(asker, known);
      return;
    }
    const { client, request, key, value, options } = operation;
    const name = operation.operation;
    this.record({ kind: 'invoked', client, request, operation: name, key, value, options });
    if (!isRead(operation) && !isStamped(operation) && !this.clock.wall.isTrusted()) {
      const end: End = { value, outcome: 'fail', reason: 'clock skew', version: NO_VERSION };
      this.complete(operation, asker, end);
      return;
    }
    const quorum = this.quorumFor(operation);
    if (quorum.targets.length < quorum.required) {
      // Nothing was written; but a read does not know that there is nothing to find.
      const outcome = isRead(operation) ? 'unknown' : 'fail';
      const end: End = { value, outcome, reason: 'no quorum', version: NO_VERSION };
      this.complete(operation, asker, end);
      return;
    }
    const number = ++this.started;
    const { operationTimeoutTicks } = this.options;
    const deadline = this.host.setTimer(operationTimeoutTicks, DEADLINE, number);
    const first = this.firstAsked(operation, quorum);
    const askingOthers =
      first === quorum.targets || !isRead(operation)
        ? undefined
        : this.host.setTimer(ASK_OTHERS_TICKS, ASK_OTHERS, number);
    const progress: OperationInProgress = {
      operation,
      asker,
      request: this.requestFor(operation, quorum.targets),
      quorum,
      asked: first,
      askingOthers,
      answers: [],
      done: [],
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
    this.ask(progress, first);
  }

  onReply(from: Address, reply: ReplicaReply): void {
    const progress = this.inProgress.get(reply);
    if (progress === undefined || progress.answers.some((known) => known.from === from)) return;
    const { operation, quorum, done } = progress;
    if (!quorum.targets.some(({ address }) => address === from)) return;
    // To a node that was held up answers may come before its timer: whoever gave one may have lost its disk since.
    if (this.host.monotonicNow() > progress.endsAt) return;
    progress.answers.push({ from, reply });
    invariant(progress.answers.length <= quorum.targets.length, 'each target counts at most once');
    this.retain(progress, reply.found[0]?.value.length ?? 0);
    for (const { version } of reply.found) this.clock.observe(version);
    const counts = isRead(operation) ? reply.reason !== 'wrong epoch' : reply.ok;
    if (counts) done.push(from);
    if (reply.reason === 'wrong epoch') this.view.refusedBy(from);
    if (reply.reason === 'out of memory') this.fullReplicas.add(from);
    else if (!isRead(operation)) this.askOthers(progress);
    const { outcome, repair } = progress;
    if (outcome === undefined && repair === undefined) this.decide(progress);
    else if (outcome === undefined) this.endIfHeld(progress);
    if (progress.outcome !== undefined && isAllIn(progress)) this.settle(progress);
  }

  /** A replica told what it has: what a blocking read repair waits for. */
  onHeld(from: Address, entries: readonly KeyVersion[]): void {
    for (const progress of this.repairs) {
      const { record, lacking } = progress.repair!;
      const held = entries.find(({ key }) => key === progress.operation.key);
      if (held === undefined || compareVersions(held.version, record.version) < 0) continue;
      if (!lacking.delete(from)) continue;
      noteHeld(progress, from, record);
      this.endIfHeld(progress);
    }
  }

  /** Returns false for a timer that is not the coordinator's. */
  onTimer(kind: TimerKind, number: number): boolean {
    if (kind !== DEADLINE && kind !== ASK_OTHERS) return false;
    const progress = this.byNumber.get(number);
    if (progress === undefined) return true;
    if (kind === ASK_OTHERS) {
      if (progress.outcome === undefined) this.askOthers(progress);
      return true;
    }
    // A write may have happened, or may yet; what a read would have found is not known either.
    if (progress.outcome === undefined) this.end(progress, 'unknown');
    this.settle(progress);
    return true;
  }

  /** How many operations are. */
  get underWay(): number {
    return this.byNumber.size;
  }

  inspect(): unknown {
    return [...this.byNumber.values()].map(({ operation, answers }) => ({
      operation,
      answers: Object.fromEntries(answers.map(({ from, reply }) => [from, reply.ok])),
    }));
  }

  /** All targets or, of a read that may do with a quorum, this node if it is one, and others that are there. */
  private firstAsked(operation: Operation, quorum: Quorum): readonly Target[] {
    if (storesValue(operation)) return this.fullReplicas.firstAsked(quorum);
    const { targets, required } = quorum;
    const { readFrom = 'all' } = this.options;
    // While a range moves, a quorum is more than so many of them.
    const isMoving = this.view.ring().next !== undefined;
    if (!isRead(operation) || readFrom === 'all' || isMoving) return targets;
    if (targets.length <= required) return targets;
    const rank = ({ address }: Target) =>
      address === this.host.self ? 0 : this.view.isUp(address) ? 1 : 2;
    return [...targets].sort((a, b) => rank(a) - rank(b)).slice(0, required);
  }

  private retain(progress: OperationInProgress, bytes: number): void {
    progress.bytes += bytes;
    this.bytes += bytes;
  }

  private ask({ request }: OperationInProgress, targets: readonly Target[]): void {
    for (const target of targets) this.host.send(target.address, requestTo(target, request));
  }

  /** Asks those that were left out at first; returns false where there are none. */
  private askOthers(progress: OperationInProgress): boolean {
    const { asked, quorum } = progress;
    if (asked.length === quorum.targets.length) return false;
    progress.asked = quorum.targets;
    this.ask(
      progress,
      quorum.targets.filter((target) => !asked.includes(target)),
    );
    return true;
  }

  /** Ends an operation whose outcome the answers so far decide. */
  private decide(progress: OperationInProgress): void {
    const { operation, quorum, answers, done } = progress;
    if (!quorum.isMetBy(done)) {
      if (!isAllIn(progress) || (isRead(operation) && this.askOthers(progress))) return;
      this.end(progress, isRead(operation) || mayBeDone(progress) ? 'unknown' : 'fail');
    } else if (!isRead(operation)) this.end(progress, 'ok');
    else if (this.options.readRepair === 'blocking') this.repairFirst(progress);
    else this.endRead(progress, newestFound(answers));
  }

  private endRead(progress: OperationInProgress, found: StoredRecord | undefined): void {
    const { wall } = this.clock;
    if (found?.expiresAt !== undefined && !wall.isKnown())
      this.end(progress, 'unknown', 'clock skew');
    else this.end(progress, isAlive(found, wall.now()) ? 'ok' : 'fail');
  }

  /**
   * Ends a read whose repair is under way once a quorum has what it found: no later one finds less then. Those that
   * still lack it may be unable to take it, for a full disk, say.
   */
  private endIfHeld(progress: OperationInProgress): void {
    const { answers, done, quorum, repair } = progress;
    const { record, lacking } = repair!;
    const stale = staleAmong(answers, record);
    if (lacking.size > 0 && !quorum.isMetBy(done.filter((node) => !stale.includes(node)))) return;
    for (const node of lacking) noteHeld(progress, node, record);
    lacking.clear();
    this.endRead(progress, record);
  }

  /** Sends those that answered with less what the read found, and ends it when they have it. */
  private repairFirst(progress: OperationInProgress): void {
    const record = newestFound(progress.answers);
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

  /** Replicas of the key, not those that stand in for one, that answered with less than was found. */
  private staleReplicas(
    { answers, quorum }: OperationInProgress,
    record: StoredRecord | undefined,
  ): Address[] {
    if (record === undefined) return [];
    const replicas = quorum.targets.filter(isReplica);
    const stale = staleAmong(answers, record);
    return stale.filter((node) => replicas.some(({ address }) => address === node));
  }

  /** Tells the client; goes on listening where there may be something to mend. */
  private end(
    progress: OperationInProgress,
    outcome: Outcome,
    reason = reasonOf(progress, outcome),
  ): void {
    const { operation, asker, answers, repair } = progress;
    invariant(progress.outcome === undefined, 'an operation completes only once');
    invariant(
      outcome !== 'ok' || progress.done.length >= progress.quorum.required,
      'a successful operation has a quorum',
    );
    progress.outcome = outcome;
    const found = isRead(operation)
      ? (repair?.record ?? newestFound(answers))
      : oldestWritten(answers);
    const isPut = outcome === 'ok' && operation.operation === 'put';
    // What has expired is no value, though it is still stored.
    const read = outcome === 'fail' ? '' : (found?.value ?? '');
    const hasConflict = reason === 'stale' && this.options.clockGuard === true;
    this.complete(operation, asker, {
      value: isRead(operation) ? read : operation.value,
      outcome,
      reason,
      version: found?.version ?? NO_VERSION,
      replaced: isPut ? replacedBy(progress) : undefined,
      expiresAt: isRead(operation) && outcome === 'ok' ? found?.expiresAt : undefined,
      conflict: hasConflict ? newestFound(answers)?.version : undefined,
    });
    // Waiting for a dead replica retains every value until its deadline.
    const isOverBudget = this.bytes > allowance(this.options, 'operations');
    if (isAllIn(progress) || !this.isMended(progress) || isOverBudget) this.settle(progress);
  }

  /** Whether replicas that are silent, or stale, are looked after once an operation has ended. */
  private isMended({ operation }: OperationInProgress): boolean {
    const { readRepair = 'none' } = this.options;
    return isRead(operation) ? readRepair !== 'none' : this.view.hint !== undefined;
  }

  /** Mends what can be mended, and forgets the operation. */
  private settle(progress: OperationInProgress): void {
    const { operation, number, deadline, askingOthers, answers } = progress;
    if (!this.inProgress.delete(operation)) return;
    this.host.cancel(deadline);
    if (askingOthers !== undefined) this.host.cancel(askingOthers);
    this.byNumber.delete(number);
    this.bytes -= progress.bytes;
    invariant(this.byNumber.size > 0 || this.bytes === 0, 'an idle coordinator retains no bytes');
    if (progress.repair !== undefined) this.repairs.delete(progress);
    if (!this.isMended(progress)) return;
    const record = newestFound(answers);
    if (!isRead(operation)) this.hintOthers(progress);
    else if (record !== undefined) {
      this.sendNewest(operation.key, record, this.staleReplicas(progress, record));
    }
  }

  /**
   * Keeps a write for those that did not take it. One that nobody carried out is not to take effect
   * behind the backs of those who would refuse it, nor one without a quorum where it was refused.
   */
  private hintOthers({ request, quorum, answers, done, outcome }: OperationInProgress): void {
    if (done.length === 0) return;
    const record = recordOf(request);
    for (const target of quorum.targets) {
      const { address } = target.home ?? target;
      const reply = answers.find(({ from }) => from === target.address)?.reply;
      const isRefused =
        reply !== undefined && (outcome !== 'ok' || reply.reason === 'out of memory');
      if (done.includes(target.address) || isRefused || address === this.host.self) continue;
      this.view.hint?.(address, request.key, record);
    }
  }

  private complete(of: Operation, asker: Address | undefined, end: End): void {
    const { client, request, operation, key } = of;
    const { value, outcome, reason, version, replaced, expiresAt } = end;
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
    });
    if (asker === undefined) return;
    const answer: Answer = {
      kind: 'answer',
      client,
      request,
      outcome,
      reason,
      value,
      version: end.conflict ?? version,
      expiresAt,
    };
    if (isFinal(answer)) this.answers.add(answer);
    this.view.answer(asker, answer);
  }

  private quorumFor(operation: Operation): Quorum {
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

  private requestFor(of: Operation, targets: readonly Target[]): ReplicaRequest {
    const { client, request, operation, key, value, options } = of;
    const stores = storesValue(of);
    const carried = stores ? value : '';
    const version = this.versionFor(of);
    const replicas = targets.every(isReplica)
      ? targets
      : targets.map((target) => target.home ?? target);
    const ttlTicks = stores ? (options?.ttlTicks ?? 0) : 0;
    const expiresAt = ttlTicks === 0 ? 0 : (options?.expiresAt ?? version.timestamp + ttlTicks);
    const ring = this.rules.epochCheck ? this.view.ring().agreed : 0;
    const isPlain = expiresAt === 0 && ring === 0;
    return {
      kind: 'replicaRequest',
      client,
      request,
      operation,
      key,
      value: carried,
      version,
      replicas,
      options: isPlain ? undefined : { expiresAt, home: 0, ring },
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

/** What a node is sent: one that stands in for another is told for whom. */
function requestTo({ home }: Target, request: ReplicaRequest): ReplicaRequest {
  if (home === undefined) return request;
  const { expiresAt, ring } = request.options ?? { expiresAt: 0, ring: 0 };
  return { ...request, options: { expiresAt, ring, home: home.address } };
}

/** Of what the attempts at a write made here and there the oldest: all who acknowledged have it. */
function oldestWritten(answers: readonly Answered[]): StoredRecord | undefined {
  let oldest: StoredRecord | undefined;
  for (const { reply } of answers) {
    const made = reply.ok ? reply.found[0] : undefined;
    if (made === undefined) continue;
    if (oldest === undefined || compareVersions(made.version, oldest.version) < 0) oldest = made;
  }
  return oldest;
}

/**
 * The value that a put took the place of, where there was one. Undefined where too few of those who carried it
 * out can tell: an attempt before had been there, as a copy or before a restart, or something newer was.
 */
function replacedBy({ quorum, answers }: OperationInProgress): string[] | undefined {
  const made = oldestWritten(answers)?.version ?? NO_VERSION;
  const telling: Address[] = [];
  let before: StoredRecord | undefined;
  for (const { from, reply } of answers) {
    const { replaced } = reply;
    if (replaced?.every(({ version }) => compareVersions(version, made) < 0) !== true) continue;
    telling.push(from);
    // Of one replica's tombstone and another's value from before it the tombstone is what was there.
    before = newest(before, replaced[0]);
  }
  if (!quorum.isMetBy(telling)) return undefined;
  // As of the time of the write, so that all attempts at it are told the same.
  return isAlive(before, made.timestamp) ? [before.value] : [];
}

/** Why it did not end ok: what most replicas say, of a write that certainly had no effect. */
function reasonOf({ operation, quorum, answers }: OperationInProgress, outcome: Outcome): Reason {
  if (outcome === 'ok') return '';
  const replies = answers.map(({ reply }) => reply);
  // What may be otherwise when the client asks again.
  const passing = replies.find(({ reason }) => isPassing(reason));
  if (passing !== undefined) return passing.reason;
  if (replies.some(({ reason }) => reason === 'out of memory')) return 'out of memory';
  if (outcome === 'unknown') {
    // A create that came second may be with a replica that has not heard of the first, and win by its version.
    const refusals = replies.filter(({ reason }) => reason === 'exists');
    return 2 * refusals.length > quorum.targets.length ? 'exists' : 'no quorum';
  }
  // Some may have had a value that is older than its delete, or has expired.
  if (isRead(operation)) return 'no such key';
  const full = replies.filter(({ reason }) => reason === 'full');
  const byState = replies.find(({ reason }) => reason !== 'full');
  return byState === undefined || 2 * full.length >= replies.length ? 'full' : byState.reason;
}

/**
 * Whether a write was carried out somewhere, or may be yet: a request that was refused for its ring, or its time, may
 * come a second time, to a replica that goes by that ring, or has that time, by then.
 */
function mayBeDone({ done, answers }: OperationInProgress): boolean {
  const mayComeAgain = (reason: Reason) => reason === 'wrong epoch' || reason === 'clock ahead';
  return done.length > 0 || answers.some(({ reply }) => mayComeAgain(reply.reason));
}

/** Whether everyone who was asked has answered. */
function isAllIn({ answers, asked }: OperationInProgress): boolean {
  return answers.length === asked.length;
}

/** A replica has been sent a record: it is not to be repaired a second time. */
function noteHeld({ answers }: OperationInProgress, node: Address, record: StoredRecord): void {
  const index = answers.findIndex(({ from }) => from === node);
  answers[index] = { from: node, reply: { ...answers[index]!.reply, found: [record] } };
}

function storesValue({ operation }: Operation): boolean {
  return operation === 'create' || operation === 'update' || operation === 'put';
}

function isStamped({ options }: Operation): boolean {
  return options !== undefined && compareVersions(options.version, NO_VERSION) > 0;
}

function isRead(operation: Operation): boolean {
  return operation.operation === 'read';
}
