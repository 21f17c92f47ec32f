/** Builds examples of correct log lines that students can compare with their own. */

import type { OutcomeLine } from './store-lines';

/**
 * A template for an expected log line. Unknown fields are printed as placeholders: A (address), t
 * (time), n (transaction ID), k (key) and v (value).
 */
export interface LinePattern {
  readonly operation: string;
  /** The operation's tick; undefined if the outcome may be logged at any tick. */
  readonly time?: number | undefined;
  readonly key?: string | undefined;
  /** The value in the log line; empty if it has none. */
  readonly value?: string | undefined;
}

export function operationPattern({
  operation,
  time = NaN,
  key = 'k',
  value = 'v',
}: LinePattern): string {
  const at = tick(time);
  const part = value === '' ? '' : ` VALUE: ${value}`;
  return ` A [${at}] ${operation.toUpperCase()} OPERATION KEY: ${key}${part} at time: ${at}`;
}

/**
 * Returns an example of each coordinator or server result line that is expected but missing from
 * `found`.
 */
export function missingOutcomes(
  pattern: LinePattern,
  result: 'success' | 'fail',
  servers: number,
  found: readonly OutcomeLine[],
): string[] {
  const coordinators = found.filter(({ lowercase }) => lowercase.includes('coordinator')).length;
  const others = found.length - coordinators;
  const rest = Math.max(0, servers - others);
  return [
    ...(coordinators === 0 ? [outcomePattern('coordinator', pattern, result)] : []),
    ...Array<string>(rest).fill(outcomePattern('server', pattern, result)),
  ];
}

/**
 * Returns an example of a success or failure line. Each hop takes one tick, so replicas log one
 * tick after the operation starts, and the coordinator two ticks after.
 */
function outcomePattern(
  role: 'server' | 'coordinator',
  { operation, time = NaN, key = 'k', value = 'v' }: LinePattern,
  result: 'success' | 'fail',
): string {
  const at = tick(time + (role === 'server' ? 1 : 2));
  const hasValue = value !== '' && operation !== 'delete';
  const content = `key=${key}${hasValue ? `, value=${value}` : ''}`;
  return ` A [${at}] ${role}: ${operation} ${result} at time ${at}, transID=n, ${content}`;
}

function tick(time: number): string {
  return Number.isNaN(time) ? 't' : String(time);
}
