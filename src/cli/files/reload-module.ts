/** Loads a user's module, bypassing the CommonJS and ES module caches. */

import { createRequire, register } from 'node:module';
import { pathToFileURL } from 'node:url';
import { types } from 'node:util';
import { flushSignals, withTimeLimit } from '../workers/time-limit';

/** Error codes with which `require` rejects an ES module. */
const ESM_ERROR_CODES = ['ERR_REQUIRE_ESM', 'ERR_REQUIRE_ASYNC_MODULE'];

const PACKAGE = /[\\/]node_modules[\\/]/;

/** Counts ES module loads. Node.js caches modules by URL, so each load uses a new URL fragment. */
let loads = 0;

/**
 * Source code of a module resolution hook. It copies a module's `#loadN` URL fragment to the local
 * files that the module imports, so that they bypass the module cache too.
 */
const RESOLVE_HOOK = `export async function resolve(specifier, context, next) {
  const found = await next(specifier, context);
  const [load] = /#load\\d+$/.exec(context.parentURL) ?? [];
  const isTheirs = found.url.startsWith('file:') && !found.url.includes('/node_modules/');
  return load !== undefined && isTheirs ? { ...found, url: found.url + load } : found;
}`;

/**
 * Loads a fresh instance of a module and of the local files that it imports, and returns its
 * exports.
 */
export async function reloadModule(file: string): Promise<unknown> {
  const require = createRequire(file);
  // Evict everything from the cache except npm packages, some of which cannot be loaded twice.
  const files = Object.keys(require.cache).filter((name) => !PACKAGE.test(name));
  for (const name of files) Reflect.deleteProperty(require.cache, name);
  // Handle any pending Ctrl-C first, because it would be lost once the time-limited call starts.
  await flushSignals();
  try {
    const loaded = withTimeLimit(() => require(file) as unknown);
    // Newer Node.js versions can `require` an ES module, but they return the cached instance. In
    // that case, fall through to the `import()` below.
    if (!types.isModuleNamespaceObject(loaded)) return loaded;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (!ESM_ERROR_CODES.includes(code)) throw error;
  }
  if (loads === 0) {
    // Node.js 20.5 and older lack `register`. On those versions, the module's imports are not
    // reloaded.
    const given = register as typeof register | undefined;
    given?.(`data:text/javascript,${encodeURIComponent(RESOLVE_HOOK)}`);
  }
  return import(`${pathToFileURL(file).href}#load${++loads}`);
}
