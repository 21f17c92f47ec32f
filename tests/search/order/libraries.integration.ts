/** The explorer reuses a plug-in's libraries, and no boot may notice. */

import { mkdirSync, readFileSync } from 'node:fs';
import { loadScenario } from 'ringsim';
import { Explorer } from '../../../src/search/order/explorer';
import { scheduleSourceOf } from '../../../src/search/order/schedule-source';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { sweep } from '../../support/trials';

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

const SCHEDULES = 60;
const SEARCH = 'search x.yaml --faults --jobs 1 --no-shrink --seeds 2'.split(' ');

/** Writes a plug-in whose package defines `next`, and prints a line whenever it is evaluated. */
function write(library: string, definition: string, format = 'cjs', setUp = ''): void {
  const isModule = format === 'mjs';
  mkdirSync(a.here.at('node_modules/lib'), { recursive: true });
  a.here.write('node_modules/lib/package.json', `{ "main": "index.${format}" }`);
  a.here.write(
    `node_modules/lib/index.${format}`,
    `console.log('loaded'); ${library}; ${isModule ? 'export { next }' : 'exports.next = next'}`,
  );
  a.here.write(
    `plugin.${format}`,
    `${isModule ? "import * as lib from 'lib'; export default" : 'module.exports ='} {
      name: 'p', async: true, ownsNode: true, tolerates: ['delay', 'restart'], messages: { id: { fields: {} } },
      create(host, { nodes }) {
        ${setUp}; const { next } = ${isModule ? 'lib' : "require('lib')"};
        ${definition}
      },
      invariants: { isFine: (nodes) => [...nodes.values()].every(({ isFine }) => isFine) },
    };`,
  );
  a.here.write('x.yaml', `protocol: ./plugin.${format}\nduration: 2s\ncluster: { nodes: 3 }`);
}

function explore(schedules = SCHEDULES) {
  const lines: unknown[] = [];
  jest.spyOn(console, 'log').mockImplementation((_, line) => lines.push(line));
  const scenario = loadScenario(a.here.at('x.yaml'));
  const source = scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!;
  const explorer = new Explorer(source.scenario, '1', source);
  let hasFailed = false;
  while (!hasFailed && explorer.schedules < schedules) hasFailed = explorer.explore();
  const count = (line: string) => lines.filter((each) => each === line).length;
  return {
    hasFailed,
    leaks: count('leak'),
    isReused: count('loaded') < count('booted') / 4,
    explorer,
  };
}

/** In a fresh instance, `next` counts from 1. Only restarted nodes call it, long after their boot. */
const COUNTS = `console.log('booted');
  let calls = 0, isFine = true;
  const call = () => next() === ++calls || (console.log('leak'), (isFine = false));
  if (host.boot > 1) setInterval(call, 100);
  setInterval(() => nodes.forEach((node) => host.send(node, { kind: 'id' })), 300);
  return { onMessage() {}, inspect: () => ({ isFine, calls }) };`;

const RESTORED = {
  variable: 'let n = 0; const next = () => ++n',
  closure: 'const next = ((n) => () => ++n)(0)',
  'block and default value': 'let next; for (let n = 0; !next; ) next = (value = ++n) => value',
  destructuring: 'let n = 0; const next = () => ([n] = [n + 1])[0]',
  property: 'const state = { deep: { n: 0 } }; const next = () => ++state.deep.n',
  'property of a function': 'function next() { return (next.n = (next.n ?? 0) + 1) }',
  list: 'const all = []; const next = () => all.push(0)',
  cache: 'const cache = new Map(); const next = () => cache.set(cache.size, 0).size',
  registry: 'const all = new Set([0]); const next = () => all.add({}).size - 1',
  'weak map':
    'const key = {}, all = new WeakMap([[key, []]]); const next = () => all.get(key).push(0)',
  'weak entry':
    'const key = {}, all = new WeakMap(); const next = () => all.set(key, (all.get(key) ?? 0) + 1).get(key)',
  bytes: 'const bytes = Buffer.alloc(1); const next = () => ++bytes[0]',
  'regular expression':
    "const all = /./g; const next = () => (all.test('.'.repeat(999)), all.lastIndex)",
  'private field':
    'const one = new (class { #n = 0; next() { return ++this.#n } })(); const next = () => one.next()',
  'static field': 'class A { static #n = 0; static next() { return ++A.#n } } const next = A.next',
  this: 'const { next } = new (class { n = 0; next = () => ++this.n })()',
  'bound function': 'const next = [].push.bind([], 0)',
  emitter:
    "const bus = new (process.getBuiltinModule('events'))(); const next = () => bus.on('x', next).listenerCount('x')",
  global: 'globalThis.shared = { n: 0 }; const next = () => ++globalThis.shared.n',
  'captured timer and process':
    'const { env } = process, wait = setTimeout; const next = () => (wait(() => {}, 5), +(env.N = +(env.N ?? 0) + 1))',
  'nonempty list': 'const all = [0]; const next = () => all.push(0) - 1',
  pool: 'const free = Array.from({ length: 999 }, (_, i) => 999 - i); const next = () => free.pop()',
  'list of the same length':
    'const all = [0]; const next = () => all.splice(0, 1, all[0] + 1)[0] + 1',
  'Object.assign':
    'const state = { n: 0 }; const next = () => Object.assign(state, { n: state.n + 1 }).n',
  'saved Reflect.set':
    'const { set } = Reflect, state = { n: 0 }; const next = () => set(state, "n", state.n + 1) && state.n',
  'patched prototype':
    "class A {} const next = () => Object.defineProperty(A.prototype, 'n', { value: (new A().n ?? 0) + 1, configurable: true }).n",
  'patched built-in': 'let n = 0; Array.prototype.id = () => ++n; const next = () => [].id()',
  'optional delete':
    'const free = { ...Array(99).fill(0) }; let n = 0; const next = () => delete free?.[n++] && 99 - Object.keys(free).length',
  'sticky expression':
    "const all = /./y; const next = () => (all.test('.'.repeat(999)), all.lastIndex)",
  arguments: 'const next = (function () { return () => ++arguments[0].n })({ n: 0 })',
  proxy:
    'const ids = new Proxy({ n: 0 }, { get: (state) => ++state.n }); const next = () => ids.next',
  'proxy under another name':
    'const P = Proxy, ids = new P({ n: 0 }, { get: (state) => ++state.n }); const next = () => ids.next',
  'revocable proxy':
    'const { proxy } = Proxy.revocable({ n: 0 }, { get: (state) => ++state.n }); const next = () => proxy.next',
  'weak entry of a built-in':
    'const all = new WeakMap(); const next = () => all.set(globalThis, (all.get(globalThis) ?? 0) + 1).get(globalThis)',
  'second listener':
    "const bus = new (process.getBuiltinModule('events'))().on('x', Date).on('x', Date); const next = () => bus.on('x', next).listenerCount('x') - 2",
  'emitter without a constructor':
    "const bus = Object.create(process.getBuiltinModule('events').prototype); const next = () => bus.on('x', next).listenerCount('x')",
  'mixed-in emitter':
    "const bus = Object.assign(() => {}, process.getBuiltinModule('events').prototype); const next = () => bus.on('x', next).listenerCount('x')",
  'text decoder':
    "const text = new TextDecoder(); let n = 0; const next = () => text.decode(Uint8Array.of(0xa9, 0xc3), { stream: true }) === (n ? 'é' : '\\ufffd') && ++n",
  'unread clock': 'const now = Date.now; let unread = now(), n = 0; const next = () => ++n',
};

const EVALUATED_AGAIN = {
  generator:
    'const ids = (function* (n) { for (;;) yield ++n })(0); const next = () => ids.next().value',
  date: 'const date = new Date(0); const next = () => date.setTime(+date + 1)',
  timer: 'let n = NaN; setTimeout(() => (n = 0), 1); const next = () => ++n',
  job: 'let n = NaN; queueMicrotask(() => (n = 0)); const next = () => ++n',
  'generated code': "const next = new Function('let n = 0; return () => ++n')()",
  hash: "const sum = process.getBuiltinModule('crypto').createHash('sha256'); let n = 0; const next = () => (n || sum.digest(), ++n)",
  'string decoder':
    "const text = new (process.getBuiltinModule('string_decoder').StringDecoder)(); let n = 0; const next = () => text.write(Buffer.from([0xa9, 0xc3])) === (n ? 'é' : '\\ufffd') && ++n",
  'abort signal':
    'const stop = new AbortController(); let n = 0; const next = () => (n || !stop.signal.aborted) && (stop.abort(), ++n)',
  'event target':
    "const bus = new EventTarget(); let n; const next = () => (bus.addEventListener('x', () => n++), (n = 0), bus.dispatchEvent(new Event('x')), n)",
  stream:
    "const pipe = new (process.getBuiltinModule('stream').Readable)({ read() {} }); const next = () => (pipe.push('x'), pipe.readableLength)",
  'search parameters':
    "const all = new URLSearchParams(); const next = () => (all.append('x', ''), all.getAll('x').length)",
  'async generator':
    'const ids = (async function* () {})(); let n = 0; const next = () => ids && ++n',
  socket:
    "const udp = process.getBuiltinModule('dgram').createSocket('udp4'); let n = 0; const next = () => udp && ++n",
  'assignment to super':
    'const one = { n: 0, next() { return (super.n = this.n + 1) } }; const next = () => one.next()',
  'delete in an optional chain':
    'const all = { free: { ...Array(99).fill(0) } }; let n = 0; const next = () => delete all?.free[n++] && 99 - Object.keys(all.free).length',
  'random number': 'let n = Math.random() * 0; const next = () => ++n',
};

/** Returns the named entries. `make test-slow` adds the others. */
function casesOf<Name extends string>(all: Record<Name, string>, pinned: readonly NoInfer<Name>[]) {
  const others = (Object.keys(all) as Name[]).filter((name) => !pinned.includes(name));
  return sweep(pinned, others).map((name) => [name, all[name]] as const);
}

describe.each([
  ['cjs', ['property', 'cache', 'emitter', 'global'], ['date', 'timer', 'stream', 'random number']],
  ['mjs', ['variable', 'private field', 'proxy'], ['generator', 'generated code', 'socket']],
] as const)('in a package of %s files', (format, restored, evaluatedAgain) => {
  test.each(casesOf(RESTORED, restored))('each boot restores: %s', (_, library) => {
    write(library, COUNTS, format);
    expect(explore()).toMatchObject({ hasFailed: false, leaks: 0, isReused: true });
  });

  test.each(casesOf(EVALUATED_AGAIN, evaluatedAgain))(
    'each boot evaluates again: %s',
    (_, library) => {
      write(library, COUNTS, format);
      expect(explore()).toMatchObject({ hasFailed: false, leaks: 0, isReused: false });
    },
  );

  test.each([
    ['Date.now()', 'Date.now()'],
    ['process.pid', 'process.pid'],
    ["process.getBuiltinModule('os').hostname()", '`n${host.self}`'],
  ])('a boot sees its own %s', (read, expected) => {
    const check = `if (next() !== ${expected}) console.log('leak'); const counted = { n: 0 };`;
    write(
      `const value = ${read}; const next = () => value`,
      check + COUNTS.replace('next()', '++counted.n'),
      format,
    );
    expect(explore()).toMatchObject({ hasFailed: false, leaks: 0 });
  });

  test('a counter that a restart resets does not hide the bug', () => {
    const reusesIds = `let isFine = true;
      setTimeout(() => (isFine = next() > host.boot - 1), 500);
      return { onMessage() {}, inspect: () => ({ isFine }) };`;
    write('let id = 0; const next = () => ++id', reusesIds, format);
    expect(explore().hasFailed).toBe(true);
  });

  test('a change that nothing reports is found, and is not blamed on the plug-in', () => {
    const library = 'const one = { n: 0, next() { return (super.n = this.n + 1) } }';
    write(`${library}; const next = () => one.next()`, COUNTS, format);
    const { hasFailed, leaks } = explore();
    expect([hasFailed, leaks < 10]).toEqual([false, true]);
  });
});

test('a package that loads with another environment is evaluated again', () => {
  const library = 'let n = -process.env.BOOT; const next = () => ++n + +process.env.BOOT';
  write(library, COUNTS, 'cjs', 'process.env.BOOT = host.boot');
  expect(explore()).toMatchObject({ hasFailed: false, isReused: false });
});

test('a large library costs the explorer little of its budget', () => {
  const schedulesWith = (bytes: number) => {
    write(`const text = '${'x'.repeat(bytes)}'; let n = 0; const next = () => text && ++n`, COUNTS);
    const { explorer } = explore(0);
    while (explorer.work < 2.5 * explorer.workOfRun(2000)) explorer.explore();
    return explorer.schedules;
  };
  expect(schedulesWith(1 << 20)).toBeGreaterThan(schedulesWith(1) / 2);
});

test('a search from an earlier generator merges, but does not resume', async () => {
  write(RESTORED.variable, COUNTS);
  expect((await runCli(a.here, ...SEARCH, '--out', 's.json')).code).toBe(0);
  expect((await runCli(a.here, 'search', '--resume', 's.json')).code).toBe(0);
  const saved = readFileSync(a.here.at('s.json'), 'utf8');
  a.here.write('s.json', saved.replace(/"generator": ?\d+/, '"generator": 10'));
  expect((await runCli(a.here, 'search', '--resume', 's.json')).stderr).toMatch(/cannot resume/);
  expect((await runCli(a.here, 'search', '--merge', 's.json')).code).toBe(0);
});
