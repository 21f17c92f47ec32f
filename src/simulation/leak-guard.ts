/**
 * While the simulation runs, nondeterministic globals throw an error that names their caller: the
 * real clock, randomness, timers, promises, locale functions and engine-dependent math. The linter
 * forbids these too, but cannot see users' protocols and their libraries.
 *
 * Not covered: `await`, promises and functions that a module saved before the guard was installed,
 * `process.env`, `process.pid`, and the locale methods of arrays and big integers.
 */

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
const MACHINE = ['nextTick', 'hrtime', 'uptime', 'cwd', 'memoryUsage', 'cpuUsage'];
const LOCALE = ['localeCompare', 'toLocaleLowerCase', 'toLocaleUpperCase'];

interface Saved {
  readonly owner: object;
  readonly name: string;
  readonly own: PropertyDescriptor | undefined;
}

let isGuarding = false;

/**
 * Calls a function with nondeterministic globals replaced by stubs that throw. The globals are
 * always restored afterward. Replacing them is slow, so a nested call reuses the outer stubs.
 */
export function withLeakGuard<T>(slice: () => T): T {
  if (isGuarding) return slice();
  const saved: Saved[] = [];
  const forbidAll = (owner: object, ownerName: string, names: readonly string[]) => {
    for (const name of names) saved.push(forbid(owner, name, ownerName + name));
  };
  try {
    // Patch the real `Date` first, for code that already holds a reference to it.
    forbidAll(Date, 'Date.', ['now']);
    forbidAll(globalThis, '', [...CALLS, ...OBJECTS]);
    forbidAll(Math, 'Math.', ['random', ...APPROXIMATED]);
    // Browsers have no `process`.
    if ('process' in globalThis) forbidAll(process, 'process.', MACHINE);
    forbidAll(String.prototype, 'String.prototype.', LOCALE);
    forbidAll(Number.prototype, 'Number.prototype.', ['toLocaleString']);
    isGuarding = true;
    return slice();
  } finally {
    isGuarding = false;
    for (const { owner, name, own } of saved.reverse()) {
      if (own === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, own);
    }
  }
}

function forbid(owner: object, name: string, shown: string): Saved {
  const own = Object.getOwnPropertyDescriptor(owner, name);
  const stub = throwingStub(shown);
  const original: unknown = own?.value;
  if (typeof original === 'function') forbidStatics(stub, original, shown);
  const instead = OBJECTS.includes(name) ? { get: stub } : { value: stub, writable: true };
  Object.defineProperty(owner, name, { ...instead, configurable: true });
  return { owner, name, own };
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
    throw new LeakError(`${shown} was used inside the simulation${caller(stub)}`);
  };
  return stub;
}

/** Describes the code that used a forbidden global, as ` by FUNCTION (FILE:LINE:COLUMN)`. */
function caller(guard: () => never): string {
  const place = { stack: '' };
  Error.captureStackTrace(place, guard);
  const line = place.stack.split('\n')[1]?.trim();
  return line === undefined ? '' : ` by ${line.replace(/^at /, '')}`;
}
