import { compile, run } from './test-machine';

test('a computed path in a directory that does not exist fails when it is loaded', () => {
  const { output } = run({
    'main.js': `const name = process.title, report = (error) => console.log(error.code);
      try { 'é' && require('./build/' + name); } catch (e) { report(e); } try { require(\`./b/\${name}.js\`); } catch (e) { report(e); }
      import(
        './build/' + name).catch(report);
      try { require('not-installed'); } catch (e) { report(e); }`,
  });
  expect(output).toEqual([...Array<string>(3).fill('MODULE_NOT_FOUND'), 'ERR_MODULE_NOT_FOUND']);
});

test('a computed path can name a module next to files that are not code', () => {
  const files = { 'parts/node.js': 'module.exports = 7;', 'parts/README.md': '# Parts' };
  const main = `console.log(require('./parts/' + process.title + ['.js'][0]));`;
  expect(run({ 'main.js': main, ...files }).output).toEqual(['7']);
  expect(() => compile({ 'main.js': `require('./parts/README.md');`, ...files })).toThrow('loader');
});

test('TypeScript can call and extend the namespace of a CommonJS function', () => {
  const { output } = run({
    'main.ts': `import * as f from './f'; import g from './f'; import * as Base from './base';
      class Mine extends Base {}
      console.log(f(), f.size, g(), new Mine() instanceof Base, new Base().id);`,
    'f.js': 'module.exports = Object.assign(() => 1, { size: 2 });',
    'base.js': 'module.exports = class { id = 3; };',
  });
  expect(output).toEqual(['1 2 1 true 3']);
});
