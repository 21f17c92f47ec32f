/**
 * Creates a virtual process: a private global object, in which the runtime and the program are
 * evaluated afresh. The runtime is part of the compiled program, so nothing else loads it.
 */

import type { CompiledProgram, ProcessHost, VirtualProcess } from './process-types';
import type { Realm, Runtime } from './realm';

/** Globals that are deterministic, and that all processes therefore share with the simulator. */
const SHARED =
  `AggregateError Array ArrayBuffer BigInt BigInt64Array BigUint64Array Boolean DataView
  Error EvalError Float32Array Float64Array Infinity Int16Array Int32Array Int8Array JSON Map NaN
  Number Object Proxy RangeError ReferenceError Reflect RegExp Set String Symbol SyntaxError
  TextDecoder TextEncoder TypeError URIError URL URLSearchParams Uint16Array Uint32Array Uint8Array
  Uint8ClampedArray WeakMap WeakSet atob btoa decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape isFinite isNaN parseFloat parseInt unescape`.split(/\s+/);

/** These become parameters, which are much faster to read than the properties of a `with` object. */
const PARAMETERS = [...SHARED, 'Math'];

// Saved at load time, because the leak guard replaces them during a run.
const NATIVE_MATH = Object.getOwnPropertyDescriptors(Math);
const NativePromise = Promise;
const NativeDate = withoutFakeTimers(Date);

/** Hides every other global of Node.js, the test framework or the browser. */
const HIDDEN = new Proxy(
  {},
  {
    has: (_, name) => name in globalThis,
    get: () => undefined,
    set: (_, name) => {
      throw new ReferenceError(`${String(name)} is not defined`);
    },
  },
);

type Script = (hidden: object, global: object) => (...values: unknown[]) => unknown;

/** Parsing and optimizing a bundle costs far more than evaluating it, so boots share that work. */
const scripts = new Map<string, Script>();
const SCRIPTS_MAX = 64;

const sharedObjects = new Set<unknown>();

/** Creates one boot of a program. None of the program's code runs before `start`. */
export function createProcess(program: CompiledProgram, host: ProcessHost): VirtualProcess {
  const global: Record<string, unknown> = { Math: Object.create(Object.prototype, NATIVE_MATH) };
  for (const name of SHARED) global[name] = Reflect.get(globalThis, name);
  global['globalThis'] = global['global'] = global;
  const values = PARAMETERS.map((name) => global[name]);
  const evaluate: Realm['evaluate'] = (code, name, value) =>
    scriptOf(code, name)(HIDDEN, global)(value, ...values);
  if (sharedObjects.size === 0) findSharedObjects();
  const realm: Realm = { host, program, NativeDate, NativePromise, sharedObjects, evaluate };
  return (evaluate(program.runtime, '$realm', realm) as Runtime).virtualProcess;
}

function findSharedObjects(): void {
  const add = (value: unknown) => Object(value) === value && sharedObjects.add(value);
  for (const name of SHARED) add(Reflect.get(globalThis, name));
  for (const iterable of [[], '', new Map(), new Set()]) add(iterable[Symbol.iterator]());
  add(NativeDate);
  for (const object of sharedObjects) {
    add(Object.getPrototypeOf(object));
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(object))) add(value);
  }
}

function scriptOf(code: string, name: string): Script {
  let script = scripts.get(code);
  // eslint-disable-next-line @typescript-eslint/no-implied-eval -- running a program is the purpose
  script ??= new Function(
    '$hidden',
    '$global',
    `with ($hidden) with ($global) return function (${name}, ${PARAMETERS.join()}) {"use strict"; ${code}\n}`,
  ) as Script;
  // Keeps the map in order of last use.
  scripts.delete(code);
  scripts.set(code, script);
  if (scripts.size > SCRIPTS_MAX) scripts.delete(scripts.keys().next().value!);
  return script;
}

/** The fake `Date` of Jest and Vitest inherits from the real one. */
function withoutFakeTimers(date: DateConstructor): DateConstructor {
  let prototype: object = date.prototype;
  while (!Object.hasOwn(prototype, 'getTime'))
    prototype = Object.getPrototypeOf(prototype) as object;
  return prototype.constructor as DateConstructor;
}
