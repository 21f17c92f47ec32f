/** Runs a scenario only to learn where and for how long faults can fall. */

import type { Application } from '../../application/application';
import { ReactorError, UnsupportedError } from '../../simulation/execution-context';
import { HangError } from '../../simulation/hang-error';
import { silenceConsole, withLeakGuard } from '../../simulation/leak-guard';
import { stoppedRuns } from '../plan/stopped-run';

/** It is fixed, so that the result does not depend on which seeds a process searches. */
export const PROBE_SEED = '1';

export function runProbe(application: Application): void {
  try {
    withLeakGuard(() => {
      silenceConsole();
      application.advance();
    });
  } catch (error) {
    // The search reports the code's errors, each with a seed that reproduces it.
    if (error instanceof ReactorError || error instanceof HangError) return;
    if (error instanceof UnsupportedError) stoppedRuns.set(error, application.run());
    throw error;
  }
}
