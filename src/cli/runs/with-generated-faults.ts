/** Builds the scenario that `search --faults` ran for one seed. */

import type { FaultMode } from '../../search/saved-search';
import type { SeededScenario } from './drive-run';
import type { SeedRun } from '../../search/single-run';
import { withoutConsoleAsync } from './without-console';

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
  const { runSeed } = await import('./seed-run.js');
  const { scenario, crashTick } = await withoutConsoleAsync(() => runSeed(seeded, mode));
  return { scenario, seed: seeded.seed, crashTick };
}
