/** Finds out whether a handler changed its node's state, which `inspect` may return by reference. */

import type { Address } from '../host/base/address';

/** A larger or cyclic state always counts as changed. */
const VALUES_MAX = 2000;

export class ChangeDetector {
  private readonly previous = new Map<Address, unknown[] | undefined>();

  /** Returns false only if the state is certain to equal that of the previous call for the node. */
  hasChanged(node: Address, state: unknown): boolean {
    const before = this.previous.get(node);
    const values: unknown[] = [];
    const isComplete = flatten(state, values);
    this.previous.set(node, isComplete ? values : undefined);
    if (!isComplete || before?.length !== values.length) return true;
    return values.some((value, i) => !Object.is(value, before[i]));
  }
}

/** Returns a node of `before` whose state differs in `after`, or else its first. */
export function changedNode(
  before: ReadonlyMap<Address, unknown>,
  after: ReadonlyMap<Address, unknown>,
): Address {
  const detector = new ChangeDetector();
  for (const [node, state] of before) detector.hasChanged(node, state);
  const nodes = [...before.keys()];
  return nodes.findLast((node) => detector.hasChanged(node, after.get(node))) ?? nodes[0]!;
}

/** Returns false if the value could hide a part of its state, as a function or an instance can. */
function flatten(value: unknown, values: unknown[]): boolean {
  if (typeof value === 'function' || values.length > VALUES_MAX) return false;
  if (typeof value !== 'object' || value === null) {
    values.push(value);
    return true;
  }
  // An async plug-in has its own built-in classes.
  const type = (value.constructor as { name: string } | undefined)?.name ?? 'Object';
  if (!['Object', 'Array', 'Map', 'Set'].includes(type)) return false;
  const parts = type === 'Object' ? Object.entries(value) : [...(value as Iterable<unknown>)];
  values.push(type, parts.length);
  return parts.every((part) => flatten(part, values));
}
