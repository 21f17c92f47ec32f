import { drive } from '../../src/run/drive';
import { runSeed } from '../../src/search/seeds/seed-run';
import type { SeedRun } from '../../src/search/runs/single-run';

export function runSeedSync(...args: Parameters<typeof runSeed>): SeedRun {
  return drive(runSeed(...args));
}
