/** The seeds that a test runs, and the replay command that ends each failure. */

import { sep } from 'node:path';
import { inspect } from 'node:util';
import { OWN_DIRECTORY } from '../../common/bundle';
import { detectShell } from '../../shell/detect-shell';
import type { Task } from '../../run/task';
import { callWithSeed } from '../simulation/test-seed';
import { type RunningTest, testCommand } from './test-command';

/** The environment variable that restricts `test.seeds` and `test.search` to one seed. */
const SEED_VARIABLE = 'RINGSIM_SEED';
export const MESSAGE_LINES_MAX = 10;
const SEEDS_MAX = 1_000_000;

/** The argument passed to the body of a seeded test. */
export interface SeedContext {
  readonly seed: string;
}

/** Returns the seeds to run. `RINGSIM_SEED` overrides the argument. */
export function seedsOf(seeds: number | readonly string[]): readonly string[] {
  const list = listOf(seeds);
  return isReplay() ? [process.env[SEED_VARIABLE]!] : list;
}

export function isReplay(): boolean {
  return (process.env[SEED_VARIABLE] ?? '') !== '';
}

export function listOf(seeds: number | readonly string[]): readonly string[] {
  // A string would run one test per character.
  if (typeof seeds === 'object' && seeds.length > 0) return seeds;
  if (typeof seeds === 'number' && Number.isInteger(seeds) && seeds >= 1 && seeds <= SEEDS_MAX) {
    return Array.from({ length: seeds }, (_, i) => String(i + 1));
  }
  const given = typeof seeds === 'object' ? 'an empty list' : inspect(seeds);
  throw new RangeError(
    `seeds must be a count from 1 to ${SEEDS_MAX} or a non-empty list, but got ${given}`,
  );
}

/** Returns the name of the test that `test.seeds` creates for a seed. */
export function nameFor(name: string, seed: string): string {
  return `${name}, seed ${seed}`;
}

/**
 * Returns the environment variables for rerunning the current test: `RINGSIM_SEED` if `test.seeds`
 * created the test for this seed, otherwise none.
 */
export function seedVariable(seed: string, { currentTestName = '' }: RunningTest) {
  return currentTestName.endsWith(nameFor('', seed)) ? { [SEED_VARIABLE]: seed } : {};
}

/** Calls `body` with a seed. If it throws or rejects, appends the replay command to the error. */
export function withReplay(
  body: (context: SeedContext) => unknown,
  seed: string,
  running: () => RunningTest,
): unknown {
  // By the time a concurrent test fails, another may have started.
  const test = { ...running() };
  const fail = (error: unknown): never => {
    throw appendReplay(error, seed, test);
  };
  executing = test;
  try {
    const { done, judge } = callWithSeed(body, seed);
    const judged = (result: unknown) => {
      judge();
      return result;
    };
    return isThenable(done) ? Promise.resolve(done).then(judged).catch(fail) : judged(done);
  } catch (error) {
    return fail(error);
  } finally {
    executing = undefined;
  }
}

/** Like `withReplay`, for a part of a search. */
export function* replayable<T>(task: Task<T>, seed: string, running: () => RunningTest): Task<T> {
  const test = (executing = { ...running() });
  try {
    return yield* task;
  } catch (error) {
    throw appendReplay(error, seed, test);
  } finally {
    executing = undefined;
  }
}

/** @param lastLine a line to follow the command */
export function appendReplay(
  error: unknown,
  seed: string,
  test: RunningTest,
  lastLine?: string,
): unknown {
  return appendToError(
    error,
    [`Replay: ${replayCommand(seed, test)}`, lastLine ?? []].flat().join('\n'),
  );
}

let executing: RunningTest | undefined;

/** Returns the test that called a matcher. Vitest names the concurrent test that started last. */
export function callingTest(reported: RunningTest): RunningTest {
  return executing ?? reported;
}

/** Returns the shell command that reruns a test with one seed. */
export function replayCommand(seed: string, running: RunningTest, shell = detectShell()): string {
  return testCommand({ [SEED_VARIABLE]: seed }, running, shell);
}

/** Cuts a long message, such as the diff of `toEqual`, which would push a report off the screen. */
export function shortenError(thrown: unknown): unknown {
  const { message, stack = '' } = Object(thrown) as Partial<Error>;
  const lines = typeof message === 'string' ? message.split('\n') : [];
  if (lines.length <= MESSAGE_LINES_MAX) return thrown;
  const kept = lines.slice(0, MESSAGE_LINES_MAX - 1);
  const short = [
    ...kept,
    `... ${lines.length - kept.length} more lines, which a replay shows`,
  ].join('\n');
  // A new error has no `actual` and `expected`, from which a test runner would repeat the diff.
  return Object.assign(new Error(short), { stack: stack.replace(message!, () => short) });
}

/** Appends a line to an error's message and to its stack, because jest prints the stack. */
export function appendToError(thrown: unknown, line: string): unknown {
  // Errors thrown by Node.js itself fail `instanceof Error` inside jest's sandbox.
  const isError = Error.isError(thrown) || thrown instanceof Error;
  const shown = typeof thrown === 'string' ? thrown : inspect(thrown);
  const error = isError ? thrown : new Error(`thrown: ${shown}`);
  if (Object.isFrozen(error)) return new Error(`${error.message}\n\n${line}`, { cause: error });
  const { message, stack = '' } = error;
  error.message = `${message}\n\n${line}`;
  // Jest replaces the message of `node:assert` unless the user wrote it.
  if ('generatedMessage' in error) error.generatedMessage = false;
  // Look for the first stack frame only after the error message, which may itself contain lines
  // that look like frames.
  const end = stack.indexOf(message) + message.length;
  const frames = stack.slice(Math.max(end, 0)).search(/\n\s+at /) + Math.max(end, 0);
  if (stack !== '')
    error.stack = `${stack.slice(0, frames)}\n\n${line}${withoutOwnCallers(stack.slice(frames))}`;
  return error;
}

/** Removes the frames that called the user's code. Jest hides them only under `node_modules`. */
function withoutOwnCallers(stack: string): string {
  // The frames that enter the time limit or resume a task have no file.
  const isOwn = (frame: string) =>
    frame.includes(OWN_DIRECTORY + sep) || /evalmachine|\.next \(<anonymous>\)/.test(frame);
  const frames = stack.split('\n');
  const first = frames.findIndex((frame) => /\.\w+:\d+/.test(frame) && !isOwn(frame));
  return frames.filter((frame, i) => first < 0 || i < first || !isOwn(frame)).join('\n');
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined | null)?.then === 'function';
}
