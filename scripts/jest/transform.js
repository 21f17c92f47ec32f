/**
 * Compiles `src` and ES modules with esbuild, and the tests with ts-jest. All test targets share
 * one cache. The cache key of ts-jest includes the whole configuration, so each `--testMatch` would
 * compile every file again.
 */

const { createHash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { join, sep } = require('node:path');
const compilePackage = require('./compile-package');
const compileSource = require('./compile-source');

const SOURCES = join(__dirname, '../../src') + sep;

/**
 * @param {import('ts-jest').TsJestTransformerOptions} settings
 * @returns {import('@jest/transform').SyncTransformer<import('ts-jest').TsJestTransformerOptions>}
 */
module.exports.createTransformer = (settings) => {
  const compilers = [
    settings,
    ...['../../package-lock.json', './compile-package', './compile-source'].map((file) =>
      createHash('sha1')
        .update(readFileSync(require.resolve(file)))
        .digest('hex'),
    ),
  ];
  /** @type {import('ts-jest').TsJestTransformer | undefined} */
  let tsJest;
  return {
    getCacheKey: (source, path, { instrument }) =>
      createHash('sha1')
        .update(JSON.stringify([compilers, path, instrument]))
        .update(source)
        .digest('hex'),
    process(source, path, options) {
      if (!path.endsWith('.ts')) return compilePackage(path);
      if (path.startsWith(SOURCES)) return compileSource(source, path);
      // With a warm cache, nothing needs TypeScript, which takes a second to load.
      tsJest ??= new (require('ts-jest').TsJestTransformer)(settings);
      return tsJest.process(source, path, options);
    },
  };
};
