/** Runs the seed that `RINGSIM_SEED` names, and prints the console output of its programs. */

import { consoleSink } from '../../analysis/summary/console-output';
import type { Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { FaultMode } from '../../search/plan/options';
import { runSeed, type SeedOptions } from '../../search/seeds/seed-run';
import type { SeedRun } from '../../search/runs/single-run';

/** A seed can have several runs. The first has its faults, and a failure or an error ends the last. */
export function* replaySeed(
  seeded: SeededScenario,
  mode: FaultMode,
  options: SeedOptions,
): Task<SeedRun> {
  const outputs: string[][] = [];
  let hasPassed = false;
  try {
    const observe = (scenario: Scenario) => {
      const lines: string[] = [];
      outputs.push(lines);
      return consoleSink(scenario, (line) => lines.push(line));
    };
    const run = yield* runSeed(seeded, mode, { ...options, observe });
    hasPassed = run.result.failure === undefined;
    return run;
  } finally {
    const lines = outputs.at(hasPassed ? 0 : -1) ?? [];
    if (lines.length > 0) console.log(lines.join('\n'));
  }
}
