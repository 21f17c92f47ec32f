/** Finds the key of each operation of a history: in its `key` field, or at the start of its value. */

import { formatValue } from '../../analysis/linearizability/models/values';
import { valueKey } from '../../analysis/linearizability/value-key';
import { InputError } from '../../common/input-error';
import type { Call } from './calls';
import { isRead } from './client-entries';
import { isPair } from './file-models';

/** @throws InputError if only some operations have a key, because no verdict could be trusted */
export function withKeys(calls: readonly Call[]): readonly Call[] {
  if (calls.some(hasKeyField)) {
    requireAll(calls, hasKeyField, '"key" field');
    return calls;
  }
  if (!calls.every(hasKeyedValue) && fitsOneRegister(calls)) return calls;
  requireAll(calls, hasKeyedValue, 'key in its value, as in [key value]');
  return calls.map(splitKeyedValue);
}

function hasKeyField({ key }: Call): boolean {
  return key !== undefined && key !== null;
}

/** Jepsen's tests of independent keys write `[key value]`. Others write a cas as `[key old new]`. */
function hasKeyedValue({ invocation, argument }: Call): boolean {
  if (invocation.f !== 'cas') return isPair(argument);
  return isPair(argument) ? isPair(argument[1]) : Array.isArray(argument) && argument.length === 3;
}

/** A register may hold pairs. Taking them for keys changes nothing if they all start alike. */
function fitsOneRegister(calls: readonly Call[]): boolean {
  const keyed = calls.filter(hasKeyedValue);
  if (keyed.length === 0) return true;
  const pairs = calls.flatMap(({ argument, result }) => [argument, result]).filter(isPair);
  const keys = new Set(pairs.map(([key]) => valueKey(key)));
  return keys.size === 1 && !keyed.some(({ invocation }) => isRead(invocation.f));
}

/** Blames the rarer form. */
function requireAll(calls: readonly Call[], hasKey: (call: Call) => boolean, what: string): void {
  const { true: keyed = [], false: others = [] } = Object.groupBy(
    calls,
    (call) => `${hasKey(call)}`,
  );
  if (others.length === 0) return;
  const [odd, usual, has] =
    keyed.length < others.length ? [keyed, others, 'a'] : [others, keyed, 'no'];
  throw new InputError(
    odd[0]!.invocation.place,
    `this operation has ${has} ${what}, unlike the one at ${usual[0]!.invocation.place}; write them alike, or give every entry a "key" field`,
  );
}

function splitKeyedValue(call: Call): Call {
  const { invocation, completion, result } = call;
  const [key, ...rest] = call.argument as readonly unknown[];
  const argument = rest.length === 1 ? rest[0] : rest;
  if (completion?.type !== 'ok' || !isRead(invocation.f)) return { ...call, key, argument };
  if (isPair(result) && valueKey(result[0]) === valueKey(key))
    return { ...call, key, argument, result: result[1] };
  throw new InputError(
    invocation.place,
    `a read of key ${formatValue(key)} must return [key value], but returned ${formatValue(result)}`,
  );
}
