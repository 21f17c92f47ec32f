/** Interprets what the condition of a wait returns. A truthy value often does not mean yes. */

import { inspect, types } from 'node:util';
import type { OperationHandle } from './operations';

const CONDITION_LENGTH_MAX = 200;

/** Returns the source of a test's condition, on one line. */
export function describeCondition(condition: () => unknown): string {
  const source = String(condition).replace(/\s+/g, ' ');
  return source.length > CONDITION_LENGTH_MAX
    ? `${source.slice(0, CONDITION_LENGTH_MAX)}...`
    : source;
}

/** A list is either a selection, which must not be empty, or one answer for each of several things. */
export function holds(value: unknown): boolean {
  if (!Array.isArray(value)) return Boolean(value) && !isEmpty(value);
  return (
    value.length > 0 &&
    value.every((item) => (Array.isArray(item) ? holds(item) : (item ?? false) !== false))
  );
}

function isEmpty(value: unknown): boolean {
  if (types.isSet(value) || types.isMap(value)) return value.size === 0;
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  return (isPlain || types.isTypedArray(value)) && Object.keys(value!).length === 0;
}

/** Completes "the condition", if it has returned a value that is truthy whatever the run does. */
export function findMistake(value: unknown): string | undefined {
  if (Array.isArray(value)) return value.slice(0, 1).map(findMistake)[0];
  if (typeof value === 'function') return 'returned a function; call it';
  if ('toBe' in Object(value)) return 'returned expect(...); return the value itself';
  const { then, next, step } = Object(value) as Partial<
    PromiseLike<unknown> & Iterator<unknown> & OperationHandle
  >;
  if (typeof then === 'function') return 'must not be async, because time is virtual';
  if (typeof next === 'function') return 'returned an iterator; turn it into a list';
  if (step !== undefined && Object.keys(value!).join() === 'id')
    return 'returned an operation; wait for it with sim.result';
  return undefined;
}

export function describeFalse(value: unknown): string {
  if (!Array.isArray(value)) return inspect(value);
  if (value.length === 0) return 'an empty list';
  return inspect([...(value as unknown[])], {
    depth: 1,
    maxArrayLength: 10,
    breakLength: Infinity,
  });
}
