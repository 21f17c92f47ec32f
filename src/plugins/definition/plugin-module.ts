/** What a plug-in's module imports and exports. */

import { fields } from '../running/field-types';
import { membershipProtocol } from './custom-protocol';
import { keyValueStore } from './custom-store';

export interface PluginModule {
  /** The path from the working directory. */
  readonly path: string;
  /** Returns the definition in a fresh instance of the module. */
  readonly definition: () => unknown;
}

/** What a compiled plug-in module receives when it imports `ringsim`. */
export const PLUGIN_API = { fields, keyValueStore, membershipProtocol };

/** Returns the definition that a module exports, either directly or through a factory function. */
export function definitionIn(exports: unknown): unknown {
  const exported = (exports as { readonly default?: unknown } | null)?.default ?? exports;
  if (typeof exported !== 'function') return exported;
  return (exported as (given: object) => unknown)({ fields });
}
