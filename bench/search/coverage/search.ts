/** The program whose coverage is measured. */

import { readFileSync } from 'node:fs';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { crashOf } from '../../../src/run/failure-identity';
import { drive } from '../../../src/run/drive';
import { runSeed } from '../../../src/search/seeds/seed-run';

/** Runs one seed of `search FILE --faults`, and returns the check that failed, if any. */
export function searchSeed(file: string, seed: string): string | undefined {
  const scenario = readYaml(file, readFileSync(file), []).scenarioFor(seed);
  try {
    return drive(runSeed({ scenario, seed }, 'survivable')).result.failure?.check;
  } catch (error) {
    return crashOf(error).check;
  }
}
