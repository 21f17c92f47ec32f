/** Lists the test suites, and reads and writes their recorded times. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Seconds, by the suite's path from the repository's root. */
export type Times = ReadonlyMap<string, number>;

/** The suites that CI runs. */
export const GATE_TIMES = 'tests/suite-times.txt';
/** The suites that `make test-slow` runs, with all their cases. */
export const SLOW_TIMES = 'tests/slow-times.txt';

/** The times are measured on two cores, where three suites run at once. */
export const WORKERS = 3;

/** A host's speed is judged by suites that take this long, because shorter ones vary too much. */
const STEADY_SECONDS = 5;
const STEADY_SUITES_MIN = 20;

export function suitesIn(root: string, folder = 'tests'): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : suitesIn(root, path);
    return /\.(test|integration|lsm|slow)\.ts$/.test(path) ? path : [];
  });
}

export function readTimes(file: string): Times {
  const lines = readFileSync(file, 'utf8').matchAll(/^(\S+) (.+)$/gm);
  return new Map([...lines].map(([, seconds, path]) => [path!, Number(seconds)]));
}

export function formatTimes(times: Times): string {
  return [...times]
    .map(([path, seconds]) => ({ path, text: seconds.toFixed(1) }))
    .sort((a, b) => Number(b.text) - Number(a.text) || (a.path < b.path ? -1 : 1))
    .map(({ path, text }) => `${text} ${path}\n`)
    .join('');
}

/**
 * Replaces recorded times with measured ones, scaled to the speed of the host that recorded them.
 * Most suites have not changed, so the median of their ratios is the ratio of the hosts.
 */
export function withMeasured(recorded: Times, measured: Times): Times {
  const ratios = [...measured]
    .filter(([path]) => (recorded.get(path) ?? 0) >= STEADY_SECONDS)
    .map(([path, seconds]) => recorded.get(path)! / seconds)
    .sort((a, b) => a - b);
  const scale = ratios.length < STEADY_SUITES_MIN ? 1 : ratios[ratios.length >> 1]!;
  const scaled = [...measured].map(([path, seconds]) => [path, seconds * scale] as const);
  return new Map([...recorded, ...scaled]);
}
