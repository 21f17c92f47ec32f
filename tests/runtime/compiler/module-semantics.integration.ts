import { join } from 'node:path';
import { loadScenario, runScenario } from '../../../src/index';
import {
  compile,
  EXITED,
  expectSameAsNode,
  outputOf,
  run,
  writeFiles,
} from '../process/test-machine';

const MODE = '(function () { return this === undefined ? "strict" : this === globalThis; })()';

describe('CommonJS without "use strict"', () => {
  const SLOPPY = `counter = 1; [first, { second }] = [2, { second: 3 }]; for (key in { a: 1 });
    { let local; local = 1; } local = 4;
    Object.freeze(exports).ignored = 1; 'text'.size = 1;
    if (counter) { function inBlock() { return inBlock.name; } }
    function aliased(a) { arguments[0] = 5; return [a, arguments.callee.name, typeof this]; }
    function strict() { 'use strict'; try { undeclared = 1; } catch (error) { return [this, error.name]; } }
    async function later() { 'use strict'; await 0; return ${MODE}; }
    console.log(++globalThis.counter, counter, first, second, key, globalThis.local, ${MODE});
    console.log(inBlock(), aliased.call(7, 0).join(), strict().join(), (function () { return (() => this.counter)(); })());
    later().then(console.log);`;

  test.each<Record<string, string>>([
    { 'main.js': SLOPPY },
    { 'main.js': SLOPPY, 'tsconfig.json': '{ "compilerOptions": { "strict": true } }' },
    { 'main.mjs': `import 'old'; console.log(${MODE});`, 'node_modules/old/index.js': SLOPPY },
    {
      'main.js': `exports.early = 1; console.log(require('./cycle'), require('./strict'));`,
      'cycle.js': `module.exports = require('./main').early;`,
      'strict.js': `/* A license. */\n// A comment.\n"use strict"; module.exports = ${MODE};`,
    },
    {
      'main.js': `console.log(Function('o', 'with (o) made = a\\nthis.more = 2; return this === globalThis')({ a: 1 }), made, more);
        console.log(Function('"use strict"; return this')(), eval('${MODE}'));`,
    },
  ])('runs as in Node.js: %#', (files) => {
    expectSameAsNode(files);
    for (const name of ['counter', 'first', 'local', 'made', 'more'])
      expect(name in globalThis).toBe(false);
  });

  const SCOPES = `var name = 'outer', kept = 1, self = { name: 'inner', exports: 5, own() { return this === self; } };
    with (self) { console.log(name, exports, own(), typeof absent, require('./names.js')); name = 'set'; var added = name; }
    if (!kept) with (self) console.log('never'); else console.log(name, self.name, added);
    for (const each of [{ n: 1 }, { n: 2 }]) with (Math) with (each) { if (n > 1) break; console.log(max(n, 0)); }
    made = 1; with (self) console.log(delete name, delete kept, delete (made), typeof made, name); made = 2;
    try { require('not-installed'); } catch ({ code }) { console.log('é', code, delete code); }
    (async () => { with ({ late: 3 }) { await null; console.log(late, (() => late)()); } })();`;
  // The bundler would rename the variables that have the name of another file's.
  const NAMES = `with ({ a: 1 }) module.exports = typeof name + typeof self.x + a; var self;`;

  test.each<Record<string, string>>([
    { 'main.js': SCOPES },
    { 'main.js': SCOPES, 'tsconfig.json': '{ "compilerOptions": { "strict": true } }' },
    {
      'main.mjs': `import './old.js'; const name = 1, added = 2; console.log(name, added);`,
      'old.js': SCOPES,
    },
  ])('can use with, and delete a variable: %#', (files) => {
    expectSameAsNode({ ...files, 'names.js': `var self = {}; ${NAMES}` });
    expect('made' in globalThis).toBe(false);
  });

  test.each<Record<string, string>>([
    { 'main.js': `'use strict'; with ({}) 1;` },
    { 'main.js': `function f(a) { 'use strict'; delete a; }` },
    { 'main.mjs': 'with ({}) 1;' },
  ])('strict code cannot: %j', (files) => {
    expect(() => compile(files)).toThrow('cannot be used');
  });

  test('can use the other syntax that strict mode forbids, except for two names', () => {
    expectSameAsNode({
      'main.js': `var package = 0755, static = 08, let = '\\033'.length; for (var i = 1 in {});
        if (1) function twice(a, a) { return a; }
        var { await = 4, public } = { public: 5 }; yield: for (;;) break yield;
        console.log(JSON.stringify({ await, public }), { static: 6 }.static);
        console.log(package, static, let, i, twice(1, 2)); return; console.log('never');`,
    });
    expectSameAsNode({
      'main.mjs': `import './declared.js'; import './undeclared.cjs';`,
      'declared.js': `var static = 'outer', object = { static: 'inner' }; function public() {}
        with (object) console.log(static, public.name); console.log(eval('static'));`,
      'undeclared.cjs': `console.log(typeof package); interface = 3; console.log({ interface }, globalThis.interface);`,
    });
    expect(() => compile({ 'main.js': 'function f(eval) {}' })).toThrow('rename the variable');
  });

  test("keeps a plug-in's undeclared variables on their node", () => {
    const directory = writeFiles({
      'p.yaml': 'protocol: p.js\nduration: 1s\ncluster: { nodes: 2 }',
      'p.js': `const note = require('old');
        module.exports = require('ringsim').protocol({ name: 'p', events: { noted: {} }, create(host) {
          note(host.self);
          setTimeout(() => host.record({ kind: 'noted', seen: note(0) }), 10);
          return {};
        } });`,
      'node_modules/old/index.js': `seen = 0; module.exports = function (n) { seen = seen + n; return this.seen; };`,
    });
    const { events } = runScenario(loadScenario(join(directory, 'p.yaml')));
    for (const seen of [1, 2])
      expect(events.where({ event: 'noted', node: `n${seen}`, seen })).toHaveLength(1);
  });
});

test('the entry file is the main module, and may use top-level await', () => {
  expectSameAsNode({
    'main.js': `const { main } = require; exports.id = 1;
      console.log(require.main === module, main === module, require('./other'));`,
    'other.js': `module.exports = [require.main === module, require.main.exports.id].join();`,
  });
  expect(run({ 'main.js': '\nnull.x;' }).end?.site).toEqual({
    file: 'main.js',
    line: 2,
    callers: [],
  });
  const awaiting = `const { setTimeout: sleep } = require('timers/promises');
    if (require.main === module) console.log(await sleep(1, 'awaited'));`;
  for (const entry of ['main.js', 'main.ts'])
    expect(outputOf({ [entry]: awaiting })).toEqual(['awaited']);
});

test('TypeScript can pass on types from declaration files', () => {
  const types = {
    'job.d.ts': 'export interface Job {}',
    'node_modules/@types/ids/package.json': '{}',
  };
  const index = `export { Job } from './job.js'; import { Id } from 'ids'; export { Id }; export const n = 1;`;
  const main = `import { n, Job } from './index'; const job: Job = n; console.log(job);`;
  expect(outputOf({ 'main.ts': main, 'index.ts': index, ...types })).toEqual(['1']);
  const used = run({ 'main.ts': `import { Job } from './job'; Job();`, ...types });
  expect(used.end).toMatchObject({
    message: expect.stringContaining('Cannot find module') as unknown,
  });
  expect(() => compile({ 'main.ts': `export { Job } from './job';` })).toThrow('Could not resolve');
});

describe('a patched built-in module', () => {
  const patch = `require('os').hostname = () => 'patched';`;

  test('is seen by TypeScript that becomes CommonJS', () => {
    const main = `import { hostname } from 'os'; import './patch';
      console.log(hostname(), { hostname }.hostname());`;
    expect(outputOf({ 'main.ts': main, 'patch.js': patch })).toEqual(['patched patched']);
  });

  test('is seen by an ES module only if that is loaded later', () => {
    const late = `import { hostname } from 'os'; console.log(hostname());`;
    expectSameAsNode({ 'main.js': `${patch} import('./late.mjs');`, 'late.mjs': late });
    const wrapper = `import os, { type } from 'os'; os.type = () => type() + '!'; console.log(os.type());`;
    expect(outputOf({ 'main.mjs': wrapper })).toEqual(['Linux!']);
    expect(outputOf({ 'main.ts': wrapper, 'package.json': '{ "type": "module" }' })).toEqual([
      'Linux!',
    ]);
  });
});

test('decorators get the metadata of tsc, and errors keep their lines', () => {
  const { output, end } = run({
    'main.ts': `import './reflect'; import { Database, Level, Options } from './parts';
      const Service = (_: unknown) => {};
      @Service
      class Api { constructor(db: Database, level: Level, options: Options) {} }
      throw new Error(Api.name);`,
    'parts.ts': `export enum Level { Low } export interface Options {}
      const Service = (_: unknown) => {};
      @Service export class Database { constructor(url: string) {} }`,
    'reflect.js': `Reflect.metadata = (key, types) => () => console.log(key, types.map((type) => type.name).join());`,
    'tsconfig.json':
      '{ "extends": "./base.json", "compilerOptions": { "noEmit": true, "sourceMap": true } }',
    'base.json':
      '{ "compilerOptions": { "module": "commonjs", "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
  });
  expect(output).toEqual(['design:paramtypes String', 'design:paramtypes Database,Number,Object']);
  expect(end).toMatchObject({ message: 'Error: Api', site: { file: 'main.ts', line: 5 } });
});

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

test('an ES module has no process.mainModule, and a process hears of warnings and late handlers', () => {
  expectSameAsNode({
    'main.mjs': `console.log(process.mainModule);
      process.stderr.write = () => true;
      process.on('warning', ({ name, message, code, detail }) => name === 'PromiseRejectionHandledWarning' || console.log(name, message, code, detail));
      process.on('unhandledRejection', (reason, promise) => setTimeout(() => promise.catch(() => {}).then(() => promise.catch(() => {})), 1));
      process.on('rejectionHandled', (promise) => console.log('handled', promise === rejected));
      const rejected = Promise.reject(1);
      for (const rest of [[], ['Own', 'C1'], [{ type: 'Other', detail: 'more' }]]) process.emitWarning('text', ...rest);
      process.emitWarning(new RangeError('error'));`,
  });
});

test('console counts, indents and draws tables', () => {
  expectSameAsNode({
    'main.js': `console.count(); console.count('a'); console.count(); console.countReset(); console.count();
      console.group('outer', 1); console.groupCollapsed(); console.log('two\\nlines');
      console.groupEnd(); console.table([{ a: 1, b: 'x' }, { c: null, 0: [1] }, 5]); console.groupEnd(); console.groupEnd();
      for (const data of [7, [], { x: { a: 1 }, y: true }, new Map([['k', 1]]), new Set(['v']), [[1, 2], [3]]]) console.table(data);
      console.table([{ a: 1, b: 2 }], ['b', 'absent']);`,
  });
});

test('console measures simulated time', () => {
  const main = `console.time(); console.time('b');
    setTimeout(() => { console.timeLog('b', 'so far'); console.timeEnd(); console.timeEnd(); }, 25);`;
  expect(outputOf(main)).toEqual([
    'b: 25ms so far',
    'default: 25ms',
    expect.stringContaining("No such label 'default'"),
  ]);
});

test('a deprecated function warns once, as the flags of process say', () => {
  expectSameAsNode({
    'main.js': `const { deprecate } = require('util');
      process.stderr.write = () => true;
      for (const event of ['warning', 'uncaughtException']) process.on(event, ({ name, message, code }) => console.log(event, name, message, code));
      const add = deprecate(function (n) { return this.base + n; }, 'old', 'D1');
      const Old = deprecate(class { static kind = 'k'; constructor(n) { this.n = n; } }, 'older');
      console.log(add.call({ base: 1 }, 2), add.call({ base: 2 }, 2), new Old(3).n, new Old() instanceof Old, Old.kind);
      setTimeout(() => { process.noDeprecation = true; deprecate(() => {}, 'hidden')(); process.emitWarning('shown'); }, 1);
      setTimeout(() => { process.noDeprecation = false; process.throwDeprecation = true; deprecate(() => {}, 'thrown')(); }, 20);`,
  });
});

test('debuglog follows NODE_DEBUG', () => {
  const main = `import { debuglog } from 'util';
    process.env.NODE_DEBUG = 'db*,a.b';
    for (const name of ['db-pool', 'web', 'axb']) debuglog(name, (log) => console.log(log.enabled))('%d open', 2);`;
  expect(outputOf(main)).toEqual(['true', 'DB-POOL 7: 2 open', 'false', 'false']);
});

test('a property named buffer behaves as any other', () => {
  expectSameAsNode({
    'main.js': `const queue = { buffer: [] }, strict = new Proxy(queue, { get: (_, key) => queue[key].slice() });
      try { queue.buffer.add(1); } catch ({ message }) { console.log(message); }
      ({ a: queue.buffer } = { a: [strict.buffer] }); queue.buffer = queue.buffer.slice();
      const { buffer } = queue, read = () => queue.buffer; console.log(buffer.length, read().length);`,
  });
});

test('a proxy that claims every name stops a with statement', () => {
  const { end } = run({ 'main.js': 'with (new Proxy({}, { has: () => true })) a;' });
  expect(end).toMatchObject({
    kind: 'unsupported',
    message: expect.stringContaining('claims every name') as unknown,
  });
});

test.each<[Record<string, string>, string[]]>([
  [{ 'main.mjs': `\nconsole.log(__dirname);` }, ['main.mjs:2 uses __dirname']],
  [
    { 'main.mjs': `require('fs');\nrequire('./a.cjs');`, 'a.cjs': 'exports.a = __filename;' },
    ['main.mjs:1 uses require', 'main.mjs:2 uses require'],
  ],
  [{ 'main.mjs': `if (require.main === module) console.log(1);` }, ['main.mjs:1 uses require']],
  [{ 'main.ts': `import 'fs'; require('os'); console.log(__dirname);` }, []],
  [
    {
      'main.mjs': `import { createRequire } from 'module'; import './a.cjs';
        const require = createRequire(import.meta.url), __dirname = import.meta.dirname;
        console.log(require('os').EOL, __dirname);`,
      'a.cjs': `require('os');`,
    },
    [],
  ],
])('only an ES module is told that it uses the variables of CommonJS: %#', (files, expected) => {
  const { end, lan } = run(files);
  expect(end).toEqual(EXITED);
  expect([...lan.differences].map((each) => each.split(',')[0])).toEqual(expected);
});

test('using and await using dispose of their resources in reverse order', () => {
  const output = outputOf({
    'main.mjs': `import './old.cjs';
      const sync = (name) => ({ [Symbol.dispose]: () => console.log(name) });
      const slow = (name) => ({ async [Symbol.asyncDispose]() { await new Promise(setImmediate); console.log(name); } });
      await using last = slow('module');
      { using a = sync('a'), none = null; await using b = slow('b'), c = sync('c'); }
      async function* items() { await using source = slow('source'); yield slow('item'); yield slow('never'); }
      for await (await using item of items()) break;
      try { using bad = { [Symbol.dispose]() { throw 'second'; } }; throw 'first'; }
      catch ({ name, error, suppressed }) { console.log(name, error, suppressed); }`,
    'old.cjs': `using file = { [Symbol.dispose]: () => console.log('CommonJS') };`,
  });
  expect(output.join()).toBe('CommonJS,c,b,a,item,source,SuppressedError second first,module');
});

test.each([
  ['src/main.ts', 'original();', 'src/main.ts'],
  ['webpack://app/./main.ts', 'original();', 'webpack:/app/main.ts'],
  ['src/main.ts', null, 'main.js'],
])('a source map can name the absent file %s, with the content %s', (source, content, file) => {
  const map = { version: 3, sources: [source], sourcesContent: [content], mappings: 'AAAA' };
  const inline = `data:application/json;base64,${btoa(JSON.stringify(map))}`;
  for (const url of ['main.js.map', inline]) {
    const text = `compiled();\n//# sourceMappingURL=${url}\n`;
    const { sites, sources } = compile({ 'main.js': text, 'main.js.map': JSON.stringify(map) });
    expect(sites).toEqual([{ file, line: 1 }]);
    expect(sources).toEqual({ [file]: content ?? text });
  }
});
