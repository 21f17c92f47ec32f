/** The program whose coverage is measured. */

import { readFileSync } from 'node:fs';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { crashOf } from '../../../src/run/failure-identity';
import { seedResultOf } from '../../../src/search/results';
import { runGenerated } from '../../../tests/search/run-generated';

/** Runs one seed of `search FILE --faults`, and returns the check that failed, if any. */
export function searchSeed(file: string, seed: string): string | undefined {
  const scenario = readYaml(file, readFileSync(file), []).scenarioFor(seed);
  try {
    return seedResultOf(runGenerated(scenario, seed)).failure?.check;
  } catch (error) {
    return crashOf(error).check;
  }
}
