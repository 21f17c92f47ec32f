/** Collects the members of a definition, and numbers its declarations. */

import { ANY_FIELDS } from '../../host/base/message';
import { describe, fields } from '../running/field-types';
import { TIME_KEYS } from './definition-times';
import { type Members, rejecter, requireKnownKeys, tableOf } from './plugin-definition';

const TABLES = ['messages', 'events', 'records'];
export const SHARED_KEYS = [
  ...['name', ...TABLES, 'parameters', 'async', 'ownsNode', 'tolerates', 'links', 'invariants'],
  ...['eventually', 'sometimes', 'assumptions', 'create', 'problem', 'memory', 'ringPlace'],
  ...TIME_KEYS,
];
/** What `{}` declares. */
const OPEN = { fields: {}, [ANY_FIELDS]: fields.json() };

/**
 * Returns the members of a definition, including those that it inherits.
 * @throws InputError if it has a key that is not in `keys`
 */
export function membersOf(given: Members, keys: readonly string[], origin: string): Members {
  const reject = rejecter(origin);
  for (const key of ['requests', 'datagrams'])
    if (key in given) reject(key, 'needs `async: true` in the definition');
  requireKnownKeys(given, keys, '', reject);
  return Object.fromEntries(keys.map((key) => [key, given[key]]));
}

/** @param first the first wire number of each table, on which fingerprints depend */
export function withWireNumbers(members: Members, first: number, origin: string): Members {
  const numbered = { ...members };
  for (const key of TABLES.filter((each) => members[each] !== undefined)) {
    const declared = Object.entries(tableOf(members[key] ?? {}, key, rejecter(origin)));
    for (const [kind, each] of declared)
      if ('fields' in Object(each))
        requireKnownKeys(each, ['fields'], `${key}.${kind}`, rejecter(origin));
    numbered[key] = Object.fromEntries(
      declared.map(([kind, each], i) => [
        kind,
        { ...(isEmptyObject(each) ? OPEN : (each as object)), number: first + i },
      ]),
    );
  }
  return numbered;
}

function isEmptyObject(value: unknown): boolean {
  return describe(value) === 'an object' && Object.keys(value as object).length === 0;
}
