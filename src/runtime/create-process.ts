/**
 * Creates a virtual process: a private global object, in which the runtime and the program are
 * evaluated afresh. The runtime is part of the compiled program, so nothing else loads it.
 */

import { UnsupportedError } from '../simulation/execution-context';
import { openTurn } from '../simulation/leak-guard';
import { ENGINE_OPTIONAL, findBuiltIns, SHARED } from './built-ins';
import type { ProcessHost, VirtualProcess } from './process-host';
import type { CompiledProgram } from './process-types';
import type { Realm, Runtime, TemporalClass } from './realm';
import { SLOPPY_PROLOGUE } from './sloppy-mode';
import { SharedObjects } from './shared-objects';
import { noteProgress } from '../simulation/time-limit';
import { workMeter } from './work-meter';

/** These become parameters, which are much faster to read than the properties of a `with` object. */
const PARAMETERS = [...SHARED, 'Math'];

// Saved at load time, because the leak guard replaces them during a run.
const NATIVE_MATH = Object.getOwnPropertyDescriptors(Math);
const NativePromise = Promise;
const optional = Object.fromEntries(
  ENGINE_OPTIONAL.map((name) => [name, Reflect.get(globalThis, name) as unknown]),
);
const natives = {
  Atomics,
  Proxy,
  structuredClone: structuredClone.bind(globalThis),
  WebAssembly: Reflect.get(globalThis, 'WebAssembly') as object,
  optional,
  temporalClasses: temporalClassesIn(optional['Temporal'] ?? {}),
};
const NativeDate = withoutFakeTimers(Date);

/** The language cannot tell a proxy from its target, but `util.types.isProxy` must. */
const proxies = new WeakSet<object>();
const RecordedProxy = new Proxy(Proxy, {
  construct(_, args: [object, object]): object {
    const proxy = new Proxy(...args);
    proxies.add(proxy);
    return proxy;
  },
});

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

let sharedObjects: Map<object, string> | undefined;
const stackMaps: Realm['stackMaps'] = new WeakMap();
const builtIns = new SharedObjects();

/** Creates one boot of a program. None of the program's code runs before `start`. */
export function createProcess(program: CompiledProgram, host: ProcessHost): VirtualProcess {
  return createRuntime(program, host).virtualProcess;
}

export function createRuntime(program: CompiledProgram, host: ProcessHost): Runtime {
  const global: Record<string, unknown> = { Math: Object.create(Object.prototype, NATIVE_MATH) };
  for (const name of SHARED) global[name] = Reflect.get(globalThis, name);
  global['Proxy'] = RecordedProxy;
  global['globalThis'] = global['global'] = global;
  const values = PARAMETERS.map((name) => global[name]);
  const evaluate: Realm['evaluate'] = (code, name, value) =>
    scriptOf(code, name)(HIDDEN, global)(value, ...values);
  if (sharedObjects === undefined) {
    sharedObjects = findBuiltIns({
      Date: NativeDate,
      Math: Object.create(null, NATIVE_MATH),
      WebAssembly: natives.WebAssembly,
      Atomics: natives.Atomics,
      Proxy: RecordedProxy,
      ...optional,
    });
    // Comparing the hundreds of methods of `Temporal` would slow down every run.
    for (const [object, name] of sharedObjects)
      if (!/^Temporal\..*\.(?!prototype$)[^.]+$/.test(name)) builtIns.add(object, name);
  }
  const realm: Realm = {
    host,
    program,
    NativeDate,
    NativePromise,
    nativeEval: globalThis.eval,
    natives,
    proxies,
    UnsupportedError,
    sharedObjects,
    openTurn,
    workMeter,
    noteProgress,
    SharedObjects,
    builtIns,
    stackMaps,
    isNew: !scripts.has(program.code),
    evaluate,
  };
  workMeter.bootBytes += program.runtime.length + program.code.length;
  return evaluate(program.runtime, '$realm', realm) as Runtime;
}

function scriptOf(code: string, name: string): Script {
  let script = scripts.get(code);
  // eslint-disable-next-line @typescript-eslint/no-implied-eval -- running a program is the purpose
  script ??= new Function(
    '$hidden',
    '$global',
    `with ($hidden) with ($global) return function (${name}, ${PARAMETERS.join()}) {${code.startsWith(SLOPPY_PROLOGUE) ? '' : '"use strict";'} ${code}\n}`,
  ) as Script;
  // Keeps the map in order of last use.
  scripts.delete(code);
  scripts.set(code, script);
  if (scripts.size > SCRIPTS_MAX) scripts.delete(scripts.keys().next().value!);
  return script;
}

function temporalClassesIn(temporal: object): TemporalClass[] {
  return Object.getOwnPropertyNames(temporal).flatMap((name) => {
    const type = Reflect.get(temporal, name) as TemporalClass['type'];
    return name === 'Now' ? [] : { name, type, toLocaleString: type.prototype.toLocaleString };
  });
}

/** The fake `Date` of Jest and Vitest inherits from the real one. */
function withoutFakeTimers(date: DateConstructor): DateConstructor {
  let prototype: object = date.prototype;
  while (!Object.hasOwn(prototype, 'getTime'))
    prototype = Object.getPrototypeOf(prototype) as object;
  return prototype.constructor as DateConstructor;
}
