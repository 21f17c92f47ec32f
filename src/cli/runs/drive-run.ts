/**
 * Runs a scenario in batches of events. Between batches it yields to the event loop to handle
 * signals, flush output and update the progress bar.
 */

import type { Passes } from '../../analysis/explain/passes';
import type { Application } from '../../application/application';
import type { RunRecord } from '../../history/run';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { EventSink } from '../../host/base/events';
import { ReactorError } from '../../simulation/execution-context';
import { advance, isHang } from './advance';
import { UserCodeError } from '../../run/async/user-code-error';
import { RunProgress, SLICE_EVENTS } from './run-progress';
import { startRun } from './start-run';
import { yieldToEventLoop } from '../../os/event-loop';

export type { SeededScenario };

/**
 * Runs a scenario to its end, or until `shouldStop` returns true after a batch of events.
 * @param sinks listeners for the simulation's events, or a function that creates them
 * @param onCrash if given, a handler that throws or hangs ends the run and is reported to this function
 * @param isAnyErrorCrash whether that also holds for other errors, such as an unsupported API
 */
export async function driveRun(
  { scenario, seed }: SeededScenario,
  sinks: readonly EventSink[] | ((application: Application) => readonly EventSink[]),
  shouldStop: () => boolean = () => false,
  onCrash?: (error: Error) => void,
  isAnyErrorCrash = false,
): Promise<RunRecord> {
  const application = await startRun(scenario, seed, typeof sinks === 'function' ? [] : sinks);
  if (typeof sinks === 'function')
    for (const sink of sinks(application)) application.subscribe(sink);
  const progress = new RunProgress(scenario, true);
  try {
    while (!(await advance(application, SLICE_EVENTS)) && !shouldStop()) {
      await progress.update(application.now);
      await yieldToEventLoop();
    }
  } catch (error) {
    const isCrash =
      error instanceof ReactorError || error instanceof UserCodeError || isHang(error);
    if (onCrash === undefined || !(isCrash || isAnyErrorCrash)) throw error;
    onCrash(error as Error);
  } finally {
    progress.stop();
  }
  return application.run();
}

/**
 * Runs a multi-pass analysis of a scenario. Each time the `passes` generator yields a set of event
 * listeners, the scenario is rerun with those listeners attached. Returns the generator's result.
 */
export async function runPasses<T>(
  seeded: SeededScenario,
  passes: Passes<T>,
  onCrash?: (error: Error) => void,
): Promise<T> {
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough, variant } = pass.value;
    const run = variant
      ? driveRun(variant, sinks, isEnough, () => undefined, true)
      : driveRun(seeded, sinks, isEnough, onCrash);
    pass = passes.next(await run);
  }
  return pass.value;
}
