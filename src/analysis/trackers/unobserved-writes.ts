/**
 * Gives one value to all writes of a key that have an unknown outcome and that no operation can have
 * observed. The linearizability checker then counts these writes instead of trying every subset.
 * Keys without increments or failed comparisons do not need this, because they have footprints.
 */

import { parseInteger } from '../../hash-table/data/numbers';
import type { HistoryOperation } from '../linearizability/model';
import { type StoreInput, storeModel, type StoreOutput } from '../linearizability/models/store';

type Operation = HistoryOperation<StoreInput, StoreOutput>;

const UNOBSERVED = '(a value that was never observed)';

export function mergeUnobservedWrites<T extends Operation>(operations: T[]): T[] {
  const byKey = new Map<string | undefined, Operation[]>();
  for (const { key, input, output } of operations)
    if (storeModel.footprint!(input, output) === undefined) byKey.set(key, []);
  for (const operation of operations) byKey.get(operation.key)?.push(operation);
  const unobserved = new Map([...byKey].map(([key, all]) => [key, unobservedValuesOf(all)]));
  return operations.map((operation) => {
    const { key, input } = operation;
    const isMerged =
      input.type !== 'increment' && 'value' in input && unobserved.get(key)?.has(input.value);
    return isMerged ? { ...operation, input: { ...input, value: UNOBSERVED } } : operation;
  });
}

function unobservedValuesOf(operations: readonly Operation[]): Set<string> {
  const seen = new Set<string>();
  const written = new Set<string>();
  /** The largest distance by which increments can move a value. */
  let reach = 0n;
  for (const { input, output, completedAt } of operations) {
    if (typeof output === 'string') seen.add(output);
    if (input.type === 'compareAndSet') seen.add(input.expected);
    if (input.type === 'increment') reach += parseInteger(input.value.replace('-', '')) ?? 0n;
    else if (input.type !== 'expire' && 'value' in input)
      (completedAt === undefined ? written : seen).add(input.value);
  }
  const numbers = [...seen].flatMap((value) => parseInteger(value) ?? []);
  const isObserved = (value: string) => {
    const number = parseInteger(value);
    if (number === undefined) return seen.has(value);
    return numbers.some((other) => other >= number - reach && other <= number + reach);
  };
  return new Set([...written].filter((value) => !isObserved(value)));
}
