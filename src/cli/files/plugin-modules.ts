/** Loads plug-ins for a command, with a time limit. */

import { existsSync } from 'node:fs';
import { InputError } from '../../common/input-error';
import {
  inexactBundles,
  loadAsyncModule,
  loadModule,
  resolveModule,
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
import { definitionIn } from '../../plugins/definition/plugin-module';
import type { Scenario } from '../../scenario/model/scenario';
import { flushSignals, withTimeLimit } from '../process/time-limit';
import { formatThrown, printWarnings, UserCodeError } from '../process/user-code-error';
import { importModule } from './import-module';
import { pluginBehind } from '../../scenario/model/cluster-plugins';

/** @throws InputError if a module cannot be loaded or does not export a valid plug-in */
export async function loadPlugins(paths: PluginPaths, load = loadDefinition): Promise<Plugins> {
  const definitions: Partial<Record<PluginKind, unknown>> = {};
  for (const kind of PLUGIN_KINDS) {
    const path = paths[kind];
    // An undefined definition would mean that no plug-in was asked for.
    if (path !== undefined) definitions[kind] = (await load(path, kind)) ?? null;
  }
  const plugins = createPlugins(definitions, paths);
  const { protocols, protocol = '', store } = plugins;
  printWarnings(
    paths.protocol ?? '',
    pluginBehind(protocols.get(protocol))?.messages.warnings.splice(0) ?? [],
  );
  printWarnings(paths.store ?? '', store?.messages.warnings.splice(0) ?? []);
  return plugins;
}

/** A run creates its own instance of a compiled module, but cannot wait for an import. */
export async function reimportPlugins(scenario: Scenario): Promise<Scenario> {
  const paths = pluginPathsOf(scenario);
  if (!Object.values(paths).some((path) => inexactBundles.has(path!))) return scenario;
  const [definitions] = pluginSourcesOf(scenario)[0]!.inputs!;
  const plugins = await loadPlugins(paths, async (path, kind) =>
    inexactBundles.has(path) ? await importDefinition(path) : definitions[kind],
  );
  return attachPlugins(scenario, plugins);
}

async function loadDefinition(path: string, kind: PluginKind): Promise<unknown> {
  await flushSignals();
  try {
    // A module that will be imported must not be executed here as well.
    const { definition } = loadModule(
      path,
      (work) => inexactBundles.has(path) || withTimeLimit(work),
    );
    if (!inexactBundles.has(path)) return definition;
  } catch (error) {
    if (inexactBundles.has(path)) return importDefinition(path, error as Error);
    const { cause } = error as Error;
    if (cause !== undefined) throw loadError(path, cause);
    const isBuiltIn = kind === 'protocol' && PROTOCOLS.has(path) && !existsSync(path);
    throw isBuiltIn ? builtInProtocol(path) : error;
  }
  return importDefinition(path);
}

/** @param compilerError has the position of a syntax error, which Node.js does not give */
async function importDefinition(path: string, compilerError?: Error): Promise<unknown> {
  try {
    const exports = await importModule(resolveModule(path));
    await flushSignals();
    const definition = withTimeLimit(() => definitionIn(exports));
    return isAsync(definition) ? loadAsyncModule(path)?.definition : definition;
  } catch (error) {
    const isInvalid = error instanceof SyntaxError && compilerError !== undefined;
    throw isInvalid ? compilerError : loadError(path, error);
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
