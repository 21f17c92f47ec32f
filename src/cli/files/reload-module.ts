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
 * A resolve hook that passes the fragment on to the module's local imports, so that they reload
 * too.
 */
const RESOLVE_HOOK = `export async function resolve(specifier, context, next) {
  const found = await next(specifier, context);
  const [load] = /#load\\d+$/.exec(context.parentURL) ?? [];
  const isTheirs = found.url.startsWith('file:') && !found.url.includes('/node_modules/');
  return load !== undefined && isTheirs ? { ...found, url: found.url + load } : found;
}`;

/**
 * Returns a module's exports, with the state of the module and of its local imports reinitialized.
 */
export async function reloadModule(file: string): Promise<unknown> {
  const require = createRequire(file);
  // Keep packages cached, because some cannot be loaded twice.
  const files = Object.keys(require.cache).filter((name) => !PACKAGE.test(name));
  for (const name of files) Reflect.deleteProperty(require.cache, name);
  // Handle any pending Ctrl-C first, because it would be lost once the time-limited call starts.
  await flushSignals();
  try {
    const loaded = withTimeLimit(() => require(file) as unknown);
    // Newer Node.js versions can `require` an ES module, but always return the cached instance.
    if (!types.isModuleNamespaceObject(loaded)) return loaded;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (!ESM_ERROR_CODES.includes(code)) throw error;
  }
  if (loads === 0) {
    // Node.js 20.5 and older lack `register`, so there the module's imports are loaded only once.
    const given = register as typeof register | undefined;
    given?.(`data:text/javascript,${encodeURIComponent(RESOLVE_HOOK)}`);
  }
  return import(`${pathToFileURL(file).href}#load${++loads}`);
}
