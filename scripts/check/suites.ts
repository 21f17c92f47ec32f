/** Lists the integration suites, and estimates how long they take. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GATE_TIMES, readTimes, suitesIn, WORKERS } from '../suites/times';

export interface Suite {
  /** Relative to the repository's root. */
  readonly path: string;
  readonly source: string;
  readonly seconds: number;
}

/** Assumed for a new suite, until `tests/suite-times.txt` lists it. */
const TYPICAL_SECONDS = 10;

export function integrationSuites(root: string): Suite[] {
  const times = readTimes(join(root, GATE_TIMES));
  return suitesIn(root)
    .filter((path) => path.endsWith('.integration.ts'))
    .map((path) => ({
      path,
      source: readFileSync(join(root, path), 'utf8'),
      seconds: times.get(path) ?? TYPICAL_SECONDS,
    }));
}

/** Estimates the elapsed time of the suites on two cores. */
export function elapsedSeconds(suites: readonly Suite[]): number {
  const times = suites.map(({ seconds }) => seconds);
  return Math.max(times.reduce((sum, time) => sum + time, 0) / WORKERS, ...times);
}
