/** Notices a test of `test.seeds` whose runs ignore its seed, and so are the same for every seed. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { isSeeded } from '../../scenario/model/seeding';
import { callInScope } from './test-end';

type Body = (context: { readonly seed: string }) => unknown;

interface SeededTest {
  /** The seeds that its runs were given. */
  readonly seeds: Set<string>;
  /** Whether it has used a run without `strict: false`. */
  isStrict: boolean;
}

const PROBLEM =
  "the run ignores the test's seed, so it is the same for every seed; pass it on, as in ({ seed }) => simulation(scenario, { seed })";

const running = new AsyncLocalStorage<SeededTest>();
/** The first test of each body. Only a second one tells a fixed seed from one that a test derives. */
const firstTests = new WeakMap<Body, { seed: string; seeds: string; isVaried: boolean }>();

/**
 * Calls the body of a test with its seed. `judge` is for when the body has ended, because a baseline may
 * come before the run with the seed. It throws the unexamined failures of the runs, or if
 * none has used the seed.
 */
export function callWithSeed(body: Body, seed: string): { done: unknown; judge: () => void } {
  const test: SeededTest = { seeds: new Set(), isStrict: false };
  const { done, end } = callInScope(() => running.run(test, body, { seed }));
  const judge = () => {
    end();
    if (test.isStrict && !usesSeed(body, seed, test)) throw new InputError('test.seeds', PROBLEM);
  };
  return { done, judge };
}

function usesSeed(body: Body, seed: string, test: SeededTest): boolean {
  if (test.seeds.size === 0) return false;
  const seeds = JSON.stringify([...test.seeds].sort());
  const first = firstTests.getOrInsert(body, { seed, seeds, isVaried: false });
  first.isVaried ||= first.seeds !== seeds;
  return first.isVaried || first.seed === seed || test.seeds.has(seed);
}

/**
 * Notes a run in the current test. Returns a function that notes it in each test that uses it, because a
 * hook may begin it.
 */
export function noteSeedOfRun(
  run: { readonly seed: string },
  scenario: Scenario,
  options: { readonly seed?: unknown; readonly strict?: boolean },
): () => void {
  const given = options.seed !== undefined || isSeeded(scenario) ? run.seed : undefined;
  const note = noterOf(given, options.strict !== false);
  note();
  return note;
}

/** The function does not refer to the simulation, which a finished run must not keep in memory. */
function noterOf(seed: string | undefined, isStrict: boolean): () => void {
  return () => {
    const test = running.getStore();
    if (test === undefined) return;
    if (seed !== undefined) test.seeds.add(seed);
    test.isStrict ||= isStrict;
  };
}
