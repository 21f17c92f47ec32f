/** `--jobs` sets the number of threads of `search`, `shrink` and `compare`. */

import { availableParallelism } from 'node:os';
import { textFlag } from './flag-types';
import { parseIntegerFlag } from './integer-flag';

const JOBS_MAX = 256;

export const JOBS_FLAG = textFlag('Number of runs to execute in parallel (default: one per CPU)');

export function parseJobs(text: string | undefined): number {
  return text === undefined
    ? availableParallelism()
    : parseIntegerFlag('--jobs', text, 1, JOBS_MAX);
}
