/** Reads and puts that need one round trip to a quorum, as long as no other write interferes. */

import { isExpired, NO_EXPIRY, NO_VERSION } from '../../data/record';
import type { Version } from '../../../host/stored-record';
import type { Outcome, Reason, ReplicaRequest } from '../../messages/store-messages';
import { isRead, type QuorumCall, type RequestContents } from '../quorum-call';
import {
  isOnQuorum,
  mergeFound,
  oldestWritten,
  outcomeWithoutQuorum,
  reasonOf,
} from '../quorum-replies';
import { APPLIED, deferral, type Done, type Result, failure, success } from '../command';
import type { AtomicContext } from './context';
import type { KeyCommand } from './messages';
import { isBallot } from './ballot';

type Contents = Omit<RequestContents, 'version'>;

/** A read that accepts no value at all is part of a probe. */
const PROBE_BYTES = '0';

/** A replica answers such a read only after the time that its disk would need for a round. */
export function isProbeRead({ operation, value }: ReplicaRequest): boolean {
  return operation === 'read' && value === PROBE_BYTES;
}

/** Whether a round of consensus can complete an attempt that failed for this reason. */
export function needsRound(reason: Reason): boolean {
  return (
    reason === 'contended' ||
    reason === 'clock ahead' ||
    reason === 'stale' ||
    reason === 'wrong epoch'
  );
}

/** `read` and `put` call `done` exactly once, and never synchronously. */
export class FastPath {
  constructor(
    private readonly context: Pick<AtomicContext, 'clock' | 'calls' | 'writeBack' | 'after'>,
    private readonly isRecent: (version: Version) => boolean,
  ) {}

  read(key: string, done: Done, storedBytesMax?: number): void {
    const value = String(storedBytesMax ?? '');
    const read = { operation: 'read', key, value, expiresAt: NO_EXPIRY } as const;
    this.call(read, undefined, (call) => this.resultOfRead(call), done);
  }

  /**
   * Takes about as long as a round would. Calls `done` once a quorum has replied, whatever it says, and
   * never if none does.
   */
  probe(key: string, done: () => void): void {
    const { calls, clock } = this.context;
    const quorum = calls.quorumFor(key, true);
    const version = clock.stamp();
    const read = {
      operation: 'read',
      key,
      value: PROBE_BYTES,
      expiresAt: NO_EXPIRY,
      version,
    } as const;
    const call = calls.open(calls.nextId(), read, quorum, {
      onReply: () => {
        if (!quorum.isMetBy(call.replies.map(({ from }) => from))) return;
        calls.settle(call, 'unknown');
        done();
      },
      onTimeout: () => undefined,
      onClosed: undefined,
    });
    calls.send(call);
  }

  /** Stores a put with its stamp as the version: an accept that needs no prepare. */
  put({ key, stamp, change }: KeyCommand, done: Done): void {
    const expiresAt = change.expiry === 'at' ? change.time : NO_EXPIRY;
    const put = { operation: 'put', key, value: change.operand, expiresAt } as const;
    this.call(put, stamp, () => success(APPLIED, stamp), done);
  }

  private resultOfRead(call: QuorumCall): Result {
    const {
      clock: { wall },
      writeBack: { conflicts },
    } = this.context;
    const found = mergeFound(conflicts, call.replies);
    if (found === undefined) return success(APPLIED, NO_VERSION);
    const { version, deleted, value, expiresAt } = found;
    // Read repair is not sufficient, because the stale replica may have promised to reject the record.
    if (!isOnQuorum(conflicts, call, found)) return failure('unknown', 'contended', version);
    // A round must store the expiry, or a node with a slower clock would return the value again.
    if (isExpired(found, wall.now())) return failure('unknown', 'contended', version);
    if (expiresAt !== undefined && !wall.isKnown())
      return failure('unknown', 'clock skew', version);
    return success({ ...APPLIED, existed: !deleted, previous: value }, version, expiresAt);
  }

  private call(
    { operation, key, value, expiresAt }: Contents,
    stamp: Version | undefined,
    onQuorum: (call: QuorumCall) => Result,
    done: Done,
  ): void {
    const { context } = this;
    const { calls, writeBack } = context;
    const id = calls.nextId();
    const quorum = calls.quorumFor(key, stamp === undefined);
    if (quorum.targets.length < quorum.required) {
      const outcome = stamp === undefined ? 'unknown' : 'fail';
      context.after(0, done.bind(undefined, failure(outcome, 'no quorum')));
      return;
    }
    const end = (response: Result) => {
      done(response);
      calls.settle(call, response.outcome);
    };
    const version = stamp ?? context.clock.stamp();
    const call = calls.open(id, { operation, key, value, version, expiresAt }, quorum, {
      onReply: () => {
        const { reason, storedBytes } = call.replies.at(-1)!.reply;
        if (quorum.isMetBy(call.acknowledged)) end(onQuorum(call));
        else if (storedBytes !== undefined) end(deferral(storedBytes));
        else if (needsRound(reason)) end(this.failureOf(call, 'unknown', reason));
        else if (calls.isExhausted(call)) end(this.failureOf(call, outcomeWithoutQuorum(call)));
      },
      onTimeout: () => {
        end(this.failureOf(call, 'unknown'));
      },
      onClosed: stamp === undefined ? writeBack.afterRead && this.repair : writeBack.afterWrite,
    });
    calls.send(call);
  }

  private readonly repair = (call: QuorumCall): void => {
    const { writeBack } = this.context;
    const { version = NO_VERSION } = mergeFound(writeBack.conflicts, call.replies) ?? {};
    // A copy would spread the record of a round without the receipts that a retry may still need.
    if (!isBallot(version) || !this.isRecent(version)) writeBack.repair(call);
  };

  private failureOf(call: QuorumCall, outcome: Outcome, reason = reasonOf(call, outcome)) {
    const found = isRead(call)
      ? mergeFound(this.context.writeBack.conflicts, call.replies)
      : oldestWritten(call.replies);
    return failure(outcome, reason, found?.version ?? NO_VERSION);
  }
}
