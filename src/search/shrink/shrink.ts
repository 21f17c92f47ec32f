/** Shrinks a failing scenario, within a limit on the effort. */

import { pause, showProgress, type Task } from '../../run/task';
import { runTrial } from '../../run/trial';
import { makesSystemCalls } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { type FailureIdentity, HANG } from '../../run/failure-identity';
import type { ShrunkFailure } from './needed-faults';
import { allPasses } from './passes';
import { sizeOf } from './size';
import { StoppedError, type TrialOptions, Trials, untilStopped } from './trials';

export interface ShrinkOptions extends Pick<TrialOptions, 'written' | 'signal'> {
  /** The `Effort` after which to stop. Default: no limit. */
  readonly effortMax?: number;
}

/** After a signal, there is no time to explain a run with more events. */
const EXPLAINED_EVENTS_MAX = 10_000;

/**
 * Returns the smallest scenario found that fails in the same way, or undefined if the original does
 * not reproduce the failure. The result lists only the failing check, under `expect`. Unless
 * shrinking stopped early, no single step, operation or node can be removed from it
 * without changing the cause.
 */
export function* shrink(
  { scenario, seed }: SeededScenario,
  failure: FailureIdentity,
  { effortMax = Infinity, signal, written = scenario }: ShrinkOptions = {},
): Task<ShrunkFailure | undefined> {
  // Every attempt to reproduce it would run up to the limit.
  if (failure.code === HANG) return undefined;
  const isLimited = effortMax < Infinity;
  const size = sizeOf(scenario);
  const bar = yield* isLimited
    ? showProgress(100, 'percent of shrinking')
    : showProgress(size, 'steps, operations and nodes removed');
  let best = undefined as ShrunkFailure | undefined;
  let first: Trials | undefined;
  let smallest = scenario;
  let events = Infinity;

  function* checkpoint(trials: Trials): Task<void> {
    // A candidate may have other problems too. But every command explains the first problem of a
    // scenario, so only a candidate that starts with this failure can be the result.
    if (trials.isFirst) {
      smallest = trials.smallest;
      events = trials.result.events;
    }
    best = {
      // Resetting settings reads the scenario again, which adds implicit checks such as `invariants`.
      scenario: asReproducer(
        smallest,
        smallest.expect.filter(({ check }) => check === failure.check),
      ),
      seed,
      neededSteps: trials.isFirst ? trials.neededSteps : best!.neededSteps,
      timeouts: first!.timeouts,
      isMinimal: false,
    };
    const percent = Math.min(100, Math.floor(100 * trials.effort.share));
    yield* pause(bar, isLimited ? percent : Math.max(0, size - sizeOf(smallest)));
    if (signal?.aborted === true) throw new StoppedError();
  }

  try {
    // Strict trials never have to start again, which would double the effort.
    const options = {
      written,
      effortMax,
      signal,
      checkpoint,
      isStrict: makesSystemCalls(scenario),
    };
    first = yield* firstFailing(isolateFailingCheck(scenario, failure), seed, failure, options);
    if (first === undefined) return undefined;
    yield* allPasses(first);
    const strict = { ...options, isStrict: true };
    const last = first.isFirst ? first : yield* firstFailing([smallest], seed, failure, strict);
    // A plug-in that keeps state between runs may not fail again.
    if (last === undefined) return best;
    if (last !== first) yield* allPasses(last);
    return { ...best!, isMinimal: !last.isExhausted && first.timeouts === 0 };
  } catch (error) {
    if (!(error instanceof StoppedError)) throw error;
    const isUrgent = makesSystemCalls(scenario) || events > EXPLAINED_EVENTS_MAX;
    const checks = isolateFailingCheck(scenario, failure).flatMap(({ expect }) => expect);
    best ??= { scenario: asReproducer(scenario, checks), seed, neededSteps: [], isMinimal: false };
    return { ...best, isUrgent };
  } finally {
    bar.stop();
  }
}

function* firstFailing(
  scenarios: readonly Scenario[],
  seed: string,
  failure: FailureIdentity,
  options: TrialOptions,
): Task<Trials | undefined> {
  for (const scenario of scenarios) {
    const original = yield* untilStopped(runTrial({ scenario, seed }), options.signal);
    const trials = new Trials(scenario, seed, failure, { ...options, original });
    if (trials.isFirst) return trials;
  }
  return undefined;
}

/** Returns a scenario for each check that may be the failing one, without the other checks. */
function isolateFailingCheck(scenario: Scenario, { check }: FailureIdentity): Scenario[] {
  const named = [...scenario.expect, ...scenario.expectFailure].filter(
    (each) => each.check === check,
  );
  const candidates = check === 'crash' ? [[]] : named.map((each) => [each]);
  return candidates.map((expect) => ({
    ...scenario,
    rubric: undefined,
    expect,
    expectFailure: [],
  }));
}

/** Returns a scenario that fails as long as one of these checks does. */
export function asReproducer(scenario: Scenario, expect: Scenario['expect']): Scenario {
  return { ...scenario, expect, expectFailure: [] };
}
