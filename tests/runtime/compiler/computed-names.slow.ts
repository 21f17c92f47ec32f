import { expectSameAsNode, outputOf, run } from '../process/test-machine';

describe('a computed name', () => {
  test('finds the files that the code names, next to one that cannot be compiled', () => {
    expectSameAsNode({
      'main.js': `const { join } = require('path'), folder = join(__dirname, 'lib', 'handlers');
        for (const name of ['put.js', 'get', 'nested']) console.log(require(join(folder, name)).name);
        console.log(require(join(folder, 'put')) === require('./lib/handlers/put'), require('./lib/load')('./data.json'));
        console.log(require('./parts/' + ['one'][0]), require('loader')(folder + '/get.js').name);
        import(require('url').pathToFileURL(join(folder, 'late.mjs'))).then(({ name }) => console.log(name));`,
      'lib/handlers/put.js': `exports.name = 'put';`,
      'lib/handlers/get.js': `exports.name = 'get';`,
      'lib/handlers/nested/index.js': `exports.name = 'nested';`,
      'lib/handlers/late.mjs': `export const name = 'late';`,
      'lib/handlers/broken.js': 'const = 1;',
      'lib/load.js': `const known = ['data.json']; module.exports = (name) => require(name);`,
      'lib/data.json': '7',
      'parts/one.js': 'module.exports = 1;',
      'node_modules/loader/index.js': 'module.exports = (path) => require(path);',
    });
  });

  const LOADER = { 'node_modules/loader/index.js': 'module.exports = (name) => require(name);' };
  const DUAL = {
    'node_modules/dual/package.json': `{ "exports": { "import": "./a.mjs", "require": "./b.js" } }`,
    'node_modules/dual/a.mjs': `export const kind = 'import';`,
    'node_modules/dual/b.js': `exports.kind = 'require';`,
  };

  test.each([
    `const directory = join(__dirname, 'kinds');\nmodule.exports = require(join(directory, name));`,
    'module.exports = require(`${__dirname}/kinds/${name}.js`);',
    `const path = './kinds/' + name;\nmodule.exports = module.require(path);`,
    `if (global.wrap) require = wrap(require); const load = require;\nmodule.exports = load('./kinds/one');`,
    `module.exports = require(join(__dirname, name));`,
    `module.exports = require('loader')(__dirname + '/kinds/' + name);`,
  ])("finds a package's own files: %s", (source) => {
    expectSameAsNode({
      'main.js': `console.log(require('shapes'));`,
      'node_modules/shapes/index.js': `const { join } = require('path'); let name = 'one';\n${source}`,
      'node_modules/shapes/kinds/one.js': 'module.exports = 1;',
      'node_modules/shapes/one.js': 'module.exports = 2;',
      ...LOADER,
    });
  });

  test('finds a package that the program imports, and the literal names of createRequire', () => {
    expectSameAsNode({
      'main.mjs': `import load from 'loader'; import driver from 'driver'; import modern from 'modern';
        console.log(load('driver') === driver, modern);`,
      'node_modules/driver/index.js': 'exports.a = 1;',
      'node_modules/modern/package.json': '{ "main": "a.mjs", "version": "1.2.3" }',
      'node_modules/modern/a.mjs': `import { createRequire } from 'module'; const require = createRequire(import.meta.url);
        export default require('./package.json').version + require('dual').kind;`,
      ...LOADER,
      ...DUAL,
    });
  });

  test('throws for a file that does not exist', () => {
    expectSameAsNode({
      'main.js': `require('optional');`,
      'node_modules/optional/index.js': `for (const name of ['./absent', process.cwd() + '/no/settings.js'])
        try { require(name); } catch ({ code }) { console.log(code); }`,
    });
  });

  test.each([
    [`console.log(load('dual').kind);`, 'require'],
    [`import 'dual'; console.log(load('dual').kind);`, 'require'],
    [`import 'dual'; console.log((await import(['dual'][0])).kind);`, 'import'],
    [`console.log(load('../dual/b').kind);`, 'require'],
    [`import 'twice'; console.log(load('twice'));`, 'inner'],
  ])("stops the run for another package's module, with advice that works: %s", (source, output) => {
    const files = {
      'main.mjs': `import load from 'loader'; ${source}`,
      'node_modules/twice/index.js': `module.exports = 'outer';`,
      'node_modules/loader/node_modules/twice/index.js': `module.exports = 'inner';`,
      ...LOADER,
      ...DUAL,
    };
    const { message } = run(files).end as { message: string };
    const [, line = '', path = ''] = /`(.+?)`(?:.* path of (\S+)\.)?/.exec(message) ?? [];
    files['main.mjs'] += line.replace('PATH', path);
    expect(outputOf(files)).toEqual([output]);
  });

  test('stops the run for any other file, with advice that works', () => {
    const files = {
      'main.js': `console.log(require(atob('${btoa('./hidden/one')}')));`,
      'hidden/one.js': 'module.exports = 1;',
    };
    expect(run(files).end).toMatchObject({
      message: expect.stringContaining('a string that starts with ./') as unknown,
    });
    expect(outputOf({ ...files, 'main.js': `${files['main.js']} // './hidden'` })).toEqual(['1']);
  });
});
