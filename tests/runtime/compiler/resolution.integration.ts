import { expectSameAsNode, outputOf, run } from '../process/test-machine';

const packageOf = (name: string, fields: object) => ({
  [`node_modules/${name}/package.json`]: JSON.stringify(fields),
  [`node_modules/${name}/index.js`]: `exports.file = 'index.js';`,
  [`node_modules/${name}/other.mjs`]: `export const file = 'other.mjs';`,
});
const withCondition = (name: string) =>
  packageOf(`if-${name}`, { exports: { [name]: './other.mjs', default: './index.js' } });

test('packages resolve with the conditions and fields of Node.js', () => {
  const names = ['if-module', 'if-module-sync', 'if-import', 'if-browser', 'field'];
  const load = (name: string) =>
    `console.log(require('${name}').file, (await import('${name}')).file);`;
  expectSameAsNode({
    'main.js': `(async () => { ${names.map(load).join('')} })();`,
    ...withCondition('module'),
    ...withCondition('module-sync'),
    ...withCondition('import'),
    ...withCondition('browser'),
    ...packageOf('field', { module: './other.mjs' }),
  });
});

test('require loads an ES module', () => {
  expectSameAsNode({
    'main.js': `const [named, mixed] = [require('./named.mjs'), require('./mixed.mjs')];
      console.log(require('./chosen.mjs'), named.__esModule, mixed.__esModule, mixed.default);
      named.add();
      console.log(named.count, named === require('./named.mjs'), named[Symbol.toStringTag]);
      const [name] = ['./chosen.mjs'];
      import(name).then(({ other }) => console.log(other, require(name)));`,
    'named.mjs': 'export let count = 0; export const add = () => count++;',
    'mixed.mjs': 'export default 1;',
    'chosen.mjs': `const value = 2; export { value as 'module.exports', value as other };`,
  });
  const typed = { 'main.js': `console.log(require('./a.ts').__esModule)`, 'a.ts': 'export let a' };
  expect(outputOf(typed)).toEqual(['true']);
});

test('import.meta.resolve finds paths, built-in modules and packages', () => {
  expectSameAsNode({
    'main.mjs': `const show = (url) => console.log(url.replace(import.meta.resolve('./'), ''));
      for (const name of ['./absent.js', './a/../b c?d', '/e', '.', 'fs', 'node:fs']) show(import.meta.resolve(name));
      [import.meta.resolve('if-import'), import.meta.resolve('#own'), import.meta.resolve('plain/a.proto')].forEach(show);
      try { import.meta.resolve('absent'); } catch ({ code }) { console.log(code); }`,
    'package.json': '{ "imports": { "#own": "./main.mjs" } }',
    'node_modules/plain/a.proto': '',
    ...withCondition('import'),
  });
  const { end } = run({ 'main.mjs': `['a'].map(import.meta.resolve)`, ...packageOf('a', {}) });
  expect(JSON.stringify(end)).toContain('import.meta.resolve cannot find a in the simulation');
});

test('the advice for an add-on names its package, and not the loader', () => {
  const { end } = run({
    'main.js': `require('store');`,
    'node_modules/store/index.js': `require('engine');`,
    'node_modules/engine/index.js': `require('loader')(__dirname);`,
    'node_modules/loader/index.js': `module.exports = (path) => require(path + '/a.node');`,
  });
  expect(JSON.stringify(end)).toContain('instead of engine,');
});
