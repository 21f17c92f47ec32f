/** The output directory of a run. It never mixes files from different runs. */

import { existsSync, lstatSync } from 'node:fs';
import { join, relative } from 'node:path';
import { estimatedLogBytes } from '../../course/log-size';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { formatGigabytes } from '../process/memory-check';
import { OutputFiles, type Outputs, requireWritable } from './output-files';
import { EVENTS_FILE, RUN_FILE } from '../../history/saved-run';
import { warn } from '../terminal/terminal';
import {
  COUNTS_LOG_FORMAT,
  DBG_LOG_FORMAT,
  EVENTS_FORMAT,
  SAVED_RUN_FORMAT,
  STATS_LOG_FORMAT,
} from '../../outputs/output-formats';

export interface RunDirectory {
  readonly path: string;
  /** True if the whole run is saved (`--save`), not just its logs. */
  readonly isSaved: boolean;
}

const LOGS = { 'dbg.log': DBG_LOG_FORMAT, 'stats.log': STATS_LOG_FORMAT };
/** It has an entry per node and tick, so only the course's scenarios, which are short, write it. */
const COURSE_LOG = { 'msgcount.log': COUNTS_LOG_FORMAT };
const SAVED_RUN = { [RUN_FILE]: SAVED_RUN_FORMAT, [EVENTS_FILE]: EVENTS_FORMAT };

/**
 * The course's graders read these paths whatever the exit code, so they must never be stale. A link
 * leads to another path, for which the usual rule holds.
 */
const GRADED_LOGS: Outputs = Object.fromEntries(
  Object.entries({ ...LOGS, ...COURSE_LOG }).map(([name, format]) => [
    name,
    { ...format, isOwn: () => !lstatSync(name).isSymbolicLink() || format.isOwn(name) },
  ]),
);

/**
 * Checks that a run may write its files, without creating anything.
 * @throws InputError if they cannot be written, or if logs would overwrite part of a saved run
 */
export function requireRunDirectory(
  directory: RunDirectory,
  scenario: Scenario,
  inputs: readonly string[],
): void {
  const { path, isSaved } = directory;
  const outputs = outputsOf(directory, scenario);
  const hasSavedRun = Object.keys(SAVED_RUN).every((name) => existsSync(join(path, name)));
  if (!isSaved && hasSavedRun && Object.keys(outputs).length > 0) {
    throw new InputError(
      flagOf(directory),
      'the directory already contains a saved run: choose a different directory',
    );
  }
  requireWritable(path, outputs, flagOf(directory), inputs);
}

/**
 * Opens the output files of a run.
 * @param directory undefined to write no files
 * @param inputs input files, which must not be overwritten
 * @throws InputError if the files cannot be written
 */
export function openRunDirectory(
  directory: RunDirectory | undefined,
  scenario: Scenario,
  inputs: readonly string[],
): OutputFiles {
  const outputs = directory === undefined ? {} : outputsOf(directory, scenario);
  if (directory === undefined || Object.keys(outputs).length === 0) return new OutputFiles('.', {});
  warnIfLogIsLarge(scenario);
  const stale = scenario.rubric === undefined ? COURSE_LOG : {};
  return new OutputFiles(directory.path, outputs, flagOf(directory), inputs, stale);
}

function outputsOf({ path, isSaved }: RunDirectory, { rubric, cluster }: Scenario): Outputs {
  const courseLogs = relative('.', path) === '' ? GRADED_LOGS : { ...LOGS, ...COURSE_LOG };
  // The course's logs describe only the nodes of a cluster.
  const logs = rubric !== undefined ? courseLogs : cluster.nodes === 0 ? {} : LOGS;
  return isSaved ? { ...SAVED_RUN, ...logs } : logs;
}

function flagOf({ path, isSaved }: RunDirectory): string {
  return `${isSaved ? '--save' : '--out'} ${path}`;
}

/** Estimated log size above which a warning is printed. */
const LARGE_BYTES = 1e9;

function warnIfLogIsLarge(scenario: Scenario): void {
  const bytes = estimatedLogBytes(scenario);
  if (bytes < LARGE_BYTES) return;
  warn(`warning: dbg.log may grow to about ${formatGigabytes(bytes)}`);
}

/**
 * Formats the flag that keeps a replay from writing logs where its run has written none. A replay
 * has no `--save` or `--out`, which would overwrite the run's files and which `view` cannot take.
 */
export function formatOutputFlag(directory: RunDirectory | undefined, scenario: Scenario): string {
  const isDefault = directory?.path === '.' && !directory.isSaved;
  return scenario.rubric === undefined || isDefault ? '' : ' --no-logs';
}
