/** Runs one seed of a search with fresh plug-in modules and a time limit for each handler. */

import type { FaultMode } from '../../search/saved-search';
import { type SeedOptions, seedSteps } from '../../search/seed-run';
import type { SeedRun } from '../../search/single-run';
import { advance, isHang, repeat } from './advance';
import type { SeededScenario } from './drive-run';
import { startRun } from './start-run';
import { AbandonedError } from './turns';

export async function runSeed(
  seeded: SeededScenario,
  mode: FaultMode,
  options?: SeedOptions,
): Promise<SeedRun> {
  const steps = seedSteps({ ...seeded, mode, isHang, ...options });
  let next = steps.next();
  while (next.done !== true) {
    const step = next.value;
    try {
      if ('tick' in step) await advance(step.application, Infinity, step.tick);
      if ('repeat' in step) await repeat(step.repeat);
      next = steps.next('start' in step ? await startRun(...step.start) : undefined);
    } catch (error) {
      if (error instanceof AbandonedError) throw error;
      next = steps.throw(error);
    }
  }
  return next.value;
}
