/**
 * Lets the explorer evaluate a plug-in's libraries once for each node. No two nodes share an
 * instance, and each boot first restores the state that the instance had when it was loaded.
 *
 * A load is a run of top-level library code, or a library's module that the user's code requires.
 * Later boots skip a node's first loads, up to one that is not repeatable. A load is not repeatable
 * if it has side effects, or creates state that cannot be restored, such as a generator. To detect a
 * change that the restore has missed, some boots compare the whole state with the saved one.
 */

import { isSame, propertyOf, setProperty } from '../../runtime/built-ins';
import { changesSoFar, changing } from '../../runtime/process/built-in-changes';
import { program as compiled, realm } from '../../runtime/process/current-realm';
import { generatedCode } from '../../runtime/process/language/function';
import { microtasks, ticks } from '../../runtime/process/jobs';
import type { LibraryCache } from '../../runtime/process-types';
import { current } from './boot';
import { SavedState, type Variable } from './library-state';

type Main = () => unknown;
/** Yields the function that runs the user's code, and then pauses after each run of library code. */
type Program = (loadNext: () => void) => Generator<Main, void>;
type Expose = (read: Variable['read'], write?: Variable['write']) => Expose;
type BuiltIns = [target: object, key: PropertyKey, value: PropertyDescriptor | undefined][];

/** What a load may ask its host. The result is valid for boots that would get the same answers. */
const FACTS = ['self', 'boot', 'tickMicros', 'wallNow', 'monotonicNow'];
/** The boots that compare the whole state. */
const THOROUGH = { at: [1, 16, 128], thenEvery: 512 };
const { libraryBytes } = compiled.plugin!;

/** The instance that is evaluating its libraries. */
let recording: Instance | undefined;

/** What the compiled program calls. */
export const libraries = {
  /** Is defined while a load is being recorded. */
  expose: undefined as Expose | undefined,

  /** Stands in for the global, because a proxy hides its target and its handler. */
  Proxy: new Proxy(Proxy, {
    construct: (_, args: [object, object]): object => new Proxy(...exposeAll(args)),
    get: (_, key): unknown =>
      key === 'revocable'
        ? (...args: [object, object]) => Proxy.revocable(...exposeAll(args))
        : Reflect.get(Proxy, key),
  }),
  /** Defines a module that is evaluated on demand. */
  lazy: (define: () => Main, bytes: number): Main => recording?.lazy(define, bytes) ?? define(),
  run(program: Program): unknown {
    const { libraryCache: cache, self } = current.host;
    current.libraryCache = cache;
    if (cache?.isEnabled && !cache.instances.has(self)) {
      const created = new Instance(program, cache);
      cache.instances.set(self, created);
      return created.main();
    }
    const instance = cache?.isEnabled ? (cache.instances.get(self) as Instance) : undefined;
    if (instance?.reset()) return instance.main();
    if (cache) cache.bytes += libraryBytes;
    realm.workMeter.bootBytes += libraryBytes;
    const steps: ReturnType<Program> = program(() => void steps.next());
    return steps.next().value!();
  },
};

function exposeAll<T extends unknown[]>(values: T): T {
  for (const each of values) libraries.expose?.(() => each);
  return values;
}

function factOf(host: object, name: string): unknown {
  const fact: unknown = Reflect.get(host, name);
  return typeof fact === 'function' ? fact.call(host) : fact;
}

/** Returns the boot's changes to `process.env`, globals and the like. */
function builtIns(): BuiltIns {
  const all: BuiltIns = [];
  for (const [target, originals] of changesSoFar())
    for (const key of originals.keys()) all.push([target, key, propertyOf(target, key)]);
  return all;
}

class Instance {
  readonly main: Main;
  /** The boot's changes to built-ins before and after each load. */
  private readonly loads: { before: BuiltIns; after: BuiltIns }[] = [];
  private readonly variables: Variable[] = [];
  private readonly facts = new Map<string, unknown>();
  private state = new SavedState([]);
  private isUsable = true;
  /** Whether every load so far was repeatable. Only the first boot adds any. */
  private isOpen = true;
  private isLoading = false;
  private boots = 0;
  /** The number of loads that the running boot has made or skipped. */
  private position = 0;

  constructor(
    program: Program,
    private readonly cache: LibraryCache,
  ) {
    const steps: ReturnType<Program> = program(() => {
      if (this.boots > 0) {
        this.skip(this.position);
        return;
      }
      // This code cannot run again, so the instance is useless unless it can be skipped.
      this.isUsable = false;
      this.load(() => steps.next());
      this.isUsable = this.isOpen;
    });
    this.main = steps.next().value!;
    // Saving the state costs as much again.
    cache.bytes += 2 * libraryBytes;
  }

  /** Prepares the instance for another boot, and returns whether it is as good as a new one. */
  reset(): boolean {
    if (!this.isUsable) return false;
    for (const [name, fact] of this.facts) if (factOf(current.host, name) !== fact) return false;
    this.position = 0;
    this.isOpen = false;
    const isThorough = THOROUGH.at.includes(++this.boots) || this.boots % THOROUGH.thenEvery === 0;
    if (isThorough) this.cache.bytes += libraryBytes;
    return (this.isUsable = this.state.restore(isThorough));
  }

  lazy(define: () => Main, bytes: number): Main {
    let module: Main | undefined;
    let index = 0;
    this.expose(
      () => module,
      (saved) => (module = saved as Main),
    );
    const evaluate = () => {
      index = this.isOpen ? this.position : -1;
      if (this.boots > 0) this.cache.bytes += bytes;
      return (module = define())();
    };
    return () => {
      if (module === undefined) return this.load(evaluate);
      if (this.boots > 0 && index >= this.position) this.skip(index);
      return module();
    };
  }

  private readonly expose: Expose = (read, write) => {
    this.variables.push({ read, write });
    return this.expose;
  };

  private load(evaluate: Main): unknown {
    if (this.isLoading) return evaluate();
    // What the user's code has done to a library must not become part of its initial state.
    this.isOpen &&= current.isStarting && !this.state.hasChanged;
    if (!this.isOpen) return evaluate();
    const before = builtIns();
    const result = this.record(evaluate);
    const after = builtIns();
    // A library may keep its state in a global.
    for (const [, , value] of after) this.expose(() => value);
    const state = (this.isOpen as boolean) ? new SavedState(this.variables) : undefined;
    this.isOpen = state?.isComplete === true;
    if (!this.isOpen) return result;
    this.state = state!;
    this.position = this.loads.push({ before, after });
    return result;
  }

  /** Collects the variables of a load, and closes the instance if the load starts anything. */
  private record(evaluate: Main): unknown {
    const { host, lastId } = current;
    const bind = Reflect.get(Function.prototype, 'bind');
    const { expose } = this;
    let isRepeatable = true as boolean;
    const { withVariables } = generatedCode;
    current.host = new Proxy(host, {
      get: (_, name: string): unknown => {
        if (!FACTS.includes(name)) isRepeatable = false;
        else if (this.isLoading) this.facts.set(name, factOf(host, name));
        return Reflect.get(host, name);
      },
    });
    // A bound function hides its receiver and its arguments.
    Function.prototype.bind = function (this: Main, ...args: [unknown]) {
      exposeAll([this, ...args]);
      return bind.apply(this, args) as unknown;
    };

    // eslint-disable-next-line @typescript-eslint/no-this-alias -- `libraries.lazy` must find this instance
    recording = this;
    libraries.expose = expose;
    this.isLoading = true;
    let hasReturned = false;
    try {
      const result = evaluate();
      hasReturned = true;
      return result;
    } finally {
      recording = undefined;
      libraries.expose = undefined;
      this.isLoading = false;
      // The replacement of `bind` must not count as the original of a change.
      changesSoFar();
      current.host = host;
      Function.prototype.bind = bind;

      this.isOpen =
        hasReturned &&
        isRepeatable &&
        generatedCode.withVariables === withVariables &&
        ticks.isEmpty &&
        microtasks.isEmpty &&
        current.lastId === lastId;
    }
  }

  /** A boot that departs from the first one goes on, because a fresh instance confirms any failure. */
  private skip(index: number): void {
    const { before, after } = this.loads[index] ?? { before: [], after: [] };
    const now = builtIns();
    const isEqual = ([target, key, value]: BuiltIns[number], i: number) =>
      target === before[i]![0] && key === before[i]![1] && isSame(value, before[i]![2]);
    if (index !== this.position++ || now.length !== before.length || !now.every(isEqual))
      this.isUsable = false;
    for (const [target, key, value] of after) setProperty(changing(target, key), key, value);
  }
}
