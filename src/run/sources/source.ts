/** A source emits the events of one run, as often as an analysis needs them. */

import { replaying } from '../replay';
import type { Pass, PassResult, Task } from '../task';

export interface Played {
  readonly run: PassResult;
}

/** Plays a run from its start to the sinks of a pass. */
export type Source<Result extends Played = Played> = (pass: Pass) => Task<Result>;

/** Returns a pass that plays a run to its end. */
export function wholeRun(sinks: Pass['sinks'] = []): Pass {
  return { sinks, isEnough: () => false };
}

/** Plays the source once for each pass of an analysis, and returns the result of the analysis. */
export function analyze<T>(source: Source, analysis: Task<T>): Task<T> {
  return replaying(analysis, function* (pass) {
    return (yield* source(pass)).run;
  });
}
