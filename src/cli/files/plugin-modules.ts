/** Loads plug-ins for a command, with a time limit. */

import { existsSync } from 'node:fs';
import { InputError } from '../../common/input-error';
import { compileModule } from '../../plugins/loading/compile-module';
import {
  loadAsyncModule,
  openModule,
  resolveModule,
  startModule,
} from '../../plugins/loading/load-plugin';
import { PROTOCOLS } from '../../membership/protocols';
import { isAsync } from '../../plugins/definition/async-definition';
import {
  attachPlugins,
  createPlugins,
  PLUGIN_KINDS,
  type PluginKind,
  type PluginPaths,
  pluginPathsOf,
  type Plugins,
  pluginSourcesOf,
} from '../../scenario/builder/plugins';
import { definitionIn, type Loader } from '../../plugins/definition/plugin-module';
import type { Scenario } from '../../scenario/model/scenario';
import { withDormantGuard } from '../../simulation/leak-guard';
import { withTimeLimit } from '../../simulation/time-limit';
import { formatThrown, UserCodeError } from '../../run/async/user-code-error';
import { importModule } from './import-module';

interface Loaded {
  readonly loader: Loader | undefined;
  readonly definition: unknown;
}

/** @throws InputError if a module cannot be loaded or does not export a valid plug-in */
export async function loadPlugins(paths: PluginPaths, load = loadDefinition): Promise<Plugins> {
  const definitions: Partial<Record<PluginKind, unknown>> = {};
  const loaders: Partial<Record<PluginKind, Loader | undefined>> = {};
  for (const kind of PLUGIN_KINDS) {
    const path = paths[kind];
    if (path === undefined) continue;
    const { loader, definition } = await load(path, kind);
    loaders[kind] = loader;
    // An undefined definition would mean that no plug-in was asked for.
    definitions[kind] = definition ?? null;
  }
  return createPlugins(definitions, paths, loaders);
}

/** A run creates its own instance of a compiled module, but cannot wait for an import. */
export async function reimportPlugins(scenario: Scenario): Promise<Scenario> {
  const [definitions, , loaders] = pluginSourcesOf(scenario)[0]?.inputs ?? [];
  if (!Object.values(loaders ?? {}).includes('import')) return scenario;
  const plugins = await loadPlugins(pluginPathsOf(scenario), async (path, kind) =>
    loaders![kind] === 'import'
      ? await importDefinition(path)
      : { loader: loaders![kind], definition: definitions![kind] },
  );
  return attachPlugins(scenario, plugins);
}

async function loadDefinition(path: string, kind: PluginKind): Promise<Loaded> {
  try {
    const module = openModule(path);
    if (module.loader !== 'import') return startModule(module);
  } catch (error) {
    const { cause } = error as Error;
    if (cause !== undefined) throw loadError(path, cause);
    const isBuiltIn = kind === 'protocol' && PROTOCOLS.has(path) && !existsSync(path);
    throw isBuiltIn ? builtInProtocol(path) : error;
  }
  return importDefinition(path);
}

async function importDefinition(path: string): Promise<Loaded> {
  try {
    const exports = await importModule(resolveModule(path));
    const definition = withDormantGuard(() => withTimeLimit(() => definitionIn(exports)));
    if (!isAsync(definition)) return { loader: 'import', definition };
    return { loader: 'async', definition: loadAsyncModule(path)?.definition };
  } catch (error) {
    // Unlike Node.js, the compiler gives the position of a syntax error.
    if (error instanceof SyntaxError) compileModule(path, 'node');
    throw loadError(path, error);
  }
}

function loadError(path: string, thrown: unknown): InputError {
  return new UserCodeError(path, `cannot be loaded: ${formatThrown(thrown)}`, thrown);
}

function builtInProtocol(name: string): InputError {
  return new InputError(
    '--protocol',
    `takes the path of a module, but ${name} is a built-in protocol; to run it, set \`cluster: { membership: ${name} }\` in a YAML scenario, or use \`conformance ${name}\` to test it`,
  );
}
