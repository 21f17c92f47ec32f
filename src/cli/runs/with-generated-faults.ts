/** Builds the scenario that `search --faults` ran for one seed. */

import { isHang } from '../../run/async/guarded-advance';
import { muted } from '../../run/task';
import type { FaultMode } from '../../search/plan/options';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { SeedRun } from '../../search/runs/single-run';
import { warn } from '../terminal/terminal';
import { driveCommand } from './drive-command';

/**
 * Returns the scenario with its generated faults, or unchanged if `mode` is `none`. This runs the
 * seed once, because the run's length and final reads depend on when the cluster converges.
 * @param isQuiet whether to omit the lines on stderr that say what was generated
 */
export async function withGeneratedFaults(
  seeded: SeededScenario,
  mode: FaultMode,
  isQuiet = false,
): Promise<SeededScenario & Pick<SeedRun, 'crashTick'>> {
  if (mode === 'none') return seeded;
  // Loaded on demand, to keep the generator out of the startup time of other runs.
  const { runSeed } = await import('../../search/seeds/seed-run.js');
  const { scenario, crashTick } = await driveCommand(muted(runSeed(seeded, mode, { isHang })));
  const { generationLines } = await import('../../search/report/changes.js');
  if (!isQuiet) for (const line of generationLines(seeded.scenario, scenario)) warn(line);
  return { scenario, seed: seeded.seed, crashTick };
}
