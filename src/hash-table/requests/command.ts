/**
 * What a client asks of one key, and what it is told. Redis, gRPC, the client library and simulated
 * clients all use these two types.
 */

import { type Change, changeOf, type ChangeResult, expiryMode } from '../data/change';
import { NO_EXPIRY, NO_VERSION, storableTime } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import type {
  OperationName,
  OperationOptions,
  Outcome,
  Reason,
  RequestId,
  SiblingSet,
} from '../messages/store-messages';

export interface Command {
  /**
   * The operation that `change` amounts to, or `change` if it has no name. The eventual engine
   * executes only `read`, `put`, `delete`, `create` and `update`.
   */
  readonly operation: OperationName | 'change';
  readonly key: string;
  readonly change: Change;
  /** With vector clocks, the context of the read that the write is based on. */
  readonly context?: StoredRecord | undefined;
  /**
   * A gRPC client's request ID, of up to 64 bytes. Commands with the same ID, key and change are
   * attempts of one request.
   */
  readonly id?: string | undefined;
  /**
   * The write's stamp, if the client keeps it for its retries. A stamp from outside the cluster has
   * storage ID 0.
   */
  readonly stamp?: Version | undefined;
  /** Whether the client has sent the write with this stamp before. */
  readonly isRetry?: boolean | undefined;
  /** The client's number for the request, under which it appears in the history. */
  readonly request?: RequestId | undefined;
  /** How long the command was queued after its arrival, which counts toward its time limit. */
  readonly waitedTicks?: number | undefined;
  /** The largest stored value that the command was admitted for. A larger one defers the command. */
  readonly storedBytesMax?: number | undefined;
  /** Passed to the eventual engine's coordinator unchanged, such as a quorum size. */
  readonly options?: OperationOptions | undefined;
}

/** The fields of `ChangeResult` are meaningful only if the outcome is `ok`. */
export interface Result extends ChangeResult {
  /** `ok` means that the command was executed, even if the key is missing or a condition was not met. */
  readonly outcome: Outcome;
  readonly reason: Reason;
  /** The version that was read or written. After `stale`, the version that a new stamp must exceed. */
  readonly version: Version;
  /** The expiry time of the value that was read, on the wall clock, or `NO_EXPIRY`. */
  readonly expiresAt: number;
  /** For a read under vector clocks, all of the key's values; `previous` is the newest. */
  readonly siblings: SiblingSet | undefined;
  /** The size of the key's value, if it deferred the command or a node reported it to the library. */
  readonly storedBytes?: number | undefined;
}

export type Done = (result: Result) => void;
/** Withdraws a command, unless it may already take effect. Its result follows in either case. */
export type Cancel = () => void;

/** A read is a change that keeps the key as it is and returns its value. */
export const READ = changeOf({ returns: 'previous' });
export const DELETE = changeOf({ action: 'delete', condition: 'present' });
/** The result of a put, which reveals nothing about the key, and of a read that finds nothing. */
export const APPLIED: ChangeResult = {
  status: 'applied',
  existed: false,
  previous: '',
  number: '',
};
export const NOT_FOUND: ChangeResult = { ...APPLIED, status: 'unmet' };

export function readCommand(key: string): Command {
  return { operation: 'read', key, change: READ };
}

/** @param time a TTL (`after`) or a wall-clock time (`at`) */
export function putCommand(
  key: string,
  value: string,
  time = NO_EXPIRY,
  expiry: 'after' | 'at' = 'at',
  context?: StoredRecord,
): Command {
  const change = changeOf({
    action: 'set',
    operand: value,
    expiry: expiryMode(expiry, time),
    time,
  });
  return { operation: 'put', key, change, context };
}

export function deleteCommand(key: string, context?: StoredRecord): Command {
  return { operation: 'delete', key, change: DELETE, context };
}

export function changeCommand(key: string, change: Change, id?: string): Command {
  return { operation: 'change', key, change, id };
}

/** Whether a write has a timestamp from outside the cluster, which it must keep. */
export function isExternal({ stamp }: Command): boolean {
  return stamp?.storageId === NO_VERSION.storageId;
}

/** When the value that a change sets expires, on the wall clock, or `NO_EXPIRY`. */
export function expiryTimeOf({ expiry, time }: Change, now: number): number {
  if (expiry === 'after') return storableTime(now + time);
  return expiry === 'at' ? time : NO_EXPIRY;
}

export function success(
  { status, existed, previous, number }: ChangeResult,
  version: Version,
  expiresAt = NO_EXPIRY,
  siblings?: SiblingSet,
): Result {
  return {
    outcome: 'ok',
    reason: '',
    version,
    expiresAt,
    siblings,
    status,
    existed,
    previous,
    number,
  };
}

export function failure(outcome: Outcome, reason: Reason, version = NO_VERSION): Result {
  return { ...success(NOT_FOUND, version), outcome, reason };
}

/** The result of a command that found a value above its `storedBytesMax`. */
export function deferral(storedBytes: number): Result {
  return { ...failure('fail', 'overloaded'), storedBytes };
}

/** Whether a command had no effect, and must be admitted again at the cost of its key's value. */
export function isDeferred({ outcome, storedBytes }: Result): boolean {
  return outcome === 'fail' && storedBytes !== undefined;
}

/**
 * The rule for uncertain outcomes: a failure is definite only if no attempt of the write can have
 * taken effect, or can still do so.
 */
export function withUncertainty<R extends { readonly outcome: Outcome }>(
  result: R,
  mayBeApplied: boolean,
): R {
  return mayBeApplied && result.outcome === 'fail' ? { ...result, outcome: 'unknown' } : result;
}
