/**
 * While the simulation runs, nondeterministic globals throw an error that names their caller: the
 * real clock, randomness, timers, promises, locale functions and engine-dependent math. The linter
 * forbids these too, but cannot see users' protocols and their libraries.
 *
 * Not covered: `await`, promises and functions that a module saved before the guard was installed,
 * `process.env`, `process.pid`, and the locale methods of arrays and big integers.
 */

import { mapStack } from '../common/source-maps';
import { ASYNC_ADVICE } from '../host/host';
import { CONSOLE_METHODS, labeled, type Print, printAsCaller } from './labeled-console';

/**
 * Thrown when simulated code uses a nondeterministic global. The message names the global and its
 * caller.
 */
export class LeakError extends Error {
  override readonly name = 'LeakError';
}

const APPROXIMATED = [
  'acos',
  'acosh',
  'asin',
  'asinh',
  'atan',
  'atan2',
  'atanh',
  'cbrt',
  'cos',
  'cosh',
  'exp',
  'expm1',
  'hypot',
  'log',
  'log10',
  'log1p',
  'log2',
  'pow',
  'sin',
  'sinh',
  'tan',
  'tanh',
];

/** Nondeterministic global objects. Any access to them throws during a simulation. */
const OBJECTS = ['crypto', 'Intl', 'performance'];
const CALLS = [
  'Date',
  'Promise',
  'WeakRef',
  'FinalizationRegistry',
  'fetch',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
];
/** `exit` would end the simulator, with a code that can look like a pass. */
const MACHINE = ['exit', 'nextTick', 'hrtime', 'uptime', 'cwd', 'memoryUsage', 'cpuUsage'];
const LOCALE = ['localeCompare', 'toLocaleLowerCase', 'toLocaleUpperCase'];

/** What synchronous code uses instead of a global. For the others, only an async plug-in helps. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  'Math.random': 'host.random',
  crypto: 'host.random',
  Date: 'host.wallNow()',
  'Date.now': 'host.wallNow(), or host.monotonicNow() for a duration',
  performance: 'host.monotonicNow()',
  'process.hrtime': 'host.monotonicNow()',
  'process.uptime': 'host.monotonicNow()',
  setTimeout: 'host.setTimer',
  setInterval: 'host.setTimer',
  setImmediate: 'host.setTimer',
};

/** In Jest's sandbox, every use of a global is slow. */
const { defineProperty, deleteProperty, getOwnPropertyDescriptor } = Reflect;

type Properties = Record<string, unknown>;

/** Replaces one property. It first adds to `restorers`, because a time limit can abort it. */
type Patch = () => unknown;

/** Printing reinstalls the guard, and a new stub would look like a program's change to `Date`. */
const DATE_NOW = throwingStub('Date.now');

const PATCHES: Patch[] = [
  // Patch the real `Date` first, for code that already holds a reference to it. Fake timers replace it.
  () => replace(Date, 'now', DATE_NOW),
  ...forbid(globalThis, '', [...CALLS, ...OBJECTS]),
  ...forbid(Math, 'Math.', ['random', ...APPROXIMATED]),
  // Browsers have no `process`.
  ...('process' in globalThis ? forbid(process, 'process.', MACHINE) : []),
  ...forbid(String.prototype, 'String.prototype.', LOCALE),
  ...forbid(Number.prototype, 'Number.prototype.', ['toLocaleString']),
  ...CONSOLE_METHODS.map(allowOutput),
];

/** Adds the methods of an object that only Node.js has. */
export function forbidInRuns(owner: object, prefix: string, names: readonly string[]): void {
  PATCHES.push(...forbid(owner, prefix, names));
}

/** Restores what a turn of a virtual process has replaced, if a time limit interrupts the turn. */
export const openTurn: { abort: (() => void) | undefined } = { abort: undefined };

/** Each of these runs once when the guard ends, while it is still in place, and may throw. */
export const finalChecks = new Set<() => void>();

/** Each of these runs whenever the guard has ended. */
export const cleanUps = new Set<() => void>();

export const isGuarded = (): boolean => restorers.length > 0;

/** Empty unless the guard is active. */
const restorers: (() => void)[] = [];
let currentLabel: (() => string) | undefined;

/**
 * Calls a function with nondeterministic globals replaced by stubs that throw. The globals are
 * always restored afterward. A nested call reuses the outer stubs.
 * @param label returns the prefix of console output
 */
export function withLeakGuard<T>(slice: () => T, label?: () => string): T {
  currentLabel = label;
  if (restorers.length > 0) return slice();
  // Each turn of a process sets this hook. Jest has none, and adding it in every turn is slow.
  const lacksHook = !('prepareStackTrace' in Error);
  try {
    if (lacksHook) Reflect.set(Error, 'prepareStackTrace', undefined);
    install();
    return slice();
  } finally {
    try {
      endGuard();
    } finally {
      if (lacksHook) deleteProperty(Error, 'prepareStackTrace');
    }
  }
}

function endGuard(): void {
  try {
    openTurn.abort?.();
    for (const check of finalChecks) check();
  } finally {
    finalChecks.clear();
    liftLeakGuard();
    currentLabel = undefined;
    for (const cleanUp of cleanUps) cleanUp();
  }
}

/** While there are `mutes`, the output of plug-ins reaches only `listener` and a test's spies. */
export const consoleOutput = { mutes: 0, listener: undefined as Print | undefined };

export function withoutConsole<T>(work: () => T): T {
  consoleOutput.mutes++;
  try {
    return work();
  } finally {
    consoleOutput.mutes--;
  }
}

/** Discards console output until the guard is lifted. */
export function silenceConsole(): void {
  if (console.log !== discard) for (const name of CONSOLE_METHODS) replace(console, name, discard);
}

const discard = () => undefined;

function install(): void {
  for (const patch of PATCHES) patch();
}

/** Restores the globals. A caller that has aborted `withLeakGuard` must do this for it. */
export function liftLeakGuard(): void {
  // A time limit can abort this loop, so each function stays listed until it has returned.
  for (; restorers.length > 0; restorers.pop()) restorers.at(-1)!();
}

export function withoutLeakGuard<T>(work: () => T): T {
  const wasGuarding = isGuarded();
  const wasSilent = console.log === discard;
  liftLeakGuard();
  try {
    return work();
  } finally {
    if (wasGuarding) install();
    if (wasSilent) silenceConsole();
  }
}

/** A console needs real clocks and timers, so it runs without the guard. */
function allowOutput(name: string): Patch {
  let isSpied = false;
  const unguarded: Print = (...values) => {
    consoleOutput.listener?.(...values);
    if (consoleOutput.mutes > 0 && !isSpied) return;
    withoutLeakGuard(() => {
      const print = Reflect.get(console, name) as Print;
      // A test's spy must receive the original arguments, and `dir` prints only its first.
      const label = 'mock' in print || name === 'dir' ? undefined : currentLabel?.();
      printAsCaller(print, console, label === undefined ? values : labeled(label, values));
    });
  };
  return () => {
    isSpied = 'mock' in Object(Reflect.get(console, name));
    return replace(console, name, unguarded);
  };
}

function forbid(owner: object, prefix: string, names: readonly string[]): Patch[] {
  return names.map((name) => {
    const stub = throwingStub(prefix + name);
    if (OBJECTS.includes(name))
      return () => redefine(owner, name, { get: stub, configurable: true });
    // In Jest's sandbox, an assignment makes a built-in enumerable unless it has been defined there.
    const own = getOwnPropertyDescriptor(owner, name);
    if (own?.enumerable === false) defineProperty(owner, name, own);
    const original: unknown = Reflect.get(owner, name);
    if (typeof original === 'function') forbidStatics(stub, original, prefix + name);
    return () => replace(owner, name, stub);
  });
}

/** A run that is stepped installs the guard in every tick, and assignment is the fastest way. */
function replace(owner: object, name: string, value: unknown): unknown {
  const own = getOwnPropertyDescriptor(owner, name);
  if (own?.writable !== true)
    return redefine(owner, name, { value, writable: true, configurable: true });
  restorers.push(() => ((owner as Properties)[name] = own.value as unknown));
  return ((owner as Properties)[name] = value);
}

function redefine(owner: object, name: string, instead: PropertyDescriptor): boolean {
  const own = getOwnPropertyDescriptor(owner, name);
  restorers.push(() => (own ? defineProperty(owner, name, own) : deleteProperty(owner, name)));
  return defineProperty(owner, name, instead);
}

/**
 * Makes the static methods of a forbidden global throw too, such as `Date.now` and `Promise.all`.
 */
function forbidStatics(stub: () => never, original: object, shown: string): void {
  for (const key of Object.getOwnPropertyNames(original)) {
    if (typeof Reflect.get(original, key) !== 'function') continue;
    const value = throwingStub(`${shown}.${key}`);
    Object.defineProperty(stub, key, { value, writable: true, configurable: true });
  }
}

function throwingStub(shown: string): () => never {
  // Not an arrow function, so that it also works with `new`.
  const stub = function (): never {
    const replacement = REPLACEMENTS[shown];
    const advice = replacement === undefined ? ASYNC_ADVICE : `use ${replacement}`;
    throw new LeakError(`${shown} was used inside the simulation${caller(stub)}; ${advice}`);
  };
  return stub;
}

/** Describes the code that used a forbidden global, as ` by FUNCTION (FILE:LINE:COLUMN)`. */
function caller(guard: () => never): string {
  const place = { stack: '' };
  Error.captureStackTrace(place, guard);
  const line = mapStack(place.stack).split('\n')[1]?.trim();
  return line === undefined ? '' : ` by ${line.replace(/^at /, '')}`;
}
