/** Compiles a plug-in's module once, into a function that creates a fresh instance for each run. */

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
import { definitionIn, PLUGIN_API, type PluginModule } from '../definition/plugin-module';
import { TYPESCRIPT } from '../../runtime/compiler/external-imports';
import { guardPlugins, withDormantGuard, withoutLeakGuard } from '../../simulation/leak-guard';
import { withTimeLimit } from '../../simulation/time-limit';
import { compileAsyncPlugin } from './async-plugin';
import { chooseLoader } from './choose-loader';
import { compileModule, PACKAGE_FILE } from './compile-module';
import { describeSystemError } from '../../common/system-error';

export { loadImported } from './async-plugin';

/**
 * Prepares a module for the loader that its syntax calls for. Node.js executes none of it yet.
 * @throws InputError if the module is missing or cannot be compiled
 */
export function openModule(path: string): PluginModule {
  const file = resolveModule(path);
  const { definesAsync, loader } = loading(path, () => chooseLoader(file));
  // The async definition may be a variant that the module does not export as its default.
  const compiled = definesAsync && loadAsyncModule(path);
  if (compiled) return compiled;
  guardPlugins();
  const factory = () => (loader === 'commonjs' ? commonJsFactory(file) : bundleFactory(path, file));
  // The bundle of an imported module only serves a caller that cannot wait, and may not compile.
  let instantiate = loader === 'import' ? undefined : factory();
  const definition = () => {
    const exports = (instantiate ??= factory());
    return loading(path, () =>
      withDormantGuard(() => withTimeLimit(() => definitionIn(exports()))),
    );
  };
  return { path, loader, definition };
}

/** Executes a module once, so that its errors appear before any run. */
export function startModule(module: PluginModule): PluginModule {
  if (module.loader === 'async') return module;
  const unused = [module.definition()];
  // Syntax cannot show that a package made the definition, or that code has set `async` later.
  const compiled = isAsync(unused[0]) && loadAsyncModule(module.path);
  if (compiled) return compiled;
  return { ...module, definition: () => unused.pop() ?? module.definition() };
}

/** Loads a module without waiting for an import. */
export function loadModule(path: string): PluginModule {
  return startModule(openModule(path));
}

export function loadPlugin(directory: string, path: string): PluginModule {
  return loadModule(isAbsolute(path) ? path : join(directory, path));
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

function bundleFactory(path: string, file: string): () => unknown {
  const require = createRequire(file);
  const library = () => (TYPESCRIPT.test(file) ? PLUGIN_API : ringsimFor(require));
  const factory = evaluateModule(compileModule(path, 'node'));
  return () => factory((name) => (name === 'ringsim' ? library() : require(name)));
}

/** An instance has its own copy of each local file. Some npm packages cannot be loaded twice. */
function commonJsFactory(entry: string): () => unknown {
  const factories = new Map<string, ModuleFactory>();
  const load = (file: string, instances: Map<string, ModuleObject>): unknown => {
    if (instances.has(file)) return instances.get(file)!.exports;
    const factory = factories.getOrInsertComputed(file, () =>
      evaluateFile(file, file !== entry && PACKAGE_FILE.test(file)),
    );
    const shared = createRequire(file);
    const require = Object.assign((name: string): unknown => {
      if (name === 'ringsim') return ringsimFor(shared);
      const found = shared.resolve(name);
      const isShared = isBuiltin(name) || PACKAGE_FILE.test(found) || found.endsWith('.node');
      try {
        // A package loads only once, so it must not use up the random numbers of one instance.
        if (isShared) return withDormantGuard((): unknown => shared(name));
      } catch (error) {
        // Jest cannot require a package of ES modules.
        const { name: type, code = '' } = Object(error) as NodeJS.ErrnoException;
        if (type !== 'SyntaxError' && !code.startsWith('ERR_REQUIRE_')) throw error;
      }
      return load(found, instances);
    }, shared);
    const module = { exports: {}, id: file, filename: file, path: dirname(file), require };
    instances.set(file, module);
    return factory(require, module);
  };
  return () => load(entry, new Map());
}

function evaluateFile(file: string, isPackage: boolean): ModuleFactory {
  if (isPackage) return evaluateModule(compileModule(file, 'node'));
  const text = readFileSync(file, 'utf8');
  const code = file.endsWith('.json') ? `module.exports = ${text}` : text;
  return evaluateModule({ url: pathToFileURL(file).href, code, sources: [file] });
}

/**
 * Returns what a module gets from `ringsim`. Few plug-ins use more than `PLUGIN_API`, so the library
 * that is installed next to the module is loaded only for another name. That name is inherited,
 * because a bundle copies the own properties of each import.
 */
function ringsimFor(load: NodeJS.Require): unknown {
  const get = (target: object, name: string | symbol): unknown => {
    const isExport = typeof name === 'string' && name !== '__esModule' && !(name in target);
    return Reflect.get(isExport ? installedLibrary(load) : target, name);
  };
  return Object.setPrototypeOf({ ...PLUGIN_API }, new Proxy({}, { get }));
}

function installedLibrary(load: NodeJS.Require): object {
  try {
    return withoutLeakGuard(() => load('ringsim') as object);
  } catch {
    return {};
  }
}
