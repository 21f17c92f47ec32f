/** Basic assertions on scenario values, whether they come from code or from a file. */

import { type Address, isClient, nodeName } from '../../host/base/address';
import type { AppMachine } from '../sections/apps';
import { type ErrorLocation, fieldAt, withDetail } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { formatChoices } from '../../common/join-with-and';
import { type FieldsOf, requireInteger, type Validator } from '../../common/validators';

/** @throws InputError unless every address is from 1 to `last` */
export function requireNodes(place: ErrorLocation, nodes: readonly Address[], last: number): void {
  for (const node of nodes) requireInteger(withDetail(place, 'node'), node, 1, last);
}

/** The nodes and clients that a fault can target. */
export interface Hosts {
  /** Number of nodes; their addresses start at 1. */
  readonly nodes: number;
  readonly clients: readonly Address[];
  /** The machines of the servers and clients of `apps`. */
  readonly programs?: readonly AppMachine[];
}

/** Returns an error message if no node or client has the address, or else undefined. */
export function describeUnknownHost(
  address: Address,
  { nodes, clients, programs = [] }: Hosts,
): string | undefined {
  const exists = isClient(address)
    ? clients.includes(address)
    : Number.isInteger(address) && address >= 1 && address <= nodes;
  // Skip the check if the node count is NaN. The count is then invalid, which is reported
  // separately.
  if (exists || Number.isNaN(nodes)) return undefined;
  if (nodes === 0) {
    const names = programs.filter((each) => clients.includes(each.address)).map(({ name }) => name);
    const fix = names.length === 0 ? 'this needs a `cluster`' : `expected ${formatChoices(names)}`;
    return `cannot be ${nodeName(address)}: ${fix}`;
  }
  const last = clients.at(-1);
  const known = `nodes are n1 to n${nodes}`;
  if (last === undefined && isClient(address))
    return `${nodeName(address)} is not a node: ${known}`;
  const others =
    last === undefined ? '' : `, clients ${nodeName(clients[0]!)} to ${nodeName(last)}`;
  return `there is no ${nodeName(address)}: ${known}${others}`;
}

/** @throws InputError unless every address belongs to a node or client */
export function requireHosts(
  place: ErrorLocation,
  addresses: readonly Address[],
  hosts: Hosts,
): void {
  for (const address of addresses) {
    const why = describeUnknownHost(address, hosts);
    if (why !== undefined) throw new InputError(place, why);
  }
}

/** @throws InputError unless the value is a number from `min` to `max` */
export function requireBetween(
  place: ErrorLocation,
  value: number,
  min: number,
  max: number,
): void {
  // Check the type too, because JavaScript callers can pass a string, which `>=` would coerce.
  if (typeof value === 'number' && value >= min && value <= max) return;
  throw new InputError(place, `cannot be ${value}: expected a number from ${min} to ${max}`);
}

/** @throws InputError unless the value is in `allowed` */
export function requireOneOf(place: ErrorLocation, word: string, allowed: readonly string[]): void {
  if (allowed.includes(word)) return;
  throw new InputError(
    place,
    `cannot be ${JSON.stringify(word)}: expected ${formatChoices(allowed)}`,
  );
}

/** The error message for a setting that needs the key-value store when the store is disabled. */
export const NEEDS_STORE =
  'needs a store: set `replication`, or `store: true` if the options are in ticks';

/** @throws InputError if a field fails its validator. Fields without a validator are ignored. */
export function requireFields<T extends object>(
  place: ErrorLocation,
  value: T,
  fields: FieldsOf<T>,
): void {
  for (const [name, shape] of Object.entries<Validator>(fields)) {
    shape((value as Readonly<Record<string, unknown>>)[name], fieldAt(place, name));
  }
}
