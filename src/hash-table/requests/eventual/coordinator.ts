/**
 * Coordinates an operation by Dynamo's rules: it succeeds once R or W replicas have responded. Any
 * node can be a coordinator. Clients retry, through another node if necessary.
 */

import type { Address } from '../../../host/base/address';
import type { VersionClock } from '../../clock/hybrid-clock';
import {
  compareVersions,
  isAlive,
  isExpired,
  newest,
  NO_EXPIRY,
  NO_VERSION,
  valuesLength,
} from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { recordBytes } from '../../data/record-size';
import type { Host } from '../../../host/host';
import { siblingFieldsOf } from '../../messages/store-events';
import {
  isFinal,
  type Operation,
  type OperationResponse,
  type Outcome,
  type PreparationReply,
  type Reason,
  seenTime,
  type SiblingSet,
} from '../../messages/store-messages';
import type { RetryMemory } from '../../replica/retry-memory';
import { ReplyCache } from '../../replica/reply-cache';
import type { CoordinatorOptions } from '../../store/store-options';
import {
  type CallPolicy,
  isRead,
  type QuorumCall,
  type QuorumCalls,
  type RequestContents,
} from '../quorum-call';
import { mergeFound, oldestWritten, outcomeWithoutQuorum, reasonOf } from '../quorum-replies';
import type { WriteBack } from '../write-back';
import { BlockingRepairs } from './blocking-repair';
import { type PreparationFailure, WritePreparer } from './write-preparer';
import { recordEvent } from '../../../host/base/events';

export interface CoordinatorContext {
  readonly host: Host;
  readonly options: CoordinatorOptions;
  readonly clock: VersionClock;
  readonly calls: QuorumCalls;
  readonly writeBack: WriteBack;
}

/** An operation and the recipient of its response; undefined if a script submitted it on this node. */
interface Job {
  readonly operation: Operation;
  readonly requester: Address | undefined;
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
  readonly repairs: BlockingRepairs;
  /** Final responses, cached to answer duplicate requests. */
  private readonly responses: ReplyCache<OperationResponse>;
  /** Builds the records of writes; undefined unless the store uses vector clocks. */
  private readonly preparer: WritePreparer | undefined;
  private readonly afterRead: CallPolicy['onClosed'];

  constructor(
    private readonly context: CoordinatorContext,
    memory: RetryMemory,
    private readonly respond: (to: Address, response: OperationResponse) => void,
  ) {
    const { host, options, writeBack } = context;
    this.repairs = new BlockingRepairs(writeBack);
    this.afterRead =
      writeBack.afterRead &&
      ((call) => {
        this.repairs.forget(call);
        writeBack.repair(call);
      });
    this.responses = new ReplyCache(responseLength, memory);
    if (options.clock === 'vector')
      this.preparer = new WritePreparer(host, writeBack.conflicts, memory);
  }

  /**
   * Starts an operation. A duplicate of an operation in progress is ignored, and a duplicate of one
   * with a final response gets the cached response.
   */
  onOperation(operation: Operation, requester?: Address): void {
    const { calls, clock } = this.context;
    if (calls.has(operation)) return;
    const known = this.responses.get(operation);
    if (requester !== undefined && known !== undefined) {
      this.respond(requester, known);
      return;
    }
    const { client, request, key, value, options } = operation;
    const name = operation.operation;
    const isWrite = name !== 'read';
    const job = { operation, requester };
    recordEvent(this.context.host, {
      kind: 'invoked',
      client,
      request,
      operation: name,
      key,
      value,
      options,
    });
    if (isWrite && !isStamped(operation) && !clock.wall.isTrusted()) {
      this.complete(job, { value, outcome: 'fail', reason: 'clock skew', version: NO_VERSION });
      return;
    }
    const quorum = calls.quorumFor(key, !isWrite, options?.quorum);
    if (quorum.targets.length < quorum.required) {
      // There are too few replicas for a quorum. A write fails, because it was never sent. A read
      // ends as `unknown`, because `fail` would mean that the key does not exist.
      const outcome = isWrite ? 'fail' : 'unknown';
      this.complete(job, { value, outcome, reason: 'no quorum', version: NO_VERSION });
      return;
    }
    const call = calls.open(operation, this.contentsOf(operation), quorum, {
      onReply: () => {
        this.decide(job, call);
      },
      // A write that timed out may still take effect, and a read that timed out has no result.
      onTimeout: () => {
        if (isWrite) this.preparer?.cancel(operation);
        this.end(job, call, 'unknown');
      },
      onClosed: isWrite ? this.context.writeBack.afterWrite : this.afterRead,
    });
    if (!isWrite || this.preparer === undefined) calls.send(call);
    else this.preparer.begin(call.request, options, quorum, this.onPrepared.bind(this, job, call));
  }

  onPreparationReply(from: Address, reply: PreparationReply): void {
    if (reply.reason === 'wrong epoch') this.context.calls.view.onRingMismatch(from);
    if (reply.record !== undefined) this.context.clock.observe(reply.record.version);
    this.preparer?.onReply(from, reply);
  }

  /** Replicates the record of a prepared write, or ends a write that could not be prepared. */
  private onPrepared(job: Job, call: QuorumCall, result: StoredRecord | PreparationFailure): void {
    const { calls } = this.context;
    const { client, request, key, value } = job.operation;
    if ('outcome' in result) {
      this.complete(job, { ...result, value, version: NO_VERSION });
      calls.settle(call, result.outcome);
      return;
    }
    recordEvent(this.context.host, { kind: 'prepared', client, request, key });
    const { ring = 0 } = call.request.options ?? {};
    const options = { expiresAt: NO_EXPIRY, home: 0, ring, isBlind: false, record: result };
    call.request = { ...call.request, value: '', options };
    calls.retain(call, valuesLength(result));
    calls.sendToRemaining(call);
  }

  /** Completes the operation if the replies so far determine its outcome. */
  private decide(job: Job, call: QuorumCall): void {
    const { calls, options, writeBack } = this.context;
    if (this.repairs.recordOf(call) !== undefined) this.repairs.check(call);
    else if (!call.quorum.isMetBy(call.acknowledged)) {
      if (calls.isExhausted(call)) this.end(job, call, outcomeWithoutQuorum(call));
    } else if (!isRead(call)) this.end(job, call, 'ok');
    else {
      const found = mergeFound(writeBack.conflicts, call.replies);
      if (found === undefined || options.readRepair !== 'blocking') this.endRead(job, call, found);
      else
        this.repairs.begin(call, found, (isRepaired) => {
          if (isRepaired) this.endRead(job, call, found);
          else this.end(job, call, 'unknown', 'contended');
        });
    }
  }

  private endRead(job: Job, call: QuorumCall, found: StoredRecord | undefined): void {
    const { wall } = this.context.clock;
    const hasExpired = found !== undefined && isExpired(found, wall.now());
    if (found?.expiresAt !== undefined && !wall.isKnown())
      this.end(job, call, 'unknown', 'clock skew');
    else this.end(job, call, found?.deleted === false && !hasExpired ? 'ok' : 'fail');
  }

  private end(
    job: Job,
    call: QuorumCall,
    outcome: Outcome,
    reason = reasonOf(call, outcome),
  ): void {
    const {
      calls,
      options,
      writeBack: { conflicts },
    } = this.context;
    const { operation } = job;
    const { replies } = call;
    const found = isRead(call)
      ? (this.repairs.recordOf(call) ?? mergeFound(conflicts, replies))
      : writtenBy(call);
    const isPut = outcome === 'ok' && operation.operation === 'put';
    // An expired value may still be stored, but must not be returned.
    const siblings = isRead(call) && outcome !== 'unknown' ? this.siblingsOf(found) : undefined;
    const shown = siblings === undefined ? found : siblings.values[0];
    const read = outcome === 'fail' ? '' : (shown?.value ?? '');
    const hasConflict = reason === 'stale' && options.clockGuard === true;
    this.complete(job, {
      value: isRead(call) ? read : operation.value,
      outcome,
      reason,
      version: found?.version ?? NO_VERSION,
      replaced: isPut ? replacedBy(call) : undefined,
      expiresAt: isRead(call) && outcome === 'ok' ? shown?.expiresAt : undefined,
      siblings,
      conflict: hasConflict ? mergeFound(conflicts, replies)?.version : undefined,
    });
    calls.settle(call, outcome);
  }

  private siblingsOf(record: StoredRecord | undefined): SiblingSet | undefined {
    const {
      clock: { wall },
      writeBack,
    } = this.context;
    // An unchecked clock may be ahead, so it must not hide values that have a TTL.
    return writeBack.conflicts.siblingsOf(record, wall.isKnown() ? wall.now() : -Infinity);
  }

  private complete({ operation: of, requester }: Job, end: Completion): void {
    const { client, request, operation, key } = of;
    const { value, outcome, reason, version, replaced, expiresAt, siblings } = end;
    recordEvent(this.context.host, {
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
      expiresAt: siblings === undefined ? expiresAt : (expiresAt ?? NO_EXPIRY),
      siblings,
    };
    if (isFinal(answer)) this.responses.add(answer);
    this.respond(requester, answer);
  }

  private contentsOf(of: Operation): RequestContents {
    const { clock } = this.context;
    const { operation, key, options } = of;
    if (options !== undefined) clock.observe(seenTime(options));
    const version = isStamped(of) ? options!.version : clock.stamp();
    const storesValue = operation !== 'read' && operation !== 'delete';
    const value = storesValue ? of.value : '';
    const ttlTicks = storesValue ? (options?.ttlTicks ?? 0) : 0;
    const expiresAt =
      ttlTicks === 0 ? NO_EXPIRY : (options?.expiresAt ?? 0) || version.timestamp + ttlTicks;
    return { operation, key, value, version, expiresAt, isBlind: options?.isBlind };
  }
}

function responseLength({ value, siblings }: OperationResponse): number {
  if (siblings === undefined) return value.length;
  return siblings.values.reduce(
    (sum, each) => sum + each.value.length,
    recordBytes('', siblings.context),
  );
}

/** With vector clocks, a reply can be that to another attempt, whose record has more dots. */
function writtenBy({ request, replies }: QuorumCall): StoredRecord | undefined {
  const oldest = oldestWritten(replies);
  return oldest && (request.options?.record ?? oldest);
}

/**
 * Returns the value that a put overwrote as a one-element list, or an empty list if the key had no
 * value. Returns undefined if fewer than a quorum of replicas reported their previous record.
 */
function replacedBy({ quorum, replies }: QuorumCall): string[] | undefined {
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

function isStamped({ options }: Operation): boolean {
  return options !== undefined && compareVersions(options.version, NO_VERSION) > 0;
}
