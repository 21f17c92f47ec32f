/** Leaves to Node.js an ES module that cannot be bundled, such as one with top-level `await`. */

import { createRequire, registerHooks, type ResolveHookSync } from 'node:module';
import { pathToFileURL } from 'node:url';
import { PACKAGE_FILE } from '../../plugins/loading/compile-module';
import { evaluate } from '../../plugins/loading/compiled-module';
import { beginLoading, liftLeakGuard } from '../../simulation/leak-guard';

/** Counts ES module loads. Node.js caches modules by URL, so each load uses a new URL fragment. */
let loads = 0;

/**
 * Copies a module's `#loadN` URL fragment to the local files that the module imports, so that they
 * bypass the module cache too.
 */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const found = next(specifier, context);
  const [load] = /#load\d+$/.exec(context.parentURL ?? '') ?? [];
  const isTheirs = found.url.startsWith('file:') && !found.url.includes('/node_modules/');
  // A linked copy of ringsim is outside `node_modules`, and has no exports if it is imported twice.
  const isFresh = load !== undefined && isTheirs && specifier !== 'ringsim';
  return isFresh ? { ...found, url: found.url + load } : found;
};

/** Returns the exports of a fresh instance of a module and of the local files that it imports. */
export function importModule(file: string): Promise<unknown> {
  const { cache } = createRequire(file);
  for (const name in cache) if (!PACKAGE_FILE.test(name)) Reflect.deleteProperty(cache, name);
  if (loads === 0) registerHooks({ resolve });
  const url = `${pathToFileURL(file).href}#load${++loads}`;
  return importGuarded(url);
}

const importUrl = (url: string) => evaluate(`import(${JSON.stringify(url)})`) as Promise<object>;
const inline = (code: string) => `data:text/javascript,${encodeURIComponent(code)}`;

/**
 * Node.js evaluates the imports of a module in order, and lets no other code run between them. So
 * the two that surround the plug-in guard just its top-level code, up to the first `await`.
 */
async function importGuarded(url: string): Promise<unknown> {
  const shared = inline(`export default {}; // ${url}`);
  const { default: hooks } = (await importUrl(shared)) as { default: object };
  Object.assign(hooks, { beginLoading, liftLeakGuard });
  const calling = (name: string) =>
    JSON.stringify(inline(`import hooks from ${JSON.stringify(shared)}; hooks.${name}();`));
  const source = `import ${calling('beginLoading')};
    export * as exports from ${JSON.stringify(url)};
    import ${calling('liftLeakGuard')};`;
  try {
    return Reflect.get(await importUrl(inline(source)), 'exports');
  } finally {
    liftLeakGuard();
  }
}
