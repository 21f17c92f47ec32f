/**
 * ts-jest with one cache for all test targets. Its own cache key includes the whole configuration,
 * so each `--testMatch` would compile every file again.
 */

const { createHash } = require('node:crypto');
const { TsJestTransformer } = require('ts-jest');
const { devDependencies } = require('../../package.json');

/** @param {import('ts-jest').TsJestTransformerOptions} settings */
module.exports.createTransformer = (settings) => {
  const transformer = new TsJestTransformer(settings);
  const compiler = [settings, devDependencies['ts-jest'], devDependencies.typescript];
  transformer.getCacheKey = (source, path, { instrument }) =>
    createHash('sha1')
      .update(JSON.stringify([compiler, path, instrument]))
      .update(source)
      .digest('hex');
  return transformer;
};
