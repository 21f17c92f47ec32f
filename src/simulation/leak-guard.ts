/**
 * While the simulation runs, nondeterministic APIs throw an error that names their caller: the real
 * clock, randomness, timers, promises and locale functions. Portable versions replace the functions of
 * `Math` that engines approximate. The linter covers only our own code.
 *
 * No list is complete, so a search also repeats its first runs. See `repeated-run.ts`.
 */

import { portableMath } from '../common/portable-math';
import { portableTrigonometry } from '../common/portable-trigonometry';
import { mapStack } from '../common/source-maps';
import { withFixedDefaults } from '../common/utc-date';
import { ASYNC_ADVICE } from '../host/host';
import {
  type ForbiddenApis,
  IN_EVERY_RUN,
  IN_PLUGINS,
  INACCESSIBLE,
  REPLACEMENTS,
} from './forbidden-apis';
import { CONSOLE_METHODS, labeled, type Print, printAsCaller } from './labeled-console';
import { LOAD_TIME_MS, LoadingMachine } from './loading-machine';

/**
 * Thrown when simulated code uses a nondeterministic global. The message names the global and its
 * caller.
 */
export class LeakError extends Error {
  override readonly name = 'LeakError';
}

/** In Jest's sandbox, every use of a global is slow. */
const { defineProperty, deleteProperty, getOwnPropertyDescriptor } = Reflect;

type Properties = Record<string, unknown>;

/** Replaces one property. It first adds to `restorers`, because a time limit can abort it. */
type Patch = () => unknown;

const PATCHES: Patch[] = [];
/** Those patches that replace a method, to which a module may save a reference while it loads. */
const METHOD_PATCHES: Patch[] = [];

for (const [name, portable] of Object.entries({ ...portableMath, ...portableTrigonometry }))
  METHOD_PATCHES.push(() => replace(Math, name, portable));
PATCHES.push(...METHOD_PATCHES, ...CONSOLE_METHODS.map(allowOutput));
METHOD_PATCHES.push(guardFormatters, () => replace(performance, 'timeOrigin', LOAD_TIME_MS));
forbidAll(IN_EVERY_RUN);

let guardsPlugins = false;

/** Makes all later runs forbid the APIs that only a synchronous plug-in could reach. */
export function guardPlugins(): void {
  if (!guardsPlugins) forbidAll(IN_PLUGINS);
  guardsPlugins = true;
}

/** Restores what a turn of a virtual process has replaced, if a time limit interrupts the turn. */
export const openTurn: { abort: (() => void) | undefined } = { abort: undefined };

/** Each of these runs once when the guard ends, while it is still in place, and may throw. */
export const finalChecks = new Set<() => void>();

export const isGuarded = (): boolean => restorers.length > 0 && !isLoading;

/** Empty unless the guard is active. */
const restorers: (() => void)[] = [];
let isLoading = false;
/** Answers the calls of the module that is loading. */
let machine: LoadingMachine | undefined;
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

/**
 * Puts the stubs in place for the evaluation of a plug-in's module, until `liftLeakGuard`. They
 * answer from a `LoadingMachine`, and later forward their calls outside a run. So a reference that
 * the module saves, as in `const { now } = Date`, is guarded too.
 */
export function beginLoading(instance = 0): void {
  guardPlugins();
  isLoading = true;
  machine = new LoadingMachine(instance);
  for (const patch of METHOD_PATCHES) patch();
}

/** Evaluates a module as `beginLoading` describes. In a nested call, the clock starts anew. */
export function withDormantGuard<T>(load: () => T, instance = 0): T {
  if (restorers.length > 0) return withMachine(machine?.restarted(), load);
  try {
    beginLoading(instance);
    return load();
  } finally {
    liftLeakGuard();
  }
}

/**
 * Evaluates a further instance of a plug-in's module, and discards its output.
 * @param instance selects the time and the random numbers that it sees
 */
export function loadDuringRun<T>(load: () => T, instance?: number): T {
  const silently = () => {
    silenceConsole();
    return load();
  };
  return withoutLeakGuard(() => withDormantGuard(silently, instance));
}

function withMachine<T>(inner: typeof machine, work: () => T): T {
  const outer = machine;
  machine = inner;
  try {
    return work();
  } finally {
    machine = outer;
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
  isLoading = false;
  machine = undefined;
}

export function withoutLeakGuard<T>(work: () => T): T {
  if (isLoading) return withMachine(undefined, work);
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

/** An object of `Intl` that a module creates while it loads could read the real clock in a run. */
function guardFormatters(): void {
  for (const name of Object.getOwnPropertyNames(Intl)) {
    const type: unknown = Reflect.get(Intl, name);
    // A `Locale` is an argument of the others, and reads nothing from the machine.
    if (typeof type !== 'function' || !('supportedLocalesOf' in type)) continue;
    const create = (args: unknown[]) =>
      new Proxy(Reflect.construct(type, machine ? withFixedDefaults(args) : args) as object, {
        get(target, key) {
          const member: unknown = Reflect.get(target, key);
          if (typeof member !== 'function') return member;
          return throwingStub(`Intl.${name}.prototype.${String(key)}`, member.bind(target));
        },
      });
    const traps: ProxyHandler<object> = {
      construct: (_, args: unknown[]) => create(args),
      apply: (_, __, args: unknown[]) => create(args),
    };
    replace(Intl, name, new Proxy(type, traps));
  }
}

function forbidAll(apis: ForbiddenApis): void {
  for (const [path, names] of Object.entries(apis)) {
    const owner = resolve(path);
    const prefix = path === 'globalThis' ? '' : `${path.replace('node:', '')}.`;
    if (owner !== undefined) for (const name of names.split(/\s+/)) forbid(owner, prefix, name);
  }
}

/** Returns undefined for what a browser lacks, such as `process`. */
function resolve(path: string): object | undefined {
  const [first = '', ...keys] = path.split('.');
  const root: unknown = first.startsWith('node:')
    ? (resolve('process') as NodeJS.Process | undefined)?.getBuiltinModule(first)
    : Reflect.get(globalThis, first);
  return keys.reduce((owner, key) => (owner as Properties | undefined)?.[key], root) as object;
}

function forbid(owner: object, prefix: string, name: string): void {
  const shown = prefix + name;
  const isGlobal = prefix === '';
  // Reading a global can load its implementation.
  const original: unknown = INACCESSIBLE.includes(shown) ? undefined : Reflect.get(owner, name);
  const stub = throwingStub(shown, original);
  if (typeof original !== 'function') {
    PATCHES.push(() => redefine(owner, name, { get: stub, configurable: true }));
    return;
  }
  // In Jest's sandbox, an assignment makes a built-in enumerable unless it has been defined there.
  const own = getOwnPropertyDescriptor(owner, name);
  if (own?.enumerable === false) defineProperty(owner, name, own);
  // A module that saves the stub may test for instances, or extend it.
  Reflect.set(stub, 'prototype', original.prototype);
  forbidStatics(stub, original, shown);
  // Fake timers replace `Date`. Each patch reuses its stub, or programs would seem to have changed it.
  const patch = () => replace(prefix === 'Date.' ? Date : owner, name, stub);
  PATCHES.push(patch);
  if (!isGlobal || name === 'Date') METHOD_PATCHES.push(patch);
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
function forbidStatics(stub: object, original: object, shown: string): void {
  for (const key of Object.getOwnPropertyNames(original)) {
    const member: unknown = getOwnPropertyDescriptor(original, key)!.value;
    if (typeof member !== 'function' || key === 'prototype') continue;
    const value = throwingStub(`${shown}.${key}`, member);
    Object.defineProperty(stub, key, { value, writable: true, configurable: true });
  }
}

function throwingStub(shown: string, original: unknown): () => unknown {
  // Not an arrow function, so that it also works with `new`.
  const stub = function (this: unknown, ...args: unknown[]): unknown {
    if (!isGuarded() && typeof original === 'function') {
      const target = new.target as (() => unknown) | undefined;
      const forward = (...given: unknown[]): unknown =>
        target ? Reflect.construct(original, given, target) : Reflect.apply(original, this, given);
      const call = { name: shown, self: this, args, isNew: target !== undefined, forward };
      return machine ? machine.answer(call) : forward(...args);
    }
    const [, replacement] = REPLACEMENTS.find(([pattern]) => pattern.test(shown)) ?? [];
    const advice = replacement === undefined ? ASYNC_ADVICE : `use ${replacement}`;
    throw new LeakError(`${shown} was used inside the simulation${caller(stub)}; ${advice}`);
  };
  return stub;
}

/** Describes the code that used a forbidden global, as ` by FUNCTION (FILE:LINE:COLUMN)`. */
function caller(guard: () => unknown): string {
  const place = { stack: '' };
  Error.captureStackTrace(place, guard);
  const line = mapStack(place.stack)
    .split('\n')
    .slice(1)
    .find((frame) => !/[ (]node:/.test(frame))
    ?.trim();
  return line === undefined ? '' : ` by ${line.replace(/^at /, '')}`;
}
