/** Validates the plug-ins that a program passes to the library. */

import { createPlugins, type PluginOptions, type Plugins } from '../scenario/builder/plugins';
import { definitionIn } from '../plugins/definition/plugin-module';

export function importedPlugins({ protocol, store, protocols = [] }: PluginOptions): Plugins {
  return createPlugins({
    protocol: prepare(protocol),
    store: prepare(store),
    protocols: protocols.map(prepare),
  });
}

function prepare(given: unknown): unknown {
  if (given === undefined) return undefined;
  const loader =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
    require('../plugins/loading/load-plugin') as typeof import('../plugins/loading/load-plugin');
  return () => loader.loadImported(definitionIn(given));
}
