/** Compiles a plug-in's module once, into a function that creates a fresh instance for each run. */

import { Socket } from 'node:dgram';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { siteSuffix } from '../../common/failure-site';
import { InputError } from '../../common/input-error';
import { mapStackOf } from '../../common/source-maps';
import { asyncDefinition } from './async-module';
import { evaluateModule, type ModuleFactory, type ModuleObject } from './compiled-module';
import { isAsync } from '../definition/async-definition';
import {
  definitionIn,
  type Loader,
  PLUGIN_API,
  type PluginModule,
} from '../definition/plugin-module';
import { forbidInRuns } from '../../simulation/leak-guard';
import { compileAsyncPlugin, compileImported, declaresAsync } from './async-plugin';
import { type Bundle, compileModule, PACKAGE_FILE } from './compile-module';
import { describeSystemError } from '../../common/system-error';

const TYPESCRIPT = /\.[cm]?tsx?$/i;

// A plug-in that lacks `async: true` has the real module. A socket binds before it sends.
forbidInRuns(Socket.prototype, 'dgram.Socket.', ['bind']);

/** A JavaScript module whose bundle may behave differently from it, or cannot be built. */
interface NeedsImport {
  readonly loader: 'import';
  /** Has the position of a syntax error, which Node.js does not give. */
  readonly compilerError?: Error;
  /** Executes the bundle after all, for a caller that cannot wait for an import. */
  readonly fallback: () => PluginModule;
}

/**
 * Decides how a module is loaded, and executes it once unless it needs an import.
 * @param guard wraps that execution
 * @throws InputError if the module is missing, cannot be compiled or throws
 */
export function chooseLoader(
  path: string,
  guard = (work: () => unknown) => work(),
): PluginModule | NeedsImport {
  const file = resolveModule(path);
  const source = loading(path, () => readFileSync(file, 'utf8'));
  const declared = declaresAsync(source) && loadAsyncModule(path);
  if (declared) return declared;
  const start = (loader: Loader, instantiate: () => unknown): PluginModule => {
    const create = () => definitionIn(instantiate());
    const unused = [loading(path, () => guard(create))];
    const reexported = isAsync(unused[0]) && loadAsyncModule(path);
    if (reexported) return reexported;
    return { path, loader, definition: () => unused.pop() ?? loading(path, create) };
  };
  const isTypeScript = TYPESCRIPT.test(file);
  try {
    // CommonJS needs no compiler, which takes longer to start than most runs take.
    if (!isTypeScript && !file.endsWith('.mjs')) return start('commonjs', commonJsFactory(file));
  } catch (error) {
    if (!needsCompiler((error as Error).cause)) throw error;
  }
  let bundle: Bundle;
  try {
    bundle = compileModule(path, 'node');
  } catch (error) {
    if (isTypeScript) throw error;
    const fallback = () => {
      throw error;
    };
    return { loader: 'import', compilerError: error as Error, fallback };
  }
  const instantiate = bundleFactory(file, bundle);
  if (isTypeScript || bundle.isExact) return start('bundle', instantiate);
  return { loader: 'import', fallback: () => start('import', instantiate) };
}

/** Loads a module without waiting for an import. */
export function loadModule(path: string): PluginModule {
  const chosen = chooseLoader(path);
  return 'fallback' in chosen ? chosen.fallback() : chosen;
}

export function loadPlugin(directory: string, path: string): PluginModule {
  return loadModule(isAbsolute(path) ? path : join(directory, path));
}

export function loadImported(definition: unknown): unknown {
  return isAsync(definition) ? compileImported(definition) : definition;
}

/** Returns undefined if the module's definition turns out not to be async. */
export function loadAsyncModule(path: string): PluginModule | undefined {
  const program = compileAsyncPlugin(resolveModule(path));
  const definition = () => loading(path, () => asyncDefinition(program));
  return isAsync(definition()) ? { path, loader: 'async', definition } : undefined;
}

/** @throws InputError if there is no such module */
export function resolveModule(path: string): string {
  try {
    return createRequire(resolve(path)).resolve(resolve(path));
  } catch {
    const problem = existsSync(path)
      ? 'is a directory, not a module'
      : describeSystemError({ code: 'ENOENT', path });
    throw new InputError(path, `cannot be loaded: ${problem}`);
  }
}

function loading<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    mapStackOf(cause);
    const problem = `cannot be loaded: ${String(cause)}${siteSuffix(cause)}`;
    throw Object.assign(new InputError(path, problem), { cause });
  }
}

/** Whether a module may have failed only because it, or one of its imports, is not CommonJS. */
function needsCompiler(thrown: unknown): boolean {
  const { name, code = '' } = Object(thrown) as NodeJS.ErrnoException;
  return name === 'SyntaxError' || /^(MODULE_NOT_FOUND|ERR_REQUIRE_)/.test(code);
}

function bundleFactory(file: string, bundle: Bundle): () => unknown {
  const require = createRequire(file);
  const library = () => (TYPESCRIPT.test(file) ? PLUGIN_API : ringsimFor(require));
  const factory = evaluateModule(bundle);
  return () => factory((name) => (name === 'ringsim' ? library() : require(name)));
}

/** An instance has its own copy of each local file. Some npm packages cannot be loaded twice. */
function commonJsFactory(entry: string): () => unknown {
  const factories = new Map<string, ModuleFactory>();
  const load = (file: string, instances: Map<string, ModuleObject>): unknown => {
    if (instances.has(file)) return instances.get(file)!.exports;
    if (!factories.has(file)) factories.set(file, evaluateFile(file));
    const shared = createRequire(file);
    const require = Object.assign((name: string): unknown => {
      if (name === 'ringsim') return ringsimFor(shared);
      const found = shared.resolve(name);
      const isShared = isBuiltin(name) || PACKAGE_FILE.test(found) || found.endsWith('.node');
      return isShared ? shared(name) : load(found, instances);
    }, shared);
    const module = { exports: {}, id: file, filename: file, path: dirname(file), require };
    instances.set(file, module);
    return factories.get(file)!(require, module);
  };
  return () => load(entry, new Map());
}

function evaluateFile(file: string): ModuleFactory {
  const text = readFileSync(file, 'utf8');
  const code = file.endsWith('.json') ? `module.exports = ${text}` : text;
  return evaluateModule({ url: pathToFileURL(file).href, code, sources: [file] });
}

/** Returns the whole library if it is installed next to the module. */
function ringsimFor(load: NodeJS.Require): unknown {
  try {
    return load('ringsim');
  } catch {
    return PLUGIN_API;
  }
}
