/** Loads plug-ins from their modules. */

import { existsSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { InputError } from '../../common/input-error';
import { compileModule } from '../../io/compile-module';
import { describeSystemError } from '../../io/system-error';
import { PROTOCOLS } from '../../node/membership/protocols';
import { evaluateModule } from '../../page/compiled-module';
import {
  createPlugins,
  definitionIn,
  PLUGIN_KINDS,
  type PluginKind,
  type PluginPaths,
  type Plugins,
} from '../../scenario/builder/plugins';
import { flushSignals, withTimeLimit } from '../workers/time-limit';
import { formatThrown, printWarnings, UserCodeError } from '../workers/user-code-error';
import { reloadModule } from './reload-module';

const TYPESCRIPT = /\.[cm]?ts$/i;

/** For each TypeScript module that was compiled, a function that creates a fresh instance of it. */
const compiled = new Map<string, () => unknown>();

/**
 * Loads plug-ins from the current contents of their files.
 * @throws InputError if a module cannot be loaded or does not export a valid plug-in
 */
export function loadPlugins(paths: PluginPaths): Promise<Plugins> {
  compiled.clear();
  return reloadPlugins(paths);
}

/** Like `loadPlugins`, but does not compile a TypeScript module again, which is slow. */
export async function reloadPlugins(paths: PluginPaths): Promise<Plugins> {
  const definitions: Partial<Record<PluginKind, unknown>> = {};
  for (const kind of PLUGIN_KINDS) {
    const path = paths[kind];
    // An undefined definition would mean that no plug-in was asked for.
    if (path !== undefined) definitions[kind] = (await loadDefinition(kind, path)) ?? null;
  }
  const plugins = createPlugins(definitions, paths);
  const { protocols, protocol = '', store } = plugins;
  printWarnings(paths.protocol ?? '', protocols.get(protocol)?.warnings?.splice(0) ?? []);
  printWarnings(paths.store ?? '', store?.messages.warnings.splice(0) ?? []);
  return plugins;
}

async function loadDefinition(kind: PluginKind, path: string): Promise<unknown> {
  const instantiate = TYPESCRIPT.test(path) ? compileOnce(path) : undefined;
  try {
    const exports = instantiate === undefined ? await reloadModule(resolve(path)) : undefined;
    await flushSignals();
    return withTimeLimit(() => definitionIn(instantiate?.() ?? exports));
  } catch (error) {
    if (isModuleMissing(error, resolve(path))) {
      const isBuiltIn = kind === 'protocol' && PROTOCOLS.has(path);
      throw isBuiltIn ? builtInProtocol(path) : notAModule(path);
    }
    throw new UserCodeError(path, `cannot be loaded: ${formatThrown(error)}`, error);
  }
}

function compileOnce(path: string): () => unknown {
  const known = compiled.get(path);
  if (known !== undefined) return known;
  if (!existsSync(path) || statSync(path).isDirectory()) throw notAModule(path);
  // Makes stack traces refer to the TypeScript source.
  process.setSourceMapsEnabled(true);
  const instantiate = evaluateModule(compileModule(path, 'node'), createRequire(resolve(path)));
  compiled.set(path, instantiate);
  return instantiate;
}

function builtInProtocol(name: string): InputError {
  return new InputError(
    '--protocol',
    `takes the path of a module, but ${name} is a built-in protocol; to run it, set \`cluster: { membership: ${name} }\` in a YAML scenario, or use \`conformance ${name}\` to test it`,
  );
}

function notAModule(path: string): InputError {
  const what = existsSync(path)
    ? 'is a directory, not a module'
    : describeSystemError({ code: 'ENOENT', path });
  return new InputError(path, `cannot be loaded: ${what}`);
}

/** True if `file` itself is missing, rather than one of its dependencies. */
function isModuleMissing(error: unknown, file: string): boolean {
  const { code, message = '' } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  return code === 'MODULE_NOT_FOUND' && message.startsWith(`Cannot find module '${file}'`);
}
