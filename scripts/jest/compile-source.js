/** Compiles one file of `src` for jest. esbuild does it six times faster than ts-jest. */

const { transformSync } = require('esbuild');

/**
 * esbuild exports through getters, which are slow and which `jest.spyOn` cannot replace. A module
 * keeps them only if it exports a variable, whose value may change.
 */
const PLAIN_EXPORTS =
  'module.exports = Object.defineProperty(Object.assign({}, module.exports), "__esModule", { value: true });\n';

/**
 * @param {string} source
 * @param {string} path
 */
module.exports = (source, path) => {
  const { code, map } = transformSync(source, {
    loader: 'ts',
    format: 'cjs',
    target: 'node26',
    // Jest can follow only `require`.
    supported: { 'dynamic-import': false },
    tsconfigRaw: { compilerOptions: { strict: true } },
    sourcefile: path,
    sourcemap: true,
    sourcesContent: false,
  });
  return { code: /^export let /m.test(source) ? code : code + PLAIN_EXPORTS, map };
};
