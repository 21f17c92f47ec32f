/** What a plug-in's module imports and exports. */

import { fields } from '../running/field-types';
import { membershipProtocol } from './custom-protocol';
import { keyValueStore } from './custom-store';
import { protocol } from './protocol';

/**
 * What creates the instances of a module: the virtual runtime, our own `require`, a bundle, or the
 * `import` of Node.js.
 */
export type Loader = 'async' | 'commonjs' | 'bundle' | 'import';

export interface PluginModule {
  readonly loader: Loader;
  /** The path from the working directory. */
  readonly path: string;
  /** Returns the definition in a fresh instance of the module. */
  readonly definition: () => unknown;
}

/** What a compiled plug-in module receives when it imports `ringsim`. */
export const PLUGIN_API = { fields, keyValueStore, membershipProtocol, protocol };

/** Returns the definition that a module exports, either directly or through a factory function. */
export function definitionIn(exports: unknown): unknown {
  const exported = (exports as { readonly default?: unknown } | null)?.default ?? exports;
  if (typeof exported !== 'function') return exported;
  return (exported as (given: object) => unknown)({ fields });
}
