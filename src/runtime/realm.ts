/** The contract between `createProcess`, the compiler and the runtime that each boot evaluates. */

import type { ProcessHost, VirtualProcess } from './process-host';
import type { CompiledProgram } from './process-types';
import type { SharedObjects } from './shared-objects';

/** The name of `CompiledProgram.code` in stack traces. */
export const PROGRAM_URL = 'ringsim-program';
/** Starts a comment in that code which names the package of the lines that follow. */
export const PACKAGE_MARKER = '//!ringsim-package:';
/** The symbol under which a boot's global object has the files that it can load by computed names. */
export const NAMED_FILES = 'ringsim.files';
/** What `require` may add to a path. */
export const MODULE_SUFFIXES = ['', '.js', '.json', '.ts', '/index.js', '/index.json', '/index.ts'];

/** The CommonJS modules of a bundle, which a computed name can load, by their paths. */
export interface ModuleTable {
  readonly files: Record<string, () => unknown>;
  /** The scope of a name is `require`, `import`, or the only file in which it has that meaning. */
  readonly names: readonly (readonly [scope: string, name: string, file: string])[];
}

export interface TemporalClass {
  readonly name: string;
  readonly type: { readonly prototype: Pick<TemporalClass, 'toLocaleString'> };
  /** The engine's method, which the leak guard or a turn may have replaced in the prototype. */
  readonly toLocaleString: (locales: unknown, options: object) => string;
}

/** What the runtime receives from outside, as the variable `$realm`. */
export interface Realm {
  readonly host: ProcessHost;
  readonly program: CompiledProgram;
  readonly NativeDate: DateConstructor;
  readonly NativePromise: PromiseConstructor;
  readonly nativeEval: typeof eval;
  readonly natives: {
    readonly structuredClone: (value: unknown, options: { transfer: ArrayBuffer[] }) => unknown;
    /** Faster than the global, which records each proxy. */
    readonly Proxy: ProxyConstructor;
    readonly WebAssembly: object;
    readonly Atomics: object;
    /** The engine's value of each of `ENGINE_OPTIONAL`. */
    readonly optional: Readonly<Record<string, unknown>>;
    readonly temporalClasses: readonly TemporalClass[];
  };
  readonly proxies: WeakSet<object>;
  /** Ends a search, whereas any other error only fails a run. */
  readonly UnsupportedError: new (place: string, problem: string) => Error;
  /** The built-in objects and functions that all processes share with the simulator. */
  readonly sharedObjects: Map<unknown, string>;
  readonly openTurn: { abort: (() => void) | undefined };
  readonly workMeter: { steps: number; bootBytes: number };
  /** Restarts the time limit. */
  readonly noteProgress: () => void;
  readonly SharedObjects: typeof SharedObjects;
  /** Watches `sharedObjects`. */
  readonly builtIns: SharedObjects;
  /** The decoded `stackMap` of each program, which its boots share. */
  readonly stackMaps: WeakMap<CompiledProgram, object>;
  /** Whether this thread has not evaluated the program before. */
  isNew: boolean;
  /** Runs a function body with the process's globals and one more variable. See `SLOPPY_PROLOGUE`. */
  evaluate(code: string, name: string, value: unknown): unknown;
}

/** What an app needs of the exports of the runtime's bundle. */
export interface Runtime {
  readonly virtualProcess: VirtualProcess;
}

/**
 * The functions that the compiler inserts calls of. A program sees them as the variable `$sim`.
 * A site is an index into `CompiledProgram.sites` plus the frame of its function, or -1.
 */
export interface Probes {
  /** Sets the current site, counts a step and returns `value`. */
  readonly at: <T>(site: number, value?: T) => T | undefined;
  /** Counts an iteration of a loop in a library. */
  readonly step: (packageName: string) => void;
  /** Returns the current site, which `leave` restores when a user's function returns. */
  readonly enter: () => number;
  readonly leave: (site: number) => void;
  /** Like `at(caller, value)`, for the operand of the `await` at `site`. */
  readonly awaiting: <T>(site: number, caller: number, value: T) => T;
  /** Returns the number that a function adds to its sites to record its callers. */
  readonly frameOf: (caller: number) => number;
  /** Reports a branch, by its index in `CompiledProgram.branches`. */
  readonly taken: (branch: number) => void;
  /** These report `branch` if `value` is truthy, falsy or nullish, or else the next. They return it. */
  readonly when: <T>(branch: number, value: T) => T;
  readonly unless: <T>(branch: number, value: T) => T;
  readonly whenNullish: <T>(branch: number, value: T) => T;
  /** Reports a block of a package. See `dormant-probes.ts`. */
  readonly ran: (file: number, line: number, block: number) => void;
  /** Notes where an error came from, and returns it. */
  readonly thrown: (error: unknown) => unknown;
  /** A Redis client has created a command, which it may send much later, or more than once. */
  readonly commandCreated: (command: unknown) => void;
  /** A Redis client is about to write a command to its socket. */
  readonly commandEncoded: (command: unknown) => void;
  /** ioredis is about to write or queue a command. */
  readonly commandSent: (client: never, command: never) => void;
  /** Wraps the argument of `new Promise`. */
  readonly watchPromise: (executor: never) => unknown;
  /** Returns an object whose property is about to be assigned or deleted. */
  readonly changing: (target: unknown, key?: string) => unknown;
  /** Precedes a direct call of `eval`. Returns a function that gives the call's argument. */
  readonly beginEval: (code: unknown) => () => unknown;
  /** Returns `owner` or a stand-in, unless its method is a built-in one that cannot be simulated. */
  readonly checkMethod: (owner: unknown, method: string) => unknown;
  /** Names a difference from Node.js at the current line, and returns `value`. */
  readonly differs: (value: unknown, difference: string) => unknown;
  /** Wraps an object whose `buffer` is read without its `byteOffset`. */
  readonly unpooled: (view: unknown) => unknown;
  /** Wraps the object of a `with` statement. */
  readonly scope: (object: unknown) => unknown;
  /** Wraps a feature that a package tests for. Returns undefined for a stand-in. */
  readonly optional: (value: unknown) => unknown;
  /** Wraps the object of `key in object`. Returns an empty object if that global is a stand-in. */
  readonly optionalIn: (owner: unknown, key: string) => unknown;
  /** See `unsupported-apis.ts`. */
  readonly unsupported: object;
  /** Returns a prototype that is about to receive a method with a computed name. */
  readonly growing: (prototype: unknown) => unknown;
  /** Gives a function that was renamed its original name, and returns it. */
  readonly named: (target: object, name: string) => object;
  readonly require: (name: string) => unknown;
  readonly import: (name: string, file?: string) => unknown;
  /** Returns the `require` of a file, for computed names. */
  readonly requireFrom: (file: string) => (name: string) => unknown;
  /** Returns a function that loads one of the files that a partly computed path can name. */
  readonly glob: (files: Record<string, () => unknown>) => (name: string) => unknown;
  /** Gives the process the variables that sloppy code assigns without declaring them. */
  readonly declareGlobals: (names: readonly string[]) => void;
  /** These replace a `require` or `import()` of a computed path whose directory does not exist. */
  readonly absent: Record<'require' | 'import', (name: string) => unknown>;
  /** Without `esModuleInterop`, TypeScript can call the namespace of a module that is a function. */
  readonly callable: (namespace: { __esModule?: boolean; default?: unknown }) => unknown;
  /** Marks the exports of an ES module. */
  readonly tagNamespace: (namespace: object) => void;
  /** Returns what `require` gives for a file that has `export` statements. */
  readonly requireNamespace: (namespace: object) => unknown;
  readonly importMeta: (file: string, isMain: boolean) => object;
  /** Wraps the only method of `definition`, which evaluates a module. */
  readonly module: (
    definition: Record<string, (exports?: object, module?: object) => unknown>,
    origin: { file: string; isEntry: boolean; isPackage: boolean },
  ) => object;
  /** Each function of a package sets this when it starts. */
  readonly latest: { package: string; calls: number };
  /** Returns true once for each program and thread. */
  readonly isFirstBoot: () => boolean;
  readonly loading: { isPackage: boolean };
  /** Makes a lowered function, or the method `key` of `target`, look async. Returns `target`. */
  readonly tagAsync: (target: object, isGenerator: boolean, key?: string) => object;
  /** These wrap an `await` operand or a `then` callback that the assertion at `site` follows. */
  readonly beforeAssertion: (site: number, operand: unknown) => unknown;
  readonly withAssertion: (site: number, callback: unknown) => unknown;
  readonly AsyncLoop: new () => object;
  readonly delegate: (iterable: unknown) => object;
  readonly asyncHelpers: object;
  /** The program sets the names of unresolved imports. */
  readonly externals: {
    missing: readonly string[];
    /** The file for each literal name of a package that a file passes to `import.meta.resolve`. */
    resolved?: ModuleTable['names'];
    table?: () => ModuleTable;
  };
}
