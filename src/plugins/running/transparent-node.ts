/** Calls the members through which a transparent store shows its data, and validates their results. */

import type { Address } from '../../host/base/address';
import { describe } from './field-types';

const PAIRS = '`stored` must return [key, value] pairs, such as a Map';

/** @throws TypeError unless `stored` has returned an iterable */
export function requireList(stored: unknown): readonly unknown[] {
  if (Array.isArray(stored)) return stored;
  if (typeof stored !== 'object' || stored === null || !(Symbol.iterator in stored))
    throw new TypeError(`${PAIRS}, not ${describe(stored)}`);
  return [...(stored as Iterable<unknown>)];
}

/** @throws TypeError unless `stored` has listed pairs of a key and a value or a tombstone */
export function requireRecords(pairs: readonly unknown[]): Map<string, string | undefined> {
  const records = new Map<string, string | undefined>();
  for (const pair of pairs) {
    if (!Array.isArray(pair) || typeof pair[0] !== 'string')
      throw new TypeError(`${PAIRS}, but one is ${describe(pair)}`);
    const [key, value] = pair as [string, unknown];
    if (value !== undefined && typeof value !== 'string') {
      const fix = 'return the string that the client wrote, or undefined for a tombstone';
      throw new TypeError(`\`stored\` gave ${describe(value)} for ${describe(key)}; ${fix}`);
    }
    records.set(key, value);
  }
  return records;
}

/** @throws TypeError unless `replicasOf` has returned addresses of the scenario's nodes */
export function requireReplicas(replicas: unknown, nodes: readonly Address[]): Address[] {
  const isNode = (each: unknown) => Number.isInteger(each) && nodes[Number(each) - 1] === each;
  if (Array.isArray(replicas) && replicas.every(isNode)) return [...new Set(replicas as Address[])];
  const expected = `a list of addresses from 1 to ${nodes.length}`;
  throw new TypeError(`\`replicasOf\` must return ${expected}, not ${describe(replicas)}`);
}
