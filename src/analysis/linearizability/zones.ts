/**
 * Finds violations among uniquely written values without a search (Gibbons and Korach, 1997). The
 * write and the reads of such a value form a cluster, which no other operation can interrupt. Two
 * clusters therefore conflict if each has an operation that precedes an operation of the other.
 */

import { type Entry, NONE } from './search';

type Member = Pick<Entry, 'index' | 'call' | 'deadline' | 'requires' | 'writes'>;

/** The two operations of a cluster that bound the time for which its value must be current. */
interface Zone {
  firstToReturn: Member;
  lastToCall: Member;
}

/**
 * Returns the indexes of up to four completed operations that appear to conflict, or undefined.
 * @param operations all operations on one key, with their footprints
 * @param states the number of distinct states in the footprints
 */
export function findZoneConflict(
  operations: readonly Member[],
  states: number,
  initial: number,
): number[] | undefined {
  const writers = new Int32Array(states);
  writers[initial] = 1;
  for (const { writes } of operations) if (writes !== NONE) writers[writes]!++;
  const zones: Zone[] = [];
  const clusters = new Array<Zone | undefined>(states);
  for (const operation of operations) {
    const { index, call, deadline, requires, writes } = operation;
    if (deadline === Infinity) continue;
    if (requires !== NONE && writers[requires] === 0) return [index];
    const state = writes === NONE ? requires : writes;
    if (state === NONE) continue;
    const zone = clusters[state] ?? { firstToReturn: operation, lastToCall: operation };
    if (clusters[state] === undefined) zones.push(zone);
    // If a state has several writers, each operation forms a cluster of its own.
    if (writers[state] === 1) clusters[state] = zone;
    if (deadline < zone.firstToReturn.deadline) zone.firstToReturn = operation;
    if (call > zone.lastToCall.call) zone.lastToCall = operation;
  }
  zones.sort((a, b) => a.firstToReturn.deadline - b.firstToReturn.deadline);
  let longest: Zone | undefined;
  for (const zone of zones) {
    if (longest !== undefined && precedes(longest, zone) && precedes(zone, longest)) {
      const members = [longest, zone].flatMap((each) => [each.firstToReturn, each.lastToCall]);
      return [...new Set(members)]
        .sort((a, b) => a.deadline - b.deadline)
        .map(({ index }) => index);
    }
    if (longest === undefined || zone.lastToCall.call > longest.lastToCall.call) longest = zone;
  }
  return undefined;
}

function precedes(a: Zone, b: Zone): boolean {
  return a.firstToReturn.deadline < b.lastToCall.call;
}
