/** How a scenario refers to a user-defined store. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { Declarations } from './declarations';
import type { PluginMessages } from './plugin-messages';
import type { CustomStoreOptions, Invariant, StoreHost, StoreNode } from './store-api';

/** A user-defined store that has passed validation. */
export interface AdaptedStore {
  readonly name: string;
  /** The path of the module that the store was loaded from, if any. */
  readonly path: string | undefined;
  /** Has the stack trace of the call that defined the plug-in, if that is known. */
  readonly definedAt?: Error | undefined;
  readonly messages: PluginMessages;
  readonly events: Declarations;
  /** Undefined if the store does not use the disk. */
  readonly records: Declarations | undefined;
  readonly isAtomic: boolean;
  /** Undefined if the store does not declare the faults that it tolerates. */
  readonly tolerates: readonly FaultKindName[] | undefined;
  /** Undefined if the store declares none. */
  readonly invariants: Readonly<Record<string, Invariant>> | undefined;
  create(host: StoreHost, options: CustomStoreOptions): StoreNode;
}

/** Names the custom store that a scenario runs in place of the built-in one. */
export interface StoreReference {
  readonly name: string;
}

/** Keeps the store's code out of JSON, in the same way as a custom protocol's. */
const CODE = Symbol.for('ringsim.customStore');

export function referenceTo(store: AdaptedStore): StoreReference {
  const reference = { name: store.name, [CODE]: store };
  return reference;
}

/** Returns the store that a reference carries. One that was parsed from JSON carries none. */
export function storeBehind(reference: StoreReference | undefined): AdaptedStore | undefined {
  return (reference as { readonly [CODE]?: AdaptedStore } | undefined)?.[CODE];
}
