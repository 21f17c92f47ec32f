import { execFileSync } from 'node:child_process';
import nodeCrypto from 'node:crypto';
import { Socket } from 'node:net';
import os from 'node:os';
import { performance as savedPerformance } from 'node:perf_hooks';
import { portableMath } from '../../src/common/portable-math';
import { portableTrigonometry } from '../../src/common/portable-trigonometry';
import { IN_EVERY_RUN, IN_PLUGINS } from '../../src/simulation/forbidden-apis';
import {
  guardPlugins,
  LeakError,
  withDormantGuard,
  withLeakGuard,
} from '../../src/simulation/leak-guard';
import { REVIEWED } from './node-apis-reviewed';

guardPlugins();
const PORTABLE = { ...portableMath, ...portableTrigonometry };

interface WithTemporal {
  Temporal: { Now: { instant(): unknown } };
}

/** Each source of nondeterminism, with the name that the guard must report. */
const LEAKS: readonly (readonly [string, () => unknown])[] = [
  ['Date', () => new Date()],
  ['Date', () => Date()],
  ['Date.now', () => Date.now()],
  ['Promise', () => new Promise(() => undefined)],
  ['WeakRef', () => new WeakRef({})],
  ['FinalizationRegistry', () => new FinalizationRegistry(() => undefined)],
  ['fetch', () => fetch('http://localhost')],
  ['setTimeout', () => setTimeout(() => undefined, 0)],
  ['setInterval', () => setInterval(() => undefined, 1)],
  ['setImmediate', () => setImmediate(() => undefined)],
  [
    'queueMicrotask',
    () => {
      queueMicrotask(() => undefined);
    },
  ],
  ['crypto', () => crypto.randomUUID()],
  ['Intl', () => new Intl.NumberFormat()],
  ['performance', () => performance.now()],
  ['Math.random', () => Math.random()],
  [
    'process.nextTick',
    () => {
      process.nextTick(() => undefined);
    },
  ],
  ['process.hrtime', () => process.hrtime()],
  ['process.uptime', () => process.uptime()],
  ['process.exit', () => process.exit(3)],
  ['process.cwd', () => process.cwd()],
  ['process.memoryUsage', () => process.memoryUsage()],
  ['process.cpuUsage', () => process.cpuUsage()],
  ['String.prototype.localeCompare', () => 'a'.localeCompare('b')],
  ['String.prototype.toLocaleLowerCase', () => 'A'.toLocaleLowerCase()],
  ['String.prototype.toLocaleUpperCase', () => 'a'.toLocaleUpperCase()],
  ['Number.prototype.toLocaleString', () => (1).toLocaleString()],
  ['Temporal.Now.instant', () => (globalThis as unknown as WithTemporal).Temporal.Now.instant()],
  ['crypto.randomBytes', () => nodeCrypto.randomBytes(1)],
  ['crypto.webcrypto.getRandomValues', () => nodeCrypto.getRandomValues(new Uint8Array(1))],
  ['os.freemem', () => os.freemem()],
  ['perf_hooks.performance.now', () => savedPerformance.now()],
  ['net.Socket.prototype.connect', () => new Socket().connect(`${__dirname}/no-socket`)],
  ['navigator', () => navigator.language],
];

/** Takes a snapshot of the property descriptors of every object that the guard patches. */
function properties(): Map<string, unknown> {
  const found = new Map<string, unknown>();
  const owners = {
    globalThis,
    Date,
    Math,
    process,
    os,
    String: String.prototype,
    Number: Number.prototype,
  };
  for (const [owner, object] of Object.entries(owners)) {
    for (const [name, own] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
      for (const [part, value] of Object.entries(own)) found.set(`${owner}.${name} ${part}`, value);
    }
  }
  return found;
}

function changedSince(before: ReadonlyMap<string, unknown>): string[] {
  const now = properties();
  const names = new Set([...before.keys(), ...now.keys()]);
  return [...names].filter(
    (name) => before.has(name) !== now.has(name) || !Object.is(before.get(name), now.get(name)),
  );
}

function leakOf(action: () => unknown): LeakError {
  try {
    withLeakGuard(action);
  } catch (error) {
    if (error instanceof LeakError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

test.each([
  [() => Math.random(), 'use host.random'],
  [() => setTimeout(String, 1), 'use host.setTimer'],
  [() => Promise.resolve(), 'a plug-in needs `async: true`'],
])('the error for %s says what to use instead', (use, advice) => {
  expect(leakOf(use).message).toContain(`; ${advice}`);
});

test.each(LEAKS)('%s throws an error that names it and its caller', (name, use) => {
  const { message } = leakOf(function theCaller() {
    return use();
  });
  expect(message).toContain(`${name} was used inside the simulation by `);
  expect(message).toMatch(/leak-guard\.test\.ts:\d+:\d+/);
  expect(message.split('\n').length).toBe(1);
});

test('the error names the innermost caller', () => {
  function culprit() {
    return Math.random();
  }
  expect(leakOf(() => culprit()).message).toContain('by culprit (');
});

test('Date.now is blocked on a reference to Date saved before the guard', () => {
  const Held = Date;
  expect(leakOf(() => Held.now()).message).toContain('Date.now was used');
});

test.each<readonly [string, () => unknown]>([
  ['Promise', () => Promise.resolve(1)],
  ['Promise', () => Promise.all([])],
  ['Date', () => Date.parse('2020-01-01')],
  ['Date', () => Date.UTC(2020, 0)],
  ['process.hrtime', () => process.hrtime.bigint()],
])('static methods of %s are reported too', (name, use) => {
  expect(leakOf(use).message).toContain(name);
});

test("returns the callback's result and allows exact arithmetic", () => {
  const exact = () =>
    Math.floor(2.5) + Math.imul(3, 5) + Math.clz32(1) + Math.sqrt(16) + 'ab'.length;
  expect(withLeakGuard(exact)).toBe(2 + 15 + 31 + 4 + 2);
  expect(withLeakGuard(() => 'A'.toLowerCase() + String(1.5) + [3, 1, 2].sort().join(''))).toBe(
    'a1.5123',
  );
});

describe('the guard restores all globals', () => {
  test('when the callback returns', () => {
    const before = properties();
    withLeakGuard(() => undefined);
    expect(changedSince(before)).toEqual([]);
  });

  test.each(LEAKS)('when it throws on %s', (_name, use) => {
    const before = properties();
    leakOf(use);
    expect(changedSince(before)).toEqual([]);
  });

  test('when the callback throws its own error', () => {
    const before = properties();
    expect(() =>
      withLeakGuard(() => {
        throw new TypeError('mine');
      }),
    ).toThrow('mine');
    expect(changedSince(before)).toEqual([]);
    expect(Date.now()).toBeGreaterThan(0);
    expect(Math.sin(0)).toBe(0);
  });

  test('when guards are nested and an inner one returns or throws', () => {
    const before = properties();
    const thrown = withLeakGuard(() => [
      withLeakGuard(() => 'nothing'),
      nameOfThrown(() => Math.random()),
      nameOfThrown(() => withLeakGuard(() => new Date())),
      nameOfThrown(() => new Date()),
      nameOfThrown(() => performance.now()),
    ]);
    expect(thrown).toEqual(['nothing', 'LeakError', 'LeakError', 'LeakError', 'LeakError']);
    expect(changedSince(before)).toEqual([]);
    expect(performance.now()).toBeGreaterThan(0);
  });

  test('when a global that the guard replaces did not exist', () => {
    const { fetch } = globalThis;
    Reflect.deleteProperty(globalThis, 'fetch');
    try {
      expect(leakOf(() => fetchByName()).message).toContain('fetch');
      expect('fetch' in globalThis).toBe(false);
    } finally {
      globalThis.fetch = fetch;
    }
  });
});

/** Avoids `expect`, which itself uses guarded globals. */
function nameOfThrown(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    return (error as Error).name;
  }
  return 'nothing';
}

function fetchByName(): unknown {
  return fetch('http://localhost');
}

test('the console runs without the guard, which then resumes', () => {
  const log = jest.spyOn(console, 'log').mockImplementation(() => Date.now());
  const { message } = leakOf(() => {
    console.log('line');
    return Math.random();
  });
  expect(message).toContain('Math.random');
  expect(log.mock.calls).toEqual([['line']]);
  log.mockRestore();
});

test('every global and module of this Node.js is forbidden, portable or reviewed', () => {
  // Jest's sandbox has other globals, and `node -e` adds some.
  const script = `const names = (path) => path === 'modules' ? process.getBuiltinModule('module').builtinModules
    : Object.getOwnPropertyNames(path.startsWith('node:') ? process.getBuiltinModule(path) : eval(path));
  console.log(JSON.stringify(${JSON.stringify(Object.keys(REVIEWED))}.map((path) => [path, names(path)])));`;
  const found = execFileSync(process.execPath, ['--input-type=module'], { input: script });
  const tables = [IN_EVERY_RUN, IN_PLUGINS, REVIEWED, { Math: Object.keys(PORTABLE).join(' ') }];
  const unknown = (JSON.parse(String(found)) as [string, string[]][]).flatMap(([path, names]) => {
    const known = tables.flatMap((table) =>
      ((Reflect.get(table, path) as string | undefined) ?? '').split(/\s+/),
    );
    return names.flatMap((name) =>
      name.startsWith('_') || known.includes(name) ? [] : `${path}.${name}`,
    );
  });
  expect(unknown).toEqual([]);
});

test('the functions that engines approximate are portable during a run', () => {
  const used = withLeakGuard(() =>
    Object.keys(PORTABLE).map((name) => Reflect.get(Math, name) as unknown),
  );
  expect(used).toEqual(Object.values(PORTABLE));
  expect(withLeakGuard(() => Math.log2(1024))).toBe(10);
});

test('a formatter that a module creates while it loads throws only during a run', () => {
  const { formatter, compare } = withDormantGuard(() => ({
    formatter: new Intl.DateTimeFormat('en-US', { timeZone: 'UTC' }),
    compare: Reflect.get(Intl.Collator('en'), 'compare'),
  }));
  expect([formatter.format(0), compare('a', 'b')]).toEqual(['1/1/1970', -1]);
  expect(() => withLeakGuard(() => formatter.format())).toThrow(
    'Intl.DateTimeFormat.prototype.format',
  );
  expect(() => withLeakGuard(() => compare('a', 'b'))).toThrow('Intl.Collator.prototype.compare');
});

test('a reference that a module saves while it loads throws only during a run', () => {
  const saved = withDormantGuard(() => [Date.now, Math.random, nodeCrypto.randomUUID]);
  for (const each of saved) {
    expect(each()).toBeDefined();
    expect(leakOf(each).message).toContain('was used inside the simulation');
  }
});

test('the random numbers of a module do not depend on whether its packages have loaded before', () => {
  const draw = (loadPackage: () => unknown) =>
    withDormantGuard(() => (withDormantGuard(loadPackage), [Math.random(), Math.random()]));
  const [first, second] = draw(() => Math.random());
  expect(draw(() => undefined)).toEqual([first, second]);
  expect(first).not.toBe(second);
});
