/** The output directory of a run. It never mixes files from different runs. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { estimatedLogBytes } from '../../course/log-size';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { formatGigabytes } from '../process/memory-check';
import { OutputFiles } from './output-files';
import { EVENTS_FILE, RUN_FILE } from '../../history/saved-run';
import { formatFlag } from './scenario-file';
import { warn } from '../terminal/terminal';

export interface RunDirectory {
  readonly path: string;
  /** True if the whole run is saved (`--save`), not just its logs. */
  readonly isSaved: boolean;
}

const LOGS = ['dbg.log', 'stats.log'];
/**
 * Name of the log of message counts. It has an entry per node and tick, so it is written only for
 * the course's scenarios, which are short.
 */
const COURSE_LOG = 'msgcount.log';

/**
 * Opens the output files of a run.
 * @param directory undefined to write no files
 * @param inputs input files, which must not be overwritten
 * @throws InputError if the files cannot be written, or if logs would overwrite part of a saved run
 */
export function openRunDirectory(
  directory: RunDirectory | undefined,
  scenario: Scenario,
  inputs: readonly string[],
): OutputFiles {
  // The course's logs describe only the nodes of a cluster.
  const logs = scenario.cluster.nodes === 0 ? [] : LOGS;
  if (directory === undefined || (logs.length === 0 && !directory.isSaved))
    return new OutputFiles('.', []);
  const { path, isSaved } = directory;
  const { rubric } = scenario;
  const flag = `${isSaved ? '--save' : '--out'} ${path}`;
  const kept = [EVENTS_FILE, RUN_FILE];
  if (!isSaved && kept.every((name) => existsSync(join(path, name)))) {
    throw new InputError(
      flag,
      'the directory already contains a saved run: choose a different directory',
    );
  }
  warnIfLogIsLarge(scenario);
  const names = [...logs, ...(rubric === undefined ? [] : [COURSE_LOG]), ...(isSaved ? kept : [])];
  const outdated = rubric === undefined ? [COURSE_LOG] : [];
  return new OutputFiles(path, names, flag, inputs, outdated);
}

/** Estimated log size above which a warning is printed. */
const LARGE_BYTES = 1e9;

function warnIfLogIsLarge(scenario: Scenario): void {
  const bytes = estimatedLogBytes(scenario);
  if (bytes < LARGE_BYTES) return;
  warn(
    `warning: dbg.log may grow to about ${formatGigabytes(bytes)}; use${NO_LOGS} to skip writing it`,
  );
}

/**
 * Formats the `--save`, `--out` or `--no-logs` flag that makes a replay use the same output
 * directory. The flag is preceded by a space.
 */
export function formatOutputFlag(directory: RunDirectory | undefined): string {
  if (directory === undefined) return NO_LOGS;
  const { path, isSaved } = directory;
  if (isSaved) return ` ${formatFlag('save', path)}`;
  return path === '.' ? '' : ` ${formatFlag('out', path)}`;
}

export const NO_LOGS = ' --no-logs';
