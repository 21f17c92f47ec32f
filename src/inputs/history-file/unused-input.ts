/** Describes the parts of a history that the check does not use, so that none is dropped silently. */

import { isSameValue } from '../../analysis/linearizability/value-key';
import { quoteInput } from '../../common/input-error';
import type { Call } from './calls';
import { type Entry, isRead } from './client-entries';

const KNOWN_FIELDS = new Set(['process', 'type', 'f', 'value', 'key', 'time', 'index', 'error']);
const FIELDS_SHOWN = 5;

export function describeUnknownFields(entries: readonly Entry[]): string[] {
  const names = new Set<string>();
  for (const { fields } of entries)
    for (const name of Object.keys(fields)) if (!KNOWN_FIELDS.has(name)) names.add(name);
  if (names.size === 0) return [];
  const shown = [...names].slice(0, FIELDS_SHOWN).map(quoteInput).join(', ');
  const more = names.size > FIELDS_SHOWN ? ` and ${names.size - FIELDS_SHOWN} more` : '';
  return [`Ignored unknown fields: ${shown}${more}.`];
}

/** Reports a successful write whose completion has its own value, such as `false` for a cas. */
export function describeUnusedResults(calls: readonly Call[]): string[] {
  const first = calls.find(
    ({ invocation, argument, result }) =>
      !isRead(invocation.f) && (result ?? null) !== null && !isSameValue(result, argument),
  );
  if (first === undefined) return [];
  return [
    `Ignored the values of "ok" entries that differ from their invocations, first at ${first.completion!.place}. Only reads have results.`,
  ];
}
