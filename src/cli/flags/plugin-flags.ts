/** The flags that name plug-in modules. */

import type { Argv } from 'yargs';
import { PLUGIN_KINDS, type PluginPaths } from '../../scenario/builder/plugins';

export function withProtocolFlag<T>(flags: Argv<T>) {
  return flags.option('protocol', {
    type: 'string',
    requiresArg: true,
    describe: 'TypeScript or JavaScript module that exports a custom membership protocol',
  } as const);
}

export function withPluginFlags<T>(flags: Argv<T>) {
  return withProtocolFlag(flags).option('store', {
    type: 'string',
    requiresArg: true,
    describe: 'TypeScript or JavaScript module that exports the key-value store to run',
  } as const);
}

/** Picks the module paths from a command's flags. */
export function pluginPathsIn(flags: PluginPaths): PluginPaths {
  return Object.fromEntries(PLUGIN_KINDS.map((kind) => [kind, flags[kind]]));
}
