/**
 * Compiles `src` with esbuild, as the build does, and the tests with ts-jest. All test targets share
 * one cache. The cache key of ts-jest includes the whole configuration, so each `--testMatch` would
 * compile every file again.
 */

const { createHash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { join, sep } = require('node:path');
const { dependencies, devDependencies } = require('../../package.json');
const compileSource = require('./compile-source');

const SOURCES = join(__dirname, '../../src') + sep;

/**
 * @param {import('ts-jest').TsJestTransformerOptions} settings
 * @returns {import('@jest/transform').SyncTransformer<import('ts-jest').TsJestTransformerOptions>}
 */
module.exports.createTransformer = (settings) => {
  const compilers = [
    settings,
    devDependencies['ts-jest'],
    devDependencies.typescript,
    dependencies.esbuild,
    readFileSync(require.resolve('./compile-source'), 'utf8'),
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
      if (path.startsWith(SOURCES)) return compileSource(source, path);
      // With a warm cache, nothing needs TypeScript, which takes a second to load.
      tsJest ??= new (require('ts-jest').TsJestTransformer)(settings);
      return tsJest.process(source, path, options);
    },
  };
};
