import { compile, outputOf, run, TestMachine } from './test-machine';

test.each([
  [`await fetch('http://service.invalid')`, 'service.invalid:80 is not an address'],
  [
    `await globalThis['fet' + 'ch']('http://service.invalid')`,
    'service.invalid:80 is not an address',
  ],
  [`await fetch('https://service.invalid')`, 'has HTTP/1.1 but no TLS or HTTP/2'],
  [`require('http2').connect('http://service.invalid')`, 'has HTTP/1.1 but no TLS or HTTP/2'],
  [`Function('return this')().URLPattern()`, 'URLPattern is not available'],
  [`(() => {}).constructor('URLPattern()')()`, 'URLPattern is not available'],
  [`(function* () {}).constructor('')`, 'GeneratorFunction is not available'],
  [`new Intl.DateTimeFormat().format(Temporal.Now.instant())`, 'of a Temporal.Instant is not'],
  [`new WebSocket('wss://service.invalid')`, 'wss in WebSocket is not available'],
  [`require('fs').watch('.')`, 'fs.watch is not available'],
  [`(async () => {}).constructor('')`, 'AsyncFunction is not available'],
  [`process.getBuiltinModule('https').get()`, 'https.get is not available'],
  [`require('tls').connect(6379, 'redis')`, 'tls.connect is not available'],
  [`require('net').connect('redis.sock')`, 'Unix socket redis.sock is not available'],
  [`require('net').connect(80, 'service.invalid')`, 'service.invalid:80 is not an address'],
  [`require('crypto').createHash('sha3-256')`, 'sha3-256 is not available'],
  [`require(['./a', 'node'].join('.'))`, 'native add-on ./a.node cannot be simulated'],
  [`require(['io', 'redis'].join(''))`, 'module ioredis was not compiled into the program'],
  [`require('zlib').brotliCompressSync('')`, 'zlib.brotliCompressSync is not available'],
  [`Buffer.copyBytesFrom(Buffer.alloc(1))`, 'Buffer.copyBytesFrom is not available'],
  [`new Event('a').timeStamp`, 'Event.prototype.timeStamp is not available'],
  [`require('crypto').createPrivateKey('-----BEGIN KEY')`, 'createPrivateKey is not available'],
  [`require('zlib').gzipSync('', { info: true })`, 'the option info of zlib is not available'],
  [`eval('1')`, 'eval is not available'],
  [`new Function('return async () => 1')`, 'native promise'],
  [`(1000).toLocaleString()`, "toLocaleString depends on the machine's locale"],
  [`process.argv?.[0].localeCompare('b', 'sv')`, 'localeCompare with the locale sv'],
  [`'a'.localeCompare('ä')`, 'localeCompare with text other than printable ASCII'],
  [`'a'.localeCompare('b', 'en', { caseFirst: 'upper' })`, 'with the option caseFirst'],
  [`new Intl.DateTimeFormat('en', { timeZone: 'A/B' })`, 'Intl.DateTimeFormat is not available'],
  [`new Intl.DateTimeFormat('de').format()`, 'Intl.DateTimeFormat is not available'],
  [`new Date('Jan 2 2024 10:-5')`, 'write the time as HH:MM:SS'],
  [`for (;;) try { while (true); } catch {}`, 'endless loop'],
  [`const end = Date.now() + 1; while (Date.now() < end);`, 'endless loop'],
  [`for (;;) await null`, 'endless chain'],
  [`await new Promise(function again() { process.nextTick(again) })`, 'endless chain'],
])('%s stops the run, even inside try', (code, message) => {
  const { end, output } = run(
    `try {\n${code}\n} catch { console.log('caught') } finally { console.log('finally') }`,
  );
  expect(end).toMatchObject({
    kind: 'unsupported',
    message: expect.stringContaining(message) as unknown,
    site: { file: 'main.mjs', line: 2 },
  });
  expect(output).toEqual([]);
});

test("a library cannot swallow the error, which has the user's line", () => {
  const { end } = run({
    'main.js': `const { spin } = require('spinner');\nspin();`,
    'node_modules/spinner/index.js': `exports.spin = () => { do try { for (;;); } catch {} while (true); };`,
  });
  expect(end).toMatchObject({ kind: 'unsupported', site: { file: 'main.js', line: 2 } });
});

describe.each(['exports.use =', 'export const use ='])('a package with %s', (declaration) => {
  const load = (topLevel: string, use = '') =>
    run({
      'main.mjs': `import { use } from '@scope/outer'; console.log('loaded'); try { use() } catch {}`,
      'node_modules/@scope/outer/index.js': `import * as inner from 'inner'; export const use = () => inner.use();`,
      'node_modules/inner/index.js': `${topLevel};\n${declaration} () => { ${use} };`,
    });
  const refusal = (pattern: RegExp) => ({
    kind: 'unsupported',
    message: expect.stringMatching(pattern) as unknown,
  });

  test('can try out features and create objects while it loads, but cannot use them later', () => {
    expect(
      load(`try { eval?.('1') } catch {} const s = new Intl.Segmenter()`, 's.segment()'),
    ).toMatchObject({
      output: ['loaded'],
      end: refusal(
        /Segmenter.segment is not .* package inner, called by @scope\/outer\. .*`replace`/,
      ),
    });
  });

  test.each([
    `try { require('https').get('https://service.invalid') } catch {}`,
    `Atomics.wait(new Int32Array(1), 0, 0, 1)`,
    `Object.freeze(JSON)`,
  ])('stops the run with %s', (code) => {
    expect(load(code)).toMatchObject({ output: [], end: refusal(/package inner\b.*`replace`/) });
  });

  test('is named for an endless loop, for which there is no advice', () => {
    expect(load('for (;;);')).toMatchObject({ end: refusal(/package inner\b[^.]*\.$/) });
  });
});

test('a package that looks for Brotli or URLPattern finds neither, but a call stops the run', () => {
  const { output, end } = run({
    'main.js': `const { found, later } = require('prober');\nconsole.log(found.join(), later());\nrequire('zlib').createBrotliCompress();`,
    'node_modules/prober/index.js': `const zlib = require('zlib');
      exports.found = ['createBrotliCompress' in zlib, typeof zlib.createBrotliDecompress, 'createGzip' in zlib, typeof URLPattern];
      exports.later = () => typeof URLPattern;`,
  });
  expect(output).toEqual(['false,undefined,true,undefined undefined']);
  expect(end).toMatchObject({
    message: expect.stringContaining('zlib.createBrotliCompress is not available') as unknown,
    site: { line: 3 },
  });
});

test('typeof in a package finds no stand-in for an optional class, but finds a polyfill', () => {
  const { output, end } = run({
    'main.js': `const { probe, use } = require('prober');\nconsole.log(probe(), typeof Blob);
      globalThis.File = class {}; delete globalThis.Blob; console.log(probe()); use();`,
    'node_modules/prober/index.js': `const { MessageChannel: Channel } = globalThis;
      const probe = () => [typeof Blob, typeof File, typeof globalThis.FormData, typeof global?.MessageChannel].join();
      const atLoad = typeof BroadcastChannel;
      module.exports = { probe: () => probe() + ',' + atLoad, use: () => new Channel() };`,
  });
  expect(output).toEqual([
    'undefined,undefined,undefined,undefined,undefined function',
    'undefined,function,undefined,undefined,undefined',
  ]);
  expect(end).toMatchObject({
    message: expect.stringContaining('MessageChannel is not available') as unknown,
  });
});

test('a package that tests an optional class for truth, or with in, finds no stand-in', () => {
  const { output } = run({
    'main.js': `const probe = require('prober');\nconsole.log(probe(globalThis), probe({ Blob: 1, File: 2 }));`,
    'node_modules/prober/index.js': `module.exports = (scope) => [
      'Blob' in scope, scope.Blob ? 'native' : 'own', !scope?.File, scope.File || 'own', Boolean(scope && scope.File)].join();`,
  });
  expect(output).toEqual(['false,own,true,own,false true,native,false,2,true']);
});

test('the file system is empty and read-only', () => {
  expect(
    outputOf(`import fs from 'node:fs/promises';
      console.log(await fs.readdir('.'), await fs.writeFile('a', '').catch((error) => error.code));`),
  ).toEqual(['[] EROFS']);
});

test('eval in a CommonJS module sees its variables, and stays inside the process', () => {
  const { output, end } = run({
    'main.js': `const run = require('runner');
      console.log(run('hidden + 1'), run('typeof expect'), run('Date') === Date, run(7));
      run('async () => 1');`,
    'node_modules/runner/index.js': `const hidden = 1; module.exports = (code) => eval(code);`,
  });
  expect(output).toEqual(['2 undefined true 7']);
  expect(end).toMatchObject({ message: expect.stringContaining('code in eval()') as unknown });
});

test('a native promise that reaches the program stops the run', () => {
  const { end } = run(`\ntry { await Function('return async/**/function () {}')()() } catch {}`);
  expect(end).toMatchObject({
    kind: 'unsupported',
    message: expect.stringContaining('a native promise never settles') as unknown,
    site: { line: 2 },
  });
});

test('unsupported modules can be imported and extended, and optional ones can be missing', () => {
  expect(
    outputOf(`import http, { Agent } from 'node:http';
      import * as fs from 'fs';
      import 'child_process';
      class Pool extends Agent {}
      const { readFile } = fs;
      try { require('not-installed') } catch (error) { console.log(error.code, typeof http.get) }`),
  ).toEqual(['MODULE_NOT_FOUND function']);
});

test("the simulator's globals are hidden", () => {
  expect(outputOf(`console.log(typeof expect, typeof globalThis.expect)`)).toEqual([
    'undefined undefined',
  ]);
  expect(run(`undeclared = 1`).end).toMatchObject({
    message: 'ReferenceError: undeclared is not defined',
  });
});

test('an error of the host leaves the turn, even inside try', () => {
  const machine = new TestMachine(compile(`try { console.log(1) } catch {}`));
  machine.print = () => {
    throw new Error('a bug in the simulator');
  };
  expect(() => machine.run()).toThrow('a bug in the simulator');
  expect(machine.end).toBeUndefined();
});
