/** The source that simulates a scenario. */

import type { Application, ApplicationOptions } from '../../application/application';
import type { SeededScenario } from '../../scenario/model/seeding';
import { progressScaleOf } from '../progress-scale';
import { advance, pause, showProgress, start, type Task } from '../task';
import type { Played, Source } from './source';

export interface SimulatedOptions extends ApplicationOptions {
  /**
   * The number of events after which the run reports its progress, and a pass can stop it. By
   * default, it runs to its end in one piece.
   */
  readonly sliceEvents?: number;
  /** Called after each slice of events, including the last. */
  readonly afterSlice?: ((application: Application, isDone: boolean) => void) | undefined;
  /** Called before the first event. */
  readonly onStart?: ((application: Application) => void) | undefined;
  /** Whether an error only ends the run early. By default, every error is thrown. */
  readonly survives?: ((error: unknown) => boolean) | undefined;
}

export interface Simulated extends Played {
  readonly application: Application;
  /** The error that ended the run early, if one did. */
  readonly error?: unknown;
}

export function simulated(
  seeded: SeededScenario,
  { sliceEvents, afterSlice, onStart, survives, ...options }: SimulatedOptions = {},
): Source<Simulated> {
  return function* ({ sinks, isEnough, variant }) {
    const application = yield* variant
      ? start(variant, sinks, { ...options, hasFingerprint: false })
      : start(seeded, sinks, options);
    onStart?.(application);
    try {
      if (sliceEvents === undefined) yield* advance(application, Infinity);
      else yield* advanceInSlices(application, sliceEvents, isEnough, afterSlice);
    } catch (error) {
      if (variant === undefined && survives?.(error) !== true) throw error;
      const run = { ...application.run(), ...(variant && { hasThrown: true }) };
      return { application, run, error };
    }
    return { application, run: application.run() };
  };
}

function* advanceInSlices(
  application: Application,
  sliceEvents: number,
  isEnough: () => boolean,
  afterSlice: SimulatedOptions['afterSlice'],
): Task<void> {
  const { total, unit, doneAt } = progressScaleOf(application.scenario);
  const bar = yield* showProgress(total, unit);
  try {
    for (;;) {
      const isDone = yield* advance(application, sliceEvents);
      afterSlice?.(application, isDone);
      if (isDone || isEnough()) return;
      yield* pause(bar, doneAt(application.now));
    }
  } finally {
    bar.stop();
  }
}
