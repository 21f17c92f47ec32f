/** Notices a test of `test.seeds` whose runs ignore its seed, and so are the same for every seed. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { isSeeded } from '../../scenario/model/seeding';
import { warnLater } from './deferred-warnings';

interface SeededTest {
  isRead: boolean;
  /** Whether a run has had a seed since the test read its own, from which it may derive others. */
  isUsed: boolean;
  withdrawWarning?: () => void;
}

const running = new AsyncLocalStorage<SeededTest>();

/** Calls the body of a test with its seed. */
export function callWithSeed(body: (context: { readonly seed: string }) => unknown, seed: string) {
  const test: SeededTest = { isRead: false, isUsed: false };
  return running.run(test, body, {
    get seed() {
      test.isRead = true;
      return seed;
    },
  });
}

/**
 * Notes that a test begins a run. One run with the seed is enough, because another may be a baseline.
 * @throws InputError with `strict`, if neither this run nor an earlier one uses the test's seed
 */
export function noteSeedOfRun(
  scenario: Scenario,
  { seed, strict }: { readonly seed?: unknown; readonly strict?: boolean },
): void {
  const test = running.getStore();
  if (test === undefined || test.isUsed) return;
  test.isUsed = test.isRead && (seed !== undefined || isSeeded(scenario));
  const problem =
    "the run ignores the test's seed, so it is the same for every seed; pass it on, as in ({ seed }) => simulation(scenario, { seed })";
  if (test.isUsed) test.withdrawWarning?.();
  else if (strict === true) throw new InputError('test.seeds', problem);
  else test.withdrawWarning ??= warnLater('seed', [`test.seeds: ${problem}`], new Error());
}
