/** A generated fault can preempt a written step, as by crashing its node. That is not the user's mistake. */

import { type Untested, untestedInAll, untestedOf } from '../application/untested';
import type { SeededScenario } from '../scenario/model/seeding';
import { simulated } from './sources/simulated';
import { wholeRun } from './sources/source';
import { muted, type Task } from './task';

/** Keeps what a run with generated faults has left untested, if a run without them does too. */
export function* untestedAsWritten(
  untested: readonly Untested[],
  written: SeededScenario,
): Task<readonly Untested[]> {
  if (untested.length === 0) return untested;
  const { application } = yield* muted(simulated(written)(wholeRun()));
  return untestedInAll([untested, untestedOf(application)]);
}
