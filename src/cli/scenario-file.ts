/** Loads the scenario files given on the command line, and formats commands that rerun them. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PROTOCOLS, type Protocols } from '../node/membership/protocols';
import { shellWord } from './shell';
import type { Part } from '../scenario/conf';
import { InputError, onOneLine } from '../scenario/input-error';
import type { CourseScenario, Scenario } from '../scenario/scenario';
import { requireMemory } from './enough-memory';
import { readCourseFile, type ReadFile, readScenarioFile } from './load-scenario';
import { whyNotShown } from './page-file';
import { PROGRAM } from './program-name';
import { RUN_FILE } from './run-file';
import { warn } from './terminal';
import { thisShell } from './this-shell';

/** A course scenario and the file it was read from. */
export interface NamedScenario {
  readonly file: string;
  readonly scenario: CourseScenario;
}

export interface ScenarioFile extends Omit<ReadFile, 'warnings'> {
  readonly file: string;
  /** The file name without its extension. */
  readonly name: string;
}

/** Reads all files before anything runs; warnings go to stderr. */
export function readScenarios(
  files: readonly string[],
  part: Part | undefined,
  protocols: Protocols = PROTOCOLS,
): ScenarioFile[] {
  return files.map((file) => {
    refuseKeptRun(file);
    const { scenarioFor, drawnFor, warnings } = readScenarioFile(file, part, protocols);
    warnOf(warnings);
    const name = onOneLine(file.replace(/^.*[\\/]/, '').replace(/\.(conf|ya?ml)$/i, ''));
    const checkedFor = (seed: string) => {
      const scenario = scenarioFor(seed);
      requireMemory(scenario);
      return scenario;
    };
    return { file, name, scenarioFor: checkedFor, drawnFor };
  });
}

/** Catches a directory written by `--save` being passed instead of a scenario. */
function refuseKeptRun(file: string): void {
  if (!existsSync(join(file, RUN_FILE))) return;
  throw new InputError(file, 'a saved run, not a scenario: use replay or explain');
}

/** Like `readScenarios`, for `.conf` files that will be graded. */
export function readCourseScenarios(
  files: readonly string[],
  part: Part | undefined,
): NamedScenario[] {
  return files.map((file) => {
    const { scenario, warnings } = readCourseFile(file, part);
    warnOf(warnings);
    return { file, scenario };
  });
}

function warnOf(warnings: readonly string[]): void {
  for (const line of warnings) warn(`warning: ${line}`);
}

export function replayCommand(file: string, seed: string, part: Part | undefined): string {
  return `${commandOn('run', file)} ${flagOf('seed', seed)}${partFlag(part)}`;
}

/** @param more extra flags, each preceded by a space */
export function explainCommand(file: string, seed: string, check: string, more: string): string {
  return `${commandOn('explain', file)} ${flagOf('seed', seed)}${more} ${flagOf('check', check)}`;
}

/**
 * Returns undefined if the viewer cannot show the run. It supports neither `--part` nor
 * `--protocol`.
 */
export function viewCommand(
  file: string,
  scenario: Scenario,
  seed: string,
  part: Part | undefined,
): string | undefined {
  if (part !== undefined || whyNotShown(scenario) !== undefined) return undefined;
  return `${commandOn('view', file)} ${flagOf('seed', seed)}`;
}

/** Formats a command that runs `files` with `seeds`, which must be consecutive. */
export function overSeeds(
  name: string,
  files: readonly string[],
  seeds: readonly string[],
  part: Part | undefined,
): string {
  const range = `${seeds[0]}..${seeds.at(-1)}`;
  return `${commandOn(name, ...files)} ${flagOf('seeds', range)}${partFlag(part)}`;
}

function partFlag(part: Part | undefined): string {
  return part === undefined ? '' : ` --part ${part}`;
}

/** Formats a ringsim command with file arguments, quoted for the user's shell. */
export function commandOn(name: string, ...files: readonly string[]): string {
  const shell = thisShell();
  // A path that starts with a dash would be parsed as a flag.
  const paths = files.map((file) => shellWord(file.startsWith('-') ? `./${file}` : file, shell));
  return [PROGRAM, name, ...paths].join(' ');
}

/** Formats a flag and its value, quoted for the user's shell. */
export function flagOf(name: string, value: string): string {
  const shell = thisShell();
  return value.startsWith('-')
    ? shellWord(`--${name}=${value}`, shell)
    : `--${name} ${shellWord(value, shell)}`;
}
