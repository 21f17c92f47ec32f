/** Builds the scenario that `search --faults` ran for one seed. */

import { isHang } from '../../run/async/guarded-advance';
import { muted } from '../../run/task';
import type { FaultMode } from '../../search/saved-search';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { SeedRun } from '../../search/single-run';
import { driveCommand } from './drive-command';

/**
 * Returns the scenario with its generated faults, or unchanged if `mode` is `none`. This runs the
 * seed once, because the run's length and final reads depend on when the cluster converges.
 */
export async function withGeneratedFaults(
  seeded: SeededScenario,
  mode: FaultMode,
): Promise<SeededScenario & Pick<SeedRun, 'crashTick'>> {
  if (mode === 'none') return seeded;
  // Loaded on demand, to keep the generator out of the startup time of other runs.
  const { runSeed } = await import('../../search/seed-run.js');
  const { scenario, crashTick } = await driveCommand(muted(runSeed(seeded, mode, { isHang })));
  return { scenario, seed: seeded.seed, crashTick };
}
