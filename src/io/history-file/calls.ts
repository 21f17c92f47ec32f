/** Pairs the invocations in a Jepsen history with their completions. */

import { InputError } from '../../common/input-error';
import { formatValue } from '../../analysis/linearizability/models/values';
import type { Located } from './edn';

/** An operation of a history file. Its times are positions in the list of entries. */
export interface Call {
  /** The location of the invocation, for error messages. */
  readonly place: string;
  readonly process: string | number;
  readonly f: string;
  readonly key: unknown;
  /** The value in the invocation. */
  readonly argument: unknown;
  readonly invokedAt: number;
  /** `info` also stands for an operation that never completed. */
  outcome: 'ok' | 'fail' | 'info';
  /** The value in the completion, if the outcome is `ok`. */
  result?: unknown;
  completedAt?: number;
}

/**
 * Returns the client operations of a history, in order of invocation.
 * @throws InputError if an entry is malformed or cannot be paired
 */
export function pairEntries(file: string, entries: readonly Located[]): Call[] {
  const calls: Call[] = [];
  const open = new Map<unknown, Call>();
  for (const [time, { value: entry, line }] of entries.entries()) {
    const place = line === undefined ? `${file}: entry ${time + 1}` : `${file}:${line}`;
    const { process, type, f, key, value } = (entry ?? {}) as Readonly<Record<string, unknown>>;
    if (nameOf(process) === 'nemesis') continue;
    if ((typeof process !== 'number' && typeof process !== 'string') || typeof f !== 'string')
      throw new InputError(
        place,
        `expected a map with the fields "process", "type", "f" and "value", but found ${formatValue(entry)}`,
      );
    const [kind, call] = [nameOf(type), open.get(process)];
    if (kind !== 'invoke' && kind !== 'ok' && kind !== 'fail' && kind !== 'info')
      throw new InputError(
        place,
        `the "type" field must be invoke, ok, fail or info, but found ${formatValue(type)}`,
      );
    if (
      value === undefined &&
      (kind === 'invoke' ? !isRead(nameOf(f)) : kind === 'ok' && isRead(nameOf(f)))
    )
      throw new InputError(
        place,
        'the "value" field is missing; set it to nil or null if the operation has no value',
      );
    if (hasInexactNumber([key, value]))
      throw new InputError(
        place,
        'an integer is too large to compare exactly; write it as a string',
      );
    if (kind === 'invoke') {
      if (call !== undefined)
        throw new InputError(
          place,
          `process ${process} already has an operation in progress (invoked at ${call.place}); add an entry of type "info" to complete it`,
        );
      calls.push({
        place,
        process,
        f: nameOf(f)!,
        key,
        argument: value,
        invokedAt: time,
        outcome: 'info',
      });
      open.set(process, calls.at(-1)!);
      continue;
    }
    if (call === undefined || call.f !== nameOf(f))
      throw new InputError(
        place,
        `process ${process} completes ${formatValue(f)} without having invoked it`,
      );
    open.delete(process);
    call.outcome = kind;
    if (kind === 'ok') [call.result, call.completedAt] = [value, time];
  }
  return calls;
}

export function isRead(f: string | undefined): boolean {
  return f === 'read' || f === 'get';
}

/** Normalizes a keyword, which JSON histories may write in uppercase or with its colon. */
function nameOf(keyword: unknown): string | undefined {
  return typeof keyword === 'string' ? keyword.replace(/^:/, '').toLowerCase() : undefined;
}

function hasInexactNumber(value: unknown): boolean {
  if (typeof value === 'object' && value !== null)
    return Object.values(value).some(hasInexactNumber);
  return Number.isInteger(value) && !Number.isSafeInteger(value);
}
