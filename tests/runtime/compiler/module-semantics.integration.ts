import { compile, EXITED, expectSameAsNode, outputOf, run } from '../process/test-machine';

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
