/** Checks of values that come from code or from files. */

import { type Address, isClient, nodeName } from '../node/address';
import { type ErrorLocation, fieldAt, withDetail } from './field-location';
import { choiceOf, InputError } from './input-error';
import type { FieldsOf, Shape } from './shape';

/** @throws InputError for what is no whole number from `min` to `max` */
export function whole(place: ErrorLocation, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw new InputError(place, `cannot be ${value}: a whole number from ${min} to ${max}`);
}

/** @throws InputError for addresses of which there are none: nodes are 1 to `last` */
export function requireNodes(place: ErrorLocation, nodes: readonly Address[], last: number): void {
  for (const node of nodes) whole(withDetail(place, 'node'), node, 1, last);
}

/** Whom a fault can name. */
export interface Hosts {
  /** Nodes are 1 to this. */
  readonly nodes: number;
  readonly clients: readonly Address[];
}

/** Why there is no node or client of an address; undefined where there is. */
export function whyNoHost(address: Address, { nodes, clients }: Hosts): string | undefined {
  const exists = isClient(address)
    ? clients.includes(address)
    : Number.isInteger(address) && address >= 1 && address <= nodes;
  // A file whose number of nodes is wrong has a message about that.
  if (exists || Number.isNaN(nodes)) return undefined;
  const last = clients.at(-1);
  const known = `nodes are n1 to n${nodes}`;
  if (last === undefined && isClient(address)) return `${nodeName(address)} is no node: ${known}`;
  const others =
    last === undefined ? '' : `, clients ${nodeName(clients[0]!)} to ${nodeName(last)}`;
  return `there is no ${nodeName(address)}: ${known}${others}`;
}

/** @throws InputError for addresses of which there are neither nodes nor clients */
export function requireHosts(
  place: ErrorLocation,
  addresses: readonly Address[],
  hosts: Hosts,
): void {
  for (const address of addresses) {
    const why = whyNoHost(address, hosts);
    if (why !== undefined) throw new InputError(place, why);
  }
}

/** @throws InputError for what is no number from `min` to `max` */
export function between(place: ErrorLocation, value: number, min: number, max: number): void {
  // JavaScript lets text through, which compares like a number.
  if (typeof value === 'number' && value >= min && value <= max) return;
  throw new InputError(place, `cannot be ${value}: a number from ${min} to ${max}`);
}

/** @throws InputError for a word that is none of those allowed */
export function oneOf(place: ErrorLocation, word: string, allowed: readonly string[]): void {
  if (allowed.includes(word)) return;
  throw new InputError(place, `cannot be ${JSON.stringify(word)}: ${choiceOf(allowed)}`);
}

/** @throws InputError for what is neither true nor false: JavaScript lets `'no'` through, which counts as true */
export function flag(place: ErrorLocation, value: boolean): void {
  if (typeof value !== 'boolean') throw new InputError(place, 'is true or false');
}

/** @throws InputError for a field that does not fit; what has no shape is let through, as JavaScript does */
export function requireFields<T extends object>(
  place: ErrorLocation,
  value: T,
  fields: FieldsOf<T>,
): void {
  for (const [name, shape] of Object.entries<Shape>(fields)) {
    shape((value as Readonly<Record<string, unknown>>)[name], fieldAt(place, name));
  }
}
