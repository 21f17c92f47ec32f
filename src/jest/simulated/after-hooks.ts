/** Runs the hooks that follow a simulated test, which may check the variables that it has set. */

import { link } from '../../runtime/modules/link';
import { NOT_SIMULATED } from '../../runtime/process-types';
import { expect } from './expect';
import { chosenTest, inert, reject, unavailable } from './inert';

export interface Hook {
  readonly name: string;
  /** The hook's name and position. */
  readonly title: string;
  readonly body: (...args: unknown[]) => unknown;
  readonly timeoutMs: number | undefined;
}

/** Whether code uses a value that only the test runner provides. */
function usesRunnerState(source: string): boolean {
  if (/\bglobal(This)?\b|process\.env|\.mock\b/.test(source)) return true;
  // The runner's globals are undefined here, whereas the name of a local variable throws.
  return (source.match(/(?<![\w$.])[a-z_]\w*(?=[.(])/gi) ?? []).some((name) => {
    try {
      // eslint-disable-next-line @typescript-eslint/no-implied-eval -- globalThis does not list them
      return (new Function(`return ${name}`) as () => unknown)() === undefined;
    } catch {
      return false;
    }
  });
}

/** Returns the arguments of Vitest's hooks: the context of a test that has passed, and its suite. */
export function vitestArguments(onTestFinished: unknown): unknown[] {
  const only = (name: string, members: Record<string | symbol, unknown>) =>
    new Proxy(members, {
      get: (_, key) => (key in members ? members[key] : unavailable(`${name}.${String(key)}`)),
    });
  const task = only('task', { name: link.services.test, meta: {}, result: { state: 'pass' } });
  const ignored = { annotate: inert('annotate'), onTestFailed: inert('onTestFailed') };
  const { signal } = new AbortController();
  return [only('context', { expect, task, signal, onTestFinished, ...ignored }), only('suite', {})];
}

/** Collects the stack frames that use `process.env`, which lacks the test runner's variables. */
function watchEnvironment(): ReadonlySet<string | undefined> {
  const frames = new Set<string | undefined>();
  let { env } = process;
  Object.defineProperty(process, 'env', {
    get() {
      frames.add(new Error().stack?.split('\n')[1]);
      return env;
    },
    set: (given: typeof env) => void (env = given),
  });
  return frames;
}

function call({ title, body, timeoutMs }: Hook, args: unknown[] | undefined): Promise<unknown> {
  return new Promise((resolve, fail: (error: unknown) => void) => {
    if (timeoutMs! > 0 && Number.isFinite(timeoutMs))
      setTimeout(fail, timeoutMs, new Error(`${title} timed out after ${timeoutMs!} ms`));
    // As in Jest, a failure that directly follows `done()` still counts.
    const done = (error: unknown) => {
      // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- the user's value
      if (error) fail(error);
      else void Promise.resolve().then(resolve);
    };
    const result = body.apply(chosenTest.self, args ?? [done]);
    if (Object.prototype.toString.call(result) === '[object Generator]')
      reject(title, 'replace the generator with an async function');
    const takesDone = args === undefined && body.length > 0;
    Promise.resolve(result).then(takesDone ? undefined : resolve, fail);
  });
}

/**
 * A hook may clean up what exists only outside the simulation, where the test runner calls it too.
 * It then stops early, which is harmless unless that skips an assertion. Every other error counts.
 * @param args undefined under Jest, which passes `done`
 */
export async function runHook(hook: Hook, args: unknown[] | undefined): Promise<void> {
  const envReaders = watchEnvironment();
  try {
    await call(hook, args);
  } catch (error) {
    const { name, code, message, stack = '' } = Object(error) as NodeJS.ErrnoException;
    const isOfEnv = stack.split('\n').some((frame) => envReaders.has(frame));
    // An `afterAll` also cleans up after the tests that have not run here.
    const mayBeUnset = usesRunnerState(String(hook.body)) || hook.name === 'afterAll';
    const isMissing = name === 'ReferenceError' || (name === 'TypeError' && mayBeUnset);
    if (!isOfEnv && !isMissing && code !== 'ENOENT' && code !== NOT_SIMULATED) throw error;
    link.excuse(error);
    // The compiler sets this mark: see `HookCleanup`.
    if (!Object.hasOwn(hook.body, 'onlyCleansUp'))
      reject(
        hook.title,
        `move the calls that may assert into their own hook, because it stops at: ${message}`,
      );
  }
}
