import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { chooseLoader } from '../../src/plugins/loading/choose-loader';
import { localFilesOf } from '../../src/plugins/loading/compile-module';
import { loadModule } from '../../src/plugins/loading/load-plugin';
import { mayDefineAsync, syntaxOf } from '../../src/plugins/loading/module-syntax';
import { writeFiles } from '../runtime/process/test-machine';

test.each([
  "const sim = require('ringsim'); const { protocol } = sim;",
  "const sim = require('ringsim'), same = sim, define = same['protocol'];",
  "let define; ({ protocol: define } = require('ringsim'));",
  "function make() { return sim.protocol; } const sim = require('ringsim');",
  "const sim = __importDefault(require('ringsim')); (0, sim.default.protocol)(members);",
  "const { protocol } = await import('ringsim');",
  "import sim from 'ringsim'; export const { protocol: define } = sim;",
  "export { protocol as define } from 'ringsim';",
  'module.exports = { async: isAsync, create() {} };',
  'class Mine { async = true; create(): void {} }',
])('%s defines an async plug-in', (source) => {
  expect(syntaxOf('plugin.ts', source).definesAsync).toBe(true);
  expect(mayDefineAsync(source)).toBe(true);
});

test.each([
  "const { membershipProtocol: protocol } = require('ringsim');",
  "import { membershipProtocol as protocol } from 'ringsim'; protocol({ create() {} });",
  "import * as sim from 'ringsim'; const name = options.protocol, { protocol } = sim.fields;",
  "// const { protocol } = require('ringsim');",
  'module.exports = { async: false, create() {}, options: { async: true } };',
])('%s does not', (source) => {
  expect(syntaxOf('plugin.ts', source).definesAsync).toBe(false);
});

test.each<[string, Record<string, string>]>([
  [
    'commonjs',
    {
      'p.js': "with (require('./q')) return;",
      'q.js': "require('./r.json')",
      'r.json': '{ "a": 1 }',
    },
  ],
  ['commonjs', { 'p.js': "if (false) require('./missing');" }],
  ['bundle', { 'p.ts': 'module.exports = {};' }],
  [
    'bundle',
    {
      'p.js': "import 'node:fs'; export * from './q.js';",
      'q.js': 'export default async () => await 0;',
    },
  ],
  ['import', { 'p.js': "export * from './q.js';", 'q.js': 'export default await 0;' }],
  ['import', { 'p.mjs': 'export default import.meta.url;' }],
  ['import', { 'p.mjs': "import 'dep';", 'node_modules/dep/index.js': '' }],
  ['import', { 'p.js': "require('./q');", 'q.ts': 'export const n: number = 1;' }],
])('the loader is %s for %j', (loader, files) => {
  expect(chooseLoader(join(writeFiles(files), Object.keys(files)[0]!)).loader).toBe(loader);
});

test.each([
  ['p.js', "module.exports = require('./q');"],
  ['p.ts', "export { default } from './q';"],
])('Node.js does not execute %s, which passes on an async definition', (entry, source) => {
  const directory = writeFiles({
    [entry]: source,
    'q.js': `require('fs').writeFileSync(__dirname + '/written', '');
      module.exports = require('ringsim').protocol({ name: 'q', create: () => ({}) });`,
  });
  expect(loadModule(join(directory, entry)).loader).toBe('async');
  expect(existsSync(join(directory, 'written'))).toBe(false);
});

test("ringsim's sources are not the plug-in's files, even if tsconfig.json maps the name to them", () => {
  const directory = writeFiles({
    'p.ts': "export * from 'ringsim';",
    'sources/index.ts': 'export const fields = {};',
    'tsconfig.json': '{ "compilerOptions": { "paths": { "ringsim": ["./sources/index.ts"] } } }',
  });
  expect(localFilesOf(join(directory, 'p.ts'))).toEqual([expect.stringMatching(/p\.ts$/)]);
});
