/**
 * Searches for a failure ten times, each time from another seed on, and says how long that took. It is a program of its
 * own, whose node code may have a bug planted.
 */

import { readFileSync } from 'node:fs';
import {
  crashSignature,
  type FailureSignature,
  failureSignature,
} from '../../../src/search/failure-signature';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { runUntilQuiescent } from '../../../src/search/quiescence';
import { readYaml } from '../../../src/scenario/formats/yaml/read';

const SEARCHES = 10;
const SEEDS_MAX = 1_000;

/** What the searches came to: medians, or what they are at least where too few found anything. */
export interface Searched {
  readonly isFound: boolean;
  readonly seeds: number;
  readonly cpuSeconds: number;
  /** Those that failed. */
  readonly checks: readonly string[];
}

interface Search {
  readonly firstSeed: number;
  seeds: number;
  cpuSeconds: number;
  failure?: FailureSignature | undefined;
}

const [file = ''] = process.argv.slice(2);
const { scenarioFor } = readYaml(file, readFileSync(file));

function failureWith(seed: string): FailureSignature | undefined {
  try {
    const scenario = scenarioFor(seed);
    return failureSignature(
      runUntilQuiescent(generateScenario(scenario, seed), seed, scenario.durationTicks),
    );
  } catch (error) {
    return crashSignature(error);
  }
}

function tryNextSeed(search: Search): void {
  const before = process.cpuUsage();
  search.failure = failureWith(String(search.firstSeed + search.seeds++));
  const { user, system } = process.cpuUsage(before);
  search.cpuSeconds += (user + system) / 1e6;
}

const searches = Array.from({ length: SEARCHES }, (_, i): Search => {
  return { firstSeed: 1 + i * SEEDS_MAX, seeds: 0, cpuSeconds: 0 };
});

/** The higher of the two in the middle. */
function median(of: 'seeds' | 'cpuSeconds'): number {
  return searches.map((search) => search[of]).sort((a, b) => a - b)[SEARCHES / 2]!;
}

/** One that is past both medians changes neither, however long it would go on. */
function matters({ failure, seeds, cpuSeconds }: Search): boolean {
  if (failure !== undefined || seeds === SEEDS_MAX) return false;
  return seeds <= median('seeds') || cpuSeconds <= median('cpuSeconds');
}

// They take turns, so that they share the time in which the engine compiles.
while (searches.some(matters)) searches.filter(matters).forEach(tryNextSeed);

const checks = searches.flatMap(({ failure }) => failure?.check ?? []);
const searched: Searched = {
  isFound: checks.length > SEARCHES / 2,
  seeds: median('seeds'),
  cpuSeconds: median('cpuSeconds'),
  checks: [...new Set(checks)],
};
console.log(JSON.stringify(searched));
