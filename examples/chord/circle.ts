import type { Address } from 'ringsim';

export const SIZE = 2 ** 32; // The number of identifiers on the circle

/** Stands in for SHA-1. Every step is reversible, so no two nodes collide. */
export function idOf(node: Address): number {
  let id = node;
  for (let i = 0; i < 3; i++) id = Math.imul(id ^ (id >>> 15), 0x2c1b3c6d) + 7;
  return id >>> 0;
}

export const idOfKey = (key: string) =>
  key.split('').reduce((id, letter) => idOf(id ^ letter.charCodeAt(0)), SIZE - 1);

/** The clockwise distance. From an identifier to itself, it is the whole circle. */
export const distance = (from: number, to: number) => (to - from) >>> 0 || SIZE;

/** Whether an identifier is in the interval (a, b]. */
export const within = (a: Address, id: number, b: Address) =>
  distance(idOf(a), id) <= distance(idOf(a), idOf(b));

/** Whether a node is in the interval (a, b). */
export const between = (a: Address, node: Address, b: Address) =>
  node !== b && within(a, idOf(node), b);

export const clockwise = (nodes: Iterable<Address>) => [...nodes].sort((a, b) => idOf(a) - idOf(b));
