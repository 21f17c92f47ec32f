/** The ids that operators gave their nodes, in the place of the names that the nodes have for each other: `node3`, not `n3`. */

import { type NodeName, parseAddress } from '../node/address';
import type { ActiveNode } from '../node/cluster/active-node';

/** The same with other names. */
export type WithIds<T> = T extends NodeName
  ? string
  : T extends object
    ? { readonly [K in keyof T]: WithIds<T[K]> }
    : T;

const NAME = /^n[0-9]+$/;
/** In lists blanks part one id from the next. */
const ONE_WORD = /^[^\s\p{C}]{1,253}$/u;

/** @param value plain data; the names in it whose ids are not known stay */
export function withIdsOf<T>(node: ActiveNode | undefined, value: T): WithIds<T> {
  const { identity, peers } = node?.keeper ?? {};
  const named = (_: string, each: unknown): unknown => {
    if (typeof each !== 'string' || !NAME.test(each)) return each;
    const number = parseAddress(each)!;
    const id = number === identity?.number ? identity.id : peers?.get(number)?.id;
    return id !== undefined && ONE_WORD.test(id) ? id : each;
  };
  return JSON.parse(JSON.stringify(value), named) as WithIds<T>;
}
