import { trialSeeds } from '../../support/trials';
import { randomPrograms } from './random-programs';
import { expectSameAsNode } from './test-machine';

const BATCH = 150;

test('random programs run their jobs in the order of Node.js', () => {
  const seeds = trialSeeds(16 * BATCH);
  while (seeds.length > 0) expectSameAsNode({ 'main.mjs': randomPrograms(seeds.splice(0, BATCH)) });
}, 600_000);

const ATTEMPT = `const attempt = (f) => { try { console.log(f()); } catch (e) { console.log(e.name, typeof e.code === 'string' && e.code); } };`;

test.each(
  Object.entries({
    'a finally block that awaits in an async generator': `
      async function* locked() { try { yield 1; } finally { await 0; console.log('released'); } }
      for await (const item of locked()) break;`,
    'a for await loop that runs again after an error': `
      for (const fails of [true, false])
        try { for await (const [x] of [[1]]) if (fails) throw x; } catch (e) { console.log(fails, e); }`,
    'the tags of async functions': `
      const show = (f) => console.log(f.name, f[Symbol.toStringTag], f.constructor.name, f instanceof Function);
      const arrow = async () => {}, object = { async a() {}, async *'b c'() {}, d: async function () {}, e() {} };
      class Class { async a() {} static async b() {} c = async () => {} }
      [hoisted, arrow, ...Object.values(object), new Class().a, Class.b, new Class().c].forEach(show);
      console.log(String(hoisted()), require('util').types.isAsyncFunction(arrow));
      async function* hoisted() {}`,
    'variables that are read too early': `
      [() => a, () => b, () => c, () => d, () => E, () => F, () => g].forEach(attempt);
      const a = Date.now(), { b } = {}; export let c; var d = 1; class E {} export class F {} export const g = 1;`,
    'names that the instrumentation uses': `const $at = 1, $step = 2, Promise = 3;
      for await (const $loop of [4]) (($sim, $caller, $changing = {}) => console.log($at, $step, Promise, $loop, $sim, $caller, $changing.a = 7))(5, 6);
      await import('os');`,
    'functions that are declared twice': `(() => {
      console.log(a(), b()); function a() { return 1; } function a() { return 2; } function b() { return 3; } var b; })();`,
    'the first jobs': `process.nextTick(console.log, 'tick'); queueMicrotask(() => console.log('job'));`,
    'the environment': `process.env.A = 1; Object.assign(process.env, { B: undefined }); console.log([process.env.A, process.env.B]);`,
    structuredClone: `const value = { error: new RangeError('a', { cause: [new Date(5)] }), bytes: new Uint8Array([1]) };
      value.map = new Map([[value, new Set([/a/g])]]);
      const copy = structuredClone(value);
      console.log(String(copy.error), ...copy.error.cause, copy.error.cause === value.error.cause, copy.bytes[0], ...copy.map.get(copy));
      attempt(() => structuredClone({ attempt }));`,
    captureRejections: `const Emitter = require('events'), fail = async () => { throw 1; };
      new Emitter({ captureRejections: true }).on('a', fail).on('error', console.log).on(Emitter.errorMonitor, console.log).emit('a');
      new (require('stream').Writable)({ captureRejections: true }).on('a', fail).on('error', console.log).emit('a');`,
    'time zones': `for (const time of ['3:04 PM +0100', '3:04 am -5', '3:04 PM', '15:04 (EST)', '15:04 GMT+0200 (CEST)'])
      console.log(Date.parse('Jan 2, 2024 ' + time), +new Date(['Jan 2, 2024 ' + time]));`,
    'dates in the default locale': `for (const date of [new Date(0), new Date(2024, 10, 5, 12, 30, 9)]) {
      const options = { year: 'numeric', month: '2-digit', day: '2-digit', hour: 'numeric', minute: 'numeric', second: 'numeric' };
      console.log(date.toLocaleString(), date.toLocaleDateString(), date.toLocaleTimeString(), new Intl.DateTimeFormat(undefined, options).format(date)); }`,
    'date formats in UTC': `const fields = (style) => Object.fromEntries('year month day hour minute second'.split(' ').map((name) => [name, style]));
      const extras = [{}, { hour12: false, era: 'short' }, { hour12: true, weekday: 'short' }, { hourCycle: 'h23', fractionalSecondDigits: 2 }, { timeZoneName: 'short' }];
      const all = [{}, { year: '2-digit', month: '2-digit', day: 'numeric' }, { timeZone: 'Etc/UTC', timeZoneName: 'short' }, ...extras.flatMap((each) => ['numeric', '2-digit'].map((style) => ({ ...fields(style), ...each })))];
      for (const format of all.map((options) => new Intl.DateTimeFormat('en-US', options)))
        for (const time of [0, 1730809809987, -7e13, 3723004]) console.log(format.format(time), JSON.stringify(format.formatToParts(time)));
      console.log(Object.entries(Intl.DateTimeFormat('en-US').resolvedOptions()).sort().join(), new Intl.DateTimeFormat() instanceof Intl.DateTimeFormat);`,
    streams: `const Stream = require('stream'), { Socket } = require('net');
      console.log(Stream === Stream.Stream, Stream === Stream.Readable, new Stream() instanceof require('events'));
      console.log(new Socket().allowHalfOpen, new Socket({ allowHalfOpen: true }).allowHalfOpen);`,
    'deep equality': `for (const make of [(x) => new URL(x), (x) => new Set([{ url: new URL(x) }]), (x) => new Error('', { cause: x })])
      for (const other of ['redis://a', 'redis://b']) attempt(() => require('assert').deepStrictEqual(make('redis://a'), make(other)));`,
    'missing files': `const fs = require('fs');
      for (const name of ['readFile', 'stat', 'readdir', 'open', 'access', 'exists']) attempt(() => fs[name + 'Sync']('none'));
      await fs.promises.readFile('none').catch((e) => console.log(e.message));
      console.log((await new Promise((done) => fs.stat('none', done))).code, fs.statSync('.').isDirectory());
      fs.createReadStream('none').on('error', (e) => fs.writeSync(1, e.code));`,
    'constants and unknown members': `
      console.log(require('http').STATUS_CODES[404], require('worker_threads').isMainThread, require('fs').constants.R_OK);
      console.log(require('http').none, console.none, performance.none, crypto.none, 'spawn' in require('child_process'));`,
  }),
)('%s', (_, source) => {
  const prelude = `import { createRequire } from 'module'; const require = createRequire(import.meta.url);`;
  expectSameAsNode({ 'main.mjs': `${prelude}${ATTEMPT}\n${source}` });
});

test('listeners run after an uncaught error', () => {
  const source = `process.on('exit', console.log).on('uncaughtExceptionMonitor', console.log); setTimeout(() => { throw 5; });`;
  expectSameAsNode({ 'main.mjs': source }, 1);
});

test('CommonJS modules, and modules that are missing', () => {
  expectSameAsNode({
    'main.cjs': `${ATTEMPT} require('./library.cjs');
      console.log(module.parent, module.filename === __filename, require.main.filename === __filename, typeof require.cache);
      const name = ['not', 'there'].join('-');
      [() => require('not-installed'), () => require('./none'), () => require(name), () => require.resolve(name)].forEach(attempt);
      const load = () => import('not-installed');
      load().catch((e) => console.log(e.code));`,
    'library.cjs': `console.log(!module.parent, require.main === module);`,
  });
});

test('an entry file with a source map is the main module', () => {
  expectSameAsNode({
    'main.js': 'console.log(require.main === module);\n//# sourceMappingURL=main.js.map',
    'main.js.map': JSON.stringify({ version: 3, sources: ['source.ts'], mappings: 'AAAA' }),
    'source.ts': 'console.log(require.main === module);',
  });
});
