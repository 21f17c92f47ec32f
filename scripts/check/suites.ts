/** Lists the integration suites, and estimates how long they take. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Suite {
  /** Relative to the repository's root. */
  readonly path: string;
  readonly source: string;
  readonly seconds: number;
}

/** Assumed for a suite that `tests/suite-times.txt` does not list. */
const TYPICAL_SECONDS = 10;

/** The times were measured on two cores, where three suites run at once. */
const WORKERS = 3;

export function integrationSuites(root: string): Suite[] {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const lines = read('tests/suite-times.txt').matchAll(/^(\S+) (.+)$/gm);
  const times = new Map([...lines].map(([, seconds, path]) => [path, Number(seconds)]));
  const suitesIn = (folder: string): Suite[] =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : suitesIn(path);
      if (!path.endsWith('.integration.ts')) return [];
      return { path, source: read(path), seconds: times.get(path) ?? TYPICAL_SECONDS };
    });
  return suitesIn('tests');
}

/** Estimates the elapsed time of the suites on two cores. */
export function elapsedSeconds(suites: readonly Suite[]): number {
  const times = suites.map(({ seconds }) => seconds);
  return Math.max(times.reduce((sum, time) => sum + time, 0) / WORKERS, ...times);
}
