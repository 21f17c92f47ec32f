import './keep-engine-gaps';
import { drive } from '../../src/run/drive';
import { runSeed } from '../../src/search/seed-run';
import type { SeedRun } from '../../src/search/single-run';

export function runSeedSync(...args: Parameters<typeof runSeed>): SeedRun {
  return drive(runSeed(...args));
}
