/** Puts a partition, and other groups of nodes, into plain words. */

import { joinAbridged } from '../../common/join-with-and';
import { type Address, nodeName } from '../../host/base/address';

type Sides = readonly (readonly Address[])[];

const ITEMS_MAX = 6;

/** Returns `a, b and c`, or the first few items and the number of the others. */
export function listOf(items: readonly string[]): string {
  return joinAbridged(items, ITEMS_MAX);
}

/** Returns the largest side. Of equal sides, the last counts. */
export function mainSide(sides: Sides): readonly Address[] {
  return sides.reduce((largest, side) => (side.length >= largest.length ? side : largest));
}

/** Returns the parts of a sentence such as `n3`, `was` and `cut off from n1 and n2`. */
export function describePartition(
  sides: Sides,
  oneWay = false,
): [subject: string, verb: string, state: string] {
  const names = (side: readonly Address[]) => listOf(side.map(nodeName));
  if (oneWay)
    return [
      `messages from ${names(sides[0]!)} to ${names(sides.slice(1).flat())}`,
      'were',
      'blocked',
    ];
  if (sides.length > 2) return ['the network', 'was', `split into ${sides.length} groups`];
  const main = mainSide(sides);
  const rest = sides.find((side) => side !== main)!;
  return [names(rest), rest.length === 1 ? 'was' : 'were', `cut off from ${names(main)}`];
}
