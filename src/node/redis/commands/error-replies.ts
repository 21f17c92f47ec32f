/**
 * Error replies for store operations. They distinguish a definite failure from an unknown outcome.
 */

import type { Outcome } from '../../../hash-table/messages/store-messages';
import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';
import { error } from '../protocol/reply';

/** The part of a `Result` that errors report. The Redis layer has further reasons of its own. */
export interface Ending {
  readonly outcome: Outcome;
  readonly reason: string;
  /** Figures that explain the reason. */
  readonly detail?: string;
}

const OUT_OF_MEMORY = 'out of memory';
/**
 * The cause and the fix to append to an error, for failure reasons that need an operator's
 * attention.
 */
const ADVICE: Readonly<Record<string, string>> = {
  'cache with vector clocks': 'start the proxy without --cache',
  'upgrade pending':
    'atomic operations, scripts and transactions start once every node supports them; upgrade or remove the remaining nodes',
  'not atomic':
    'replication.atomic is off; it needs the default clock and ring settings, and r and w above half of n',
  [OUT_OF_MEMORY]:
    'a node is at its memory limit; deleted and expired keys count until tombstoneGrace has passed and all their replicas are up; delete keys, give the nodes more memory, or set storage.kind to lsm',
  'wrong cluster':
    'the nodes now belong to a different cluster; to use its data, create a new client or restart the proxy',
  overloaded: 'the command waited too long behind earlier commands; retry with backoff',
  canceled: 'the client closed its connection while the command was waiting',
  'clock skew':
    "a node's clock is out of sync or not yet verified, which is normal while the node starts or rebuilds; check /healthz or try another node",
  'too many siblings':
    'the key is at replication.maxSiblings, or its siblings would exceed 1 MiB; read it, merge the siblings, and write the result with the new context',
  'no vector clocks':
    'siblings and contexts need a cluster that was created with replication.clock: vector',
};
/** Maximum number of keys named in the error reply to a multi-key write. */
const NAMED_KEYS_MAX = 1_000;

export const SCAN_FAILED = 'too few nodes responded to cover the whole key space';
export const KEYS_UNKNOWN = error(`UNAVAILABLE ${SCAN_FAILED}`);

export const REPLY_TOO_LARGE = error(
  `ERR the script or transaction had no effect, because its reply exceeds ${VALUE_BYTES_MAX} bytes`,
);

export function withAdvice(reason: string): string {
  if (reason === '') return 'no node responded';
  const advice = ADVICE[reason];
  return advice === undefined ? reason : `${reason} (${advice})`;
}

function causeOf({ reason, detail }: Ending): string {
  return detail === undefined ? withAdvice(reason) : `${withAdvice(reason)}; ${detail}`;
}

/** Whether the same write would fail again, however healthy the cluster is. */
export function isPreconditionFailure(reason: string): boolean {
  return reason === 'too many siblings' || reason === 'no vector clocks' || lacksAtomic(reason);
}

/** Whether an operation failed because the cluster does not offer atomic operations. */
export function lacksAtomic(reason: string): boolean {
  return reason === 'upgrade pending' || reason === 'not atomic';
}

/**
 * Returns the error code for a failed operation, OOM, ERR or UNAVAILABLE. All of them guarantee that
 * nothing was changed.
 */
function failureCode(reason: string): string {
  // A reason that is itself an error reply comes from a script or transaction that was aborted.
  if (isPreconditionFailure(reason) || reason.startsWith('ERR ')) return 'ERR';
  return reason === OUT_OF_MEMORY ? 'OOM' : 'UNAVAILABLE';
}

/** Returns the error reply for a failed read, or undefined if the read succeeded. */
export function readError(answer: Ending): string | undefined {
  if (answer.outcome === 'ok') return undefined;
  const code = answer.reason === 'cache with vector clocks' ? 'ERR' : 'UNAVAILABLE';
  return error(`${code} the value could not be read: ${causeOf(answer)}`);
}

/**
 * Returns the error reply for a write that failed or has an unknown outcome, or undefined on
 * success.
 */
export function writeError(answer: Ending): string | undefined {
  switch (answer.outcome) {
    case 'ok':
      return undefined;
    case 'fail':
      return error(
        `${failureCode(answer.reason)} the write failed and had no effect: ${causeOf(answer)}`,
      );
    case 'unknown':
      return error(`UNKNOWN the write may or may not have taken effect: ${causeOf(answer)}`);
  }
}

/** Like `writeError`, for a script, transaction or WATCH. */
export function procedureError(answer: Ending, isReadOnly: boolean): string | undefined {
  const { outcome, reason } = answer;
  if (outcome === 'ok' || !isReadOnly) return writeError(answer);
  return error(`${failureCode(reason)} the key could not be read: ${withAdvice(reason)}`);
}

/**
 * Like `writeError`, for a multi-key write whose keys may have different outcomes.
 * @param answers one result per key, in the same order
 */
export function multiWriteError(
  keys: readonly string[],
  answers: readonly Ending[],
): string | undefined {
  if (keys.length === 1) return writeError(answers[0]!);
  const unknown = keys.filter((_, i) => answers[i]?.outcome === 'unknown');
  const failed = keys.filter((_, i) => answers[i]?.outcome === 'fail');
  const problem = answers.find(({ outcome }) => outcome !== 'ok');
  if (problem === undefined) return undefined;
  const parts = [
    ...(unknown.length === 0
      ? []
      : [`the write may or may not have taken effect for ${formatKeys(unknown)}`]),
    ...(failed.length === 0 ? [] : [`these keys were not changed: ${formatKeys(failed)}`]),
    ...(unknown.length + failed.length === keys.length
      ? []
      : ['the write succeeded for all other keys']),
  ];
  const certainCode = failed.length === keys.length ? failureCode(problem.reason) : 'PARTIAL';
  const code = unknown.length > 0 ? 'UNKNOWN' : certainCode;
  return error(`${code} ${parts.join('; ')}. Cause: ${causeOf(problem)}`);
}

/** The error reply for a FLUSHDB that stopped after it had deleted `deleted` keys. */
export function flushError({ outcome, reason }: Ending, deleted: number): string {
  const certainCode = deleted === 0 ? failureCode(reason) : 'PARTIAL';
  const code = outcome === 'unknown' ? 'UNKNOWN' : certainCode;
  const count = `${outcome === 'unknown' ? 'at least ' : ''}${deleted}`;
  return error(
    `${code} the flush stopped after deleting ${count} of the keys; repeat it to delete the rest. Cause: ${withAdvice(reason)}`,
  );
}

function formatKeys(keys: readonly string[]): string {
  const names = keys.slice(0, NAMED_KEYS_MAX).map((key) => JSON.stringify(key));
  if (keys.length > names.length) names.push(`and ${keys.length - names.length} more`);
  return names.join(' ');
}
