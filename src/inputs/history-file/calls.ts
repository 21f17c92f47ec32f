/** Pairs the invocations in a Jepsen history with their completions. */

import { InputError } from '../../common/input-error';
import { formatValue } from '../../analysis/linearizability/models/values';
import { isSameValue } from '../../analysis/linearizability/value-key';
import type { Entry } from './client-entries';
import type { OrderedEntries } from './time-order';

/** An operation of a history file. */
export interface Call {
  readonly invocation: Entry;
  /** Undefined if the operation never completed. */
  completion?: Entry;
  readonly key: unknown;
  /** The value in the invocation. */
  readonly argument: unknown;
  /** The value in the completion, if its type is `ok`. */
  result?: unknown;
}

/**
 * Returns the client operations of a history, in order of invocation.
 * @throws InputError if an entry cannot be paired
 */
export function pairEntries({ entries, wasSorted }: OrderedEntries): Call[] {
  const calls: Call[] = [];
  const open = new Map<unknown, Call>();
  const order = wasSorted ? 'in the order of the "time" fields, ' : '';
  for (const entry of entries) {
    const { place, process, type, f } = entry;
    const { key, value } = entry.fields;
    const call = open.get(process);
    if (type === 'invoke') {
      if (call !== undefined)
        throw new InputError(
          place,
          `${order}process ${process} already has an operation in progress (invoked at ${call.invocation.place}); add an entry of type "info" to complete it`,
        );
      calls.push({ invocation: entry, key, argument: value });
      open.set(process, calls.at(-1)!);
      continue;
    }
    if (call?.invocation.f !== f)
      throw new InputError(
        place,
        `${order}process ${process} completes ${formatValue(f)} without having invoked it`,
      );
    if (key !== undefined && key !== null && !isSameValue(key, call.key))
      throw new InputError(
        place,
        `the key is ${formatValue(key)}, but ${formatValue(call.key)} in the invocation at ${call.invocation.place}`,
      );
    open.delete(process);
    call.completion = entry;
    if (type === 'ok') call.result = value;
  }
  return calls;
}
