import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import {
  compile,
  expectSameAsNode,
  outputOf,
  run,
  START_MS,
  TestMachine,
  writeFiles,
} from './test-machine';

describe('the output is the same as under Node.js', () => {
  test.each(
    Object.entries({
      'job order': `const log = console.log;
      const chain = async (name, value) => { await value; log(name, 1); await 0; log(name, 2); return value; };
      setImmediate(() => log('immediate'));
      queueMicrotask(() => { log('microtask'); process.nextTick(log, 'late tick'); });
      process.nextTick(log, 'tick');
      const rejected = Promise.reject(new Error('no'));
      chain('value', 1).then(() => log('value done'));
      chain('promise', Promise.resolve(2)).finally(() => log('finally')).then(log);
      chain('thenable', { then: (resolve) => resolve(3) }).then(log);
      Promise.all([1, chain('all', 4)]).then(log);
      Promise.race([new Promise(() => {}), 5]).then(log);
      Promise.any([rejected, 6]).then(log);
      Promise.any([rejected]).catch((error) => log(error.name, error.errors.length));
      Promise.allSettled([rejected, 7]).then((all) => log(all.map(({ status }) => status)));
      class Sub extends Promise {}
      log(Sub.resolve(1).then() instanceof Sub, String(rejected));`,
      'timers and signals': `const timers = require('timers/promises');
      const { once, EventEmitter } = require('events');
      (async () => {
        clearTimeout(+setTimeout(console.log, 1, 'cleared'));
        setInterval(console.log, 60000, 'unreferenced').unref();
        console.log(await require('util').promisify(setTimeout)(2, 'promisified'));
        const signal = AbortSignal.any([AbortSignal.timeout(2), new AbortController().signal]);
        await timers.setTimeout(60000, 0, { signal }).catch((e) => console.log(e.code, e.cause.name));
        let count = 0;
        for await (const value of timers.setInterval(1, 'period')) if (console.log(value), ++count > 1) break;
        const emitter = new EventEmitter();
        setImmediate(() => emitter.emit('done', 1, 2));
        console.log(await once(emitter, 'done'), emitter.listenerCount('error'));
        for await (const item of require('stream').Readable.from(['a', 'b'])) console.log(item);
        process.on('exit', (code) => console.log('exit', code));
      })();`,
      modules: `const { createHash, createHmac } = require('node:crypto');
      for (const name of ['md5', 'sha1', 'sha256', 'sha512']) console.log(createHash(name).update('é').digest('hex'));
      console.log(createHmac('sha256', 'key').update(Buffer.from('-_8', 'base64url')).digest('base64url'));
      console.log('%s has %d', 'map', 1, { a: [2n, 'b'] }, structuredClone({ set: new Set([1]) }).set.size);
      const assert = require('assert/strict');
      assert.deepEqual({ a: [1] }, { a: [1] });
      try { assert.equal(1, '1'); } catch (error) { console.log(error.code); }
      const util = require('util');
      console.log(util.isDeepStrictEqual([1], [1]), util.isDeepStrictEqual([1], ['1']), util.types.isDate(new Date()));
      console.log(require('path').join('a', '../b'), require('url').parse('redis://h:1/2').port);
      console.log(['10.0.0.1', '::1', 'n1', '1.2.3'].map(require('net').isIP));
      console.log(2 ** 10, 3n ** 40n, Math.pow(10, -3), 4 ** 0.5, 2 ** -1074, require.main === module);`,
      'dates in UTC': `for (const args of [[0], [2024, 5, 1, 12], ['2024-06-01'], ['2024-06-01T12:00'], ['2024-06-01 12:00'],
          ['June 1, 2024'], ['2024-06-01T12:00:00.5+02:00'], ['Sat, 01 Jun 2024 12:00:00 GMT'], ['nonsense']]) {
        const date = new Date(...args);
        console.log(+date, String(date), date.getHours(), date.setHours(1), date instanceof Date, date);
      }`,
      'instrumented syntax': `class Base { constructor(...args) { this.args = args; } }
      class Derived extends Base { #x = Math.max(...[1, 2]); constructor() { super(); } get x() { return this.#x; } }
      const object = () => ({ a: (1, 2) }), curried = (a = (() => 1)()) => (b) => (a, b), none = undefined;
      function* numbers() { outer: for (const a of [1, 2]) do { yield a; continue outer; } while (true); }
      switch (object().a) { case 2: console.log(new Derived, new Derived().x, curried()(2), [...numbers()]); }
      console.log(none?.a.toLocaleString(), none?.(), ((...args) => args.length)(), String.raw\`a\${object().a}\`);
      (async () => console.log(await (async () => ({ b: await 1 + await (0, 2) }))()))();`,
    }),
  )('%s', (_, source) => {
    expectSameAsNode({ 'main.cjs': source });
  });
});

test('clocks are virtual, also for a program that polls with setImmediate', () => {
  expect(
    outputOf(`const start = process.hrtime();
      await new Promise((resolve) => globalThis.setTimeout(resolve, 61_500));
      console.log(Date.now(), performance.now(), ...process.hrtime(start));
      while (performance.now() < 61_503) await new Promise(setImmediate);
      console.log(process.uptime());`),
  ).toEqual([`${START_MS + 61_500} 61500 61 500000000`, '61.503']);
});

test('each boot starts afresh, and its randomness depends only on the host', () => {
  const program = compile(`import { randomBytes, randomInt } from 'crypto';
    globalThis.boots = (globalThis.boots ?? 0) + 1;
    console.log(boots, Math.random(), crypto.randomUUID(), randomBytes(4).toString('hex'), randomInt(5, 9));
    console.log(new Error('here').stack);`);
  const boot = (seed: string) => new TestMachine(program, undefined, seed).run().output;
  const first = boot('1');
  expect(first[0]).toMatch(/^1 0\.\d+ \w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12} \w{8} [5-8]$/);
  expect(first[1]).toBe('Error: here\n    at /app/main.mjs:4:1');
  expect(boot('2')).not.toEqual(first);
  jest.useFakeTimers();
  try {
    expect(boot('1')).toEqual(first);
  } finally {
    jest.useRealTimers();
  }
});

test('TypeScript and ES modules', () => {
  expect(
    outputOf({
      'src/main.ts': `import { name } from './other.js';
        import { pathToFileURL } from 'node:url';
        export enum Kind { Lazy = 'lazy' }
        const enum Flag { On }
        Object.keys(Flag);
        const lazy: { value: number } = await import('./lazy.mjs');
        console.log(name, Kind.Lazy, lazy.value, import.meta.url === pathToFileURL(process.argv[1]).href);
        console.log(process.argv[2], process.env.REDIS_URL);`,
      'src/other.ts': `import './guarded.cjs'; export const name: string = import.meta.url;`,
      'src/guarded.cjs': `if (require.main === module) console.log('not the entry file');`,
      'src/lazy.mjs': `export const value = await 1;`,
      'package.json': '{ "sideEffects": false }',
    }),
  ).toEqual(['file:///app/src/other.ts lazy 1 true', 'first redis://redis:6379']);
});

test.each([
  [`try {\nprocess.exit(3) } finally { console.log('finally') }`, { kind: 'exit', code: 3 }],
  [`\nprocess.exitCode = 4`, { kind: 'exit', code: 4 }],
  [
    `setTimeout(() => {\nnull.x })`,
    { kind: 'uncaught', message: expect.stringMatching(/^TypeError/) as unknown },
  ],
  [
    `async function f() { await 0;\nthrow new Error('late') }\nawait f()`,
    { message: 'Error: late' },
  ],
  [
    `\nPromise.reject('text');\nsetTimeout(console.log, 1, 'timer')`,
    { kind: 'uncaught', message: "'text'" },
  ],
  [
    `\nawait new Promise(() => {})`,
    { message: expect.stringContaining('can never finish') as unknown },
  ],
])('%j ends the process', (source, expected) => {
  const { end, output } = run(source);
  expect(end).toMatchObject({ ...expected, site: { line: 2 } });
  expect(output).toEqual([]);
});

test('a program can handle uncaught errors', () => {
  expect(
    outputOf(`process.on('uncaughtException', (error, origin) => console.log(error, origin));
      process.nextTick(() => { throw 1; });
      process.nextTick(console.log, 'next');
      Promise.reject(2);`),
  ).toEqual(['1 uncaughtException', 'next', '2 unhandledRejection']);
});

test('SIGTERM runs a handler or ends the process, and a kill runs nothing', () => {
  const program = compile(`setInterval(console.log, 10, 'timer');
    process.once('SIGTERM', console.log).on('exit', console.log);`);
  const signaled = new TestMachine(program).run(0);
  signaled.process.signal('SIGTERM');
  expect(signaled.end).toBeUndefined();
  signaled.process.signal('SIGTERM');
  expect(signaled).toMatchObject({ output: ['SIGTERM'], end: { kind: 'signal' } });
  const killed = new TestMachine(program).run(10);
  killed.process.kill();
  expect(killed.run()).toMatchObject({ output: ['timer'], end: undefined });
});

describe('compileProgram', () => {
  test('reuses a program until one of its files changes; the digest ignores the location', () => {
    const files = { 'main.js': `require('./other')`, 'other.js': 'console.log(1)' };
    const directory = writeFiles(files);
    const program = compileProgram('main.js', directory);
    expect(compileProgram('./main.js', directory)).toBe(program);
    expect(compile(files).digest).toBe(program.digest);
    writeFileSync(join(directory, 'other.js'), 'console.log(22)');
    expect(compileProgram('main.js', directory).digest).not.toBe(program.digest);
  });

  test.each([
    ['exports', 'node_modules/dep/package.json', (name: string) => ({ exports: `./${name}.js` })],
    [
      'paths',
      'tsconfig.json',
      (name: string) => ({
        compilerOptions: { paths: { dep: [`./node_modules/dep/${name}.js`] } },
      }),
    ],
  ])('compiles again after a change to `%s`', (_, file, settings) => {
    const directory = writeFiles({
      'main.js': `require('dep')`,
      'node_modules/dep/a.js': `console.log('a')`,
      'node_modules/dep/b.js': `console.log('b')`,
    });
    for (const name of ['a', 'b']) {
      writeFileSync(join(directory, file), JSON.stringify(settings(name)));
      expect(new TestMachine(compileProgram('main.js', directory)).run().output).toEqual([name]);
    }
  });

  test('reports bad input', () => {
    expect(() => compileProgram('none.js', writeFiles({}))).toThrow(/none\.js: cannot be read/);
    expect(() => compileProgram('.', writeFiles({}))).toThrow('is not a file');
    expect(() => compile(`\nimport 'not-installed'`)).toThrow(
      /main\.mjs:2:8: Could not resolve "not-installed".*`replace`/,
    );
  });
});
