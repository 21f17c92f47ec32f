/**
 * Runs several searches from different starting seeds and prints their median cost. It is bundled as a
 * separate program, so that a bug can be planted in its copy of the node code.
 */

import { readFileSync } from 'node:fs';
import { crashOf, type Failure } from '../../../src/run/failure-identity';
import { turnOf } from '../../../src/search/generate/cluster/rounds';
import { RandomRoot } from '../../../src/simulation/random';
import { seedResultOf } from '../../../src/search/results/results';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { auditCheck } from '../../../tests/support/audit-explanation';
import { runGenerated } from '../../../tests/search/run-generated';
import { loadModule } from '../../../src/plugins/loading/load-plugin';
import { createPlugins } from '../../../src/scenario/builder/plugins';

const SEARCHES = Number(process.env['SEARCHES'] ?? 1);
const FIRST_SEED = Number(process.env['FIRST_SEED'] ?? 1);
const SEEDS_MAX = Number(process.env['SEEDS'] ?? 1_000);

/** The median cost of the searches. A lower bound if `isFound` is false. */
export interface SearchResult {
  readonly isFound: boolean;
  readonly seeds: number;
  readonly cpuSeconds: number;
  /** The checks that failed. */
  readonly checks: readonly string[];
  readonly runs: readonly SeedRun[];
  /** What is wrong with the explanation of the first failure. */
  readonly explanationFaults: readonly string[];
}

export interface SeedRun {
  /** The subject of the seed's turn; undefined if the seeds of the scenario take no turns. */
  readonly subject: string | undefined;
  /** The number of seeds that its search had tried, including this one. */
  readonly seeds: number;
  readonly cpuSeconds: number;
  readonly isFailed: boolean;
}

interface Search {
  readonly firstSeed: number;
  seeds: number;
  cpuSeconds: number;
  failure?: Failure | undefined;
}

const [file = '', onlyCheck = '', storeFile] = process.argv.slice(2);
const store = storeFile && loadModule(storeFile).definition;
const { scenarioFor } = readYaml(file, readFileSync(file), [], createPlugins({ store }));

function failureWith(seed: string): Failure | undefined {
  try {
    const run = runGenerated(scenarioFor(seed), seed);
    return seedResultOf(run, ({ name }) =>
      onlyCheck === '' || name === onlyCheck ? 'pass' : 'nothing',
    ).failure;
  } catch (error) {
    // Patches are not type-checked. One that uses a name that has gone must not count as found.
    if (/is not (defined|a function)/.test(String(error))) throw error;
    return crashOf(error);
  }
}

const runs: SeedRun[] = [];

function tryNextSeed(search: Search): void {
  const seed = String(search.firstSeed + search.seeds++);
  const before = process.cpuUsage();
  search.failure = failureWith(seed);
  const { user, system } = process.cpuUsage(before);
  const cpuSeconds = (user + system) / 1e6;
  search.cpuSeconds += cpuSeconds;
  const subject = turnOf(scenarioFor(seed), seed, new RandomRoot(seed))?.subject;
  runs.push({ subject, seeds: search.seeds, cpuSeconds, isFailed: search.failure !== undefined });
}

const searches = Array.from({ length: SEARCHES }, (_, i): Search => {
  return { firstSeed: FIRST_SEED + i * SEEDS_MAX, seeds: 0, cpuSeconds: 0 };
});

/** The upper median. */
function median(of: 'seeds' | 'cpuSeconds'): number {
  return searches.map((search) => search[of]).sort((a, b) => a - b)[SEARCHES >> 1]!;
}

/** A search that has passed both medians cannot change them, so it can stop. */
function matters({ failure, seeds, cpuSeconds }: Search): boolean {
  if (failure !== undefined || seeds === SEEDS_MAX) return false;
  return seeds <= median('seeds') || cpuSeconds <= median('cpuSeconds');
}

// Interleave the searches, so that they share the JIT warm-up cost.
while (searches.some(matters)) searches.filter(matters).forEach(tryNextSeed);

const failed = searches.filter(({ failure }) => failure !== undefined);
const lastSeedOf = ({ firstSeed, seeds }: Search) => String(firstSeed + seeds - 1);

/** Explains the first failure, as `explain --faults` does. A crash has no check to explain. */
function auditFirstFailure(): string[] {
  const found = failed.find(({ failure }) => failure!.check !== 'crash');
  if (found === undefined) return [];
  const seed = lastSeedOf(found);
  return auditCheck(runGenerated(scenarioFor(seed), seed).scenario, seed, found.failure!.check);
}

const checks = searches.flatMap(({ failure }) => failure?.check ?? []);
const searched: SearchResult = {
  isFound: checks.length > SEARCHES / 2,
  seeds: median('seeds'),
  cpuSeconds: median('cpuSeconds'),
  checks: [...new Set(checks)],
  runs,
  explanationFaults: auditFirstFailure(),
};
console.log(JSON.stringify(searched));
