/** Replaces internal node names (`n3`) with the IDs that operators chose (`node3`). */

import { type NodeName, parseAddress } from '../../host/base/address';
import type { NodeQueries } from '../../node/cluster/queries';

/** The type `T` after its internal node names have been replaced with arbitrary ID strings. */
export type WithIds<T> = T extends NodeName
  ? string
  : T extends object
    ? { readonly [K in keyof T]: WithIds<T[K]> }
    : T;

const NAME = /^n[0-9]+$/;
/**
 * Matches node IDs that are safe to print in a space-separated list. A node with any other ID is
 * shown by its internal name.
 */
const LISTABLE_ID = /^[^\s\p{C}]{1,253}$/u;

/**
 * Returns a copy of `value` in which internal node names are replaced with node IDs.
 * @param value JSON-serializable data; names with no known ID are left unchanged
 */
export function withNodeIds<T>(node: NodeQueries | undefined, value: T): WithIds<T> {
  const replaceName = (_: string, each: unknown): unknown => {
    if (typeof each !== 'string' || !NAME.test(each)) return each;
    const id = node?.idOf(parseAddress(each)!);
    return id !== undefined && LISTABLE_ID.test(id) ? id : each;
  };
  return JSON.parse(JSON.stringify(value), replaceName) as WithIds<T>;
}
