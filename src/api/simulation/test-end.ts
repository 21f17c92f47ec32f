/**
 * Fails a test when it ends, if its runs have failures that it has not examined. Outside a test, the
 * test file or the process fails.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { TestContext } from 'node:test';
import { wrapLine } from '../../analysis/wrap-line';
import { escapeControlCharacters } from '../../common/input-error';

export const SHOWN_MAX = 3;

export interface Unexamined {
  /** The same for all seeds with which a line of the test has the failure. */
  readonly key: string;
  /** The stack of the call that the failure is about. */
  readonly trace: Error;
  readonly describe: () => string;
}

/** What a test, a test file or the process has to answer for. */
export interface Scope {
  readonly failures: Set<Unexamined>;
  /** Evaluates the checks of the one unfinished run that has advanced since they were last evaluated. */
  judge?: (() => void) | undefined;
}

type Hook = (body: () => void) => void;

/** Registered globally, because `jest.resetModules` loads a second copy of the library. */
const HOOKED = Symbol.for('ringsim.scopes');
type HookedScopes = Partial<Record<'test' | 'file', Scope>>;
const hooked = (Reflect.get(globalThis, HOOKED) as HookedScopes | undefined) ?? {};
Reflect.set(globalThis, HOOKED, hooked);
const called = new AsyncLocalStorage<{ scope?: Scope }>();
/** The scopes of the tests that accept a hook while they run, and that of the process. */
const open = new Map<object, Scope>();

/** Returns undefined if the test runner offers no way to fail later. */
export function currentScope(): Scope | undefined {
  const known = called.getStore()?.scope ?? hooked.test;
  if (known !== undefined || jestState() !== undefined) return known ?? hooked.file;
  const vitest = Reflect.get(globalThis, '__vitest_worker__') as VitestWorker | undefined;
  if (vitest !== undefined) {
    // Of several concurrent tests, Vitest names only the one that started last.
    const { context, concurrent = false } = vitest.current ?? {};
    return context && !concurrent ? scopeOf(context, context.onTestFinished) : hooked.file;
  }
  const ofProcess = scopeOf(process, failAtExit);
  const test = process.getBuiltinModule('node:test').getTestContext() as
    Partial<TestContext> | undefined;
  return test?.after ? scopeOf(test, test.after.bind(test)) : ofProcess;
}

export function isInTest(): boolean {
  const scope = currentScope();
  return scope === undefined || scope !== open.get(process);
}

/** Calls the body of a test in a scope of its own. `end` throws its failures. */
export function callInScope<T>(body: () => T): { done: T; end: () => void } {
  const holder = { scope: { failures: new Set<Unexamined>() } };
  const end = () => {
    close(holder, 'scope');
  };
  return { done: called.run(holder, body), end };
}

/** Has no effect once the tests have started, because Jest then rejects new hooks. */
export function hookIntoJest(
  hooks: Partial<Record<'beforeEach' | 'afterEach' | 'afterAll', Hook>>,
): void {
  const { beforeEach, afterEach, afterAll } = hooks;
  if (jestState()?.hasStarted !== false || hooked.file || !beforeEach || !afterEach || !afterAll)
    return;
  hookIntoFile(afterAll);
  beforeEach(() => {
    hooked.test = { failures: new Set() };
  });
  afterEach(() => {
    // An error in a hook would fail a test of `test.failing` that has failed as it should.
    if (jestState()!.currentlyRunningTest?.failing === true) delete hooked.test;
    close(hooked, 'test');
  });
}

export function hookIntoFile(afterAll: Hook): void {
  hooked.file = { failures: new Set() };
  afterAll(() => {
    close(hooked, 'file');
  });
}

export function formatLines(lines: readonly string[]): string {
  return lines.map(escapeControlCharacters).flatMap(wrapLine).join('\n');
}

interface VitestWorker {
  readonly current?: {
    readonly concurrent?: boolean;
    readonly context?: { readonly onTestFinished: Hook };
  };
}

/** Jest has no public way to tell whether it accepts a hook. Returns undefined outside Jest. */
function jestState() {
  const symbols = Object.getOwnPropertySymbols(globalThis);
  const key = symbols.find(({ description }) => description === 'JEST_STATE_SYMBOL');
  return (key && Reflect.get(globalThis, key)) as
    { hasStarted: boolean; currentlyRunningTest?: { failing?: boolean } | null } | undefined;
}

function scopeOf(owner: object, onEnd: Hook): Scope {
  return open.getOrInsertComputed(owner, () => {
    const scope = { failures: new Set<Unexamined>() };
    onEnd(() => {
      open.delete(owner);
      throwFailures(scope);
    });
    return scope;
  });
}

/** Also covers a test whose hook was added too late to run. */
function failAtExit(): void {
  const fail = () => {
    for (const scope of open.values()) {
      try {
        throwFailures(scope);
      } catch (error) {
        console.error(error);
        if (Number(process.exitCode ?? 0) === 0) process.exitCode = 1;
      }
    }
  };
  // A test runner may set the exit code in a listener of its own, so this one must come last.
  process.on('exit', fail).on('beforeExit', () => process.off('exit', fail).on('exit', fail));
}

function close<K extends string>(holder: Partial<Record<K, Scope>>, key: K): void {
  const scope = holder[key];
  Reflect.deleteProperty(holder, key);
  if (scope !== undefined) throwFailures(scope);
}

function throwFailures({ failures, judge }: Scope): void {
  judge?.();
  const distinct = [...Map.groupBy(failures, ({ key }) => key).values()].map(([first]) => first!);
  if (distinct.length === 0) return;
  const texts = distinct.slice(0, SHOWN_MAX).map(({ describe }) => describe());
  if (distinct.length > SHOWN_MAX) texts.push(`... and ${distinct.length - SHOWN_MAX} more`);
  const error = new Error(texts.join('\n\n'));
  error.stack = distinct[0]!.trace.stack!.replace(/.*/, () => String(error));
  throw error;
}
