/** The flags that name plug-in modules. */

import type { Argv } from 'yargs';
import { PLUGIN_KINDS, type PluginPaths } from '../../scenario/builder/plugins';
import { textFlag } from './flag-types';

export function withProtocolFlag<T>(flags: Argv<T>) {
  return flags.options({
    protocol: textFlag('TypeScript or JavaScript module that exports your own protocol'),
  });
}

export function withPluginFlags<T>(flags: Argv<T>) {
  return withProtocolFlag(flags).options({
    store: textFlag('TypeScript or JavaScript module that exports the key-value store to run'),
  });
}

/** Picks the module paths from a command's flags. */
export function pluginPathsIn(flags: PluginPaths): PluginPaths {
  return Object.fromEntries(PLUGIN_KINDS.map((kind) => [kind, flags[kind]]));
}
