/** How a scenario refers to a user-defined store. */

import type { AdaptedPlugin } from './adapted-plugin';
import type { ParameterValue } from '../../membership/core/parameters';

/** A user-defined store that has passed validation. */
export interface AdaptedStore extends AdaptedPlugin {
  readonly isAtomic: boolean;
  /** Whether its nodes have the members of `TransparentNode`. */
  readonly isTransparent: boolean;
  /** Undefined if the store does not list the operations that it serves. */
  readonly operations: readonly string[] | undefined;
}

/** Names the custom store that a scenario runs in place of the built-in one. */
export interface StoreReference {
  readonly name: string;
  /** The values of the store's parameters, with times in ticks; undefined if it has none. */
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
}

/** Keeps the store's code out of JSON, in the same way as a custom protocol's. */
const CODE = Symbol.for('ringsim.customStore');

export function referenceTo(
  store: AdaptedStore,
  parameters: StoreReference['parameters'] = {},
): StoreReference {
  const hasAny = Object.keys(parameters).length > 0;
  const reference = { name: store.name, ...(hasAny && { parameters }), [CODE]: store };
  return reference;
}

/** Returns the store that a reference carries. One that was parsed from JSON carries none. */
export function storeBehind(reference: StoreReference | undefined): AdaptedStore | undefined {
  return (reference as { readonly [CODE]?: AdaptedStore } | undefined)?.[CODE];
}
