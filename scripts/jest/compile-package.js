/** Bundles a package that has only ES modules into one CommonJS module, which jest can `require`. */

const { pathToFileURL } = require('node:url');
const { buildSync } = require('esbuild');

/** @param {string} path the package's entry point */
module.exports = (path) => {
  const { outputFiles } = buildSync({
    entryPoints: [path],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(path).href) },
  });
  // The block lets the package declare its own `__dirname`.
  return { code: `'use strict';{${outputFiles[0].text}}` };
};
