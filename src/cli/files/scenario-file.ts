/** Loads the scenario files given on the command line, and formats commands that rerun them. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { quoteShellArg } from '../../shell/shell-quote';
import type { NamedScenario, Part } from '../../scenario/formats/conf/read';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { requireMemory } from '../process/memory-check';
import { readCourseFile, readScenarioFile } from '../../inputs/load-scenario';
import { findViewerLimit } from '../../viewer/viewer-limits';
import { CLI_NAME } from '../terminal/cli-name';
import { RUN_FILE } from '../../history/saved-run';
import { warn } from '../terminal/terminal';
import { DEFAULT_SEED } from '../../inputs/default-seed';
import { detectShell } from '../../shell/detect-shell';
import {
  NO_PLUGINS,
  PLUGIN_KINDS,
  type PluginPaths,
  pluginPathsOf,
  type Plugins,
} from '../../scenario/builder/plugins';
import type { ParsedScenarioFile } from '../../scenario/formats/yaml/read';

export interface ScenarioFile extends Omit<ParsedScenarioFile, 'warnings'> {
  readonly file: string;
  /** The file name without its extension. */
  readonly name: string;
  /** The seed to use without `--seed`. */
  readonly seed: string;
}

/** Reads all scenario files before anything runs. Warnings go to stderr. */
export function readScenarios(
  files: readonly string[],
  part: Part | undefined,
  plugins: Plugins = NO_PLUGINS,
): ScenarioFile[] {
  return files.map((file) => {
    rejectSavedRun(file);
    const {
      scenarioFor,
      drawnFor,
      warnings,
      seed = DEFAULT_SEED,
    } = readScenarioFile(file, part, plugins);
    printWarnings(warnings);
    const name = escapeControlCharacters(
      file.replace(/^.*[\\/]/, '').replace(/\.(conf|ya?ml|[cm]?[jt]s)$/i, ''),
    );
    const checkedFor = (seed: string) => {
      const scenario = scenarioFor(seed);
      if (!plugins.isRingOnly) requireMemory(scenario);
      return scenario;
    };
    return { file, name, seed, scenarioFor: checkedFor, drawnFor };
  });
}

/** Reads a file without executing its modules. Only the name and the ring of the result are valid. */
export function readRingScenario(file: string): Scenario {
  const [named] = readScenarios([file], undefined, { ...NO_PLUGINS, isRingOnly: true });
  return named!.scenarioFor(named!.seed);
}

/** Throws if the user passed a directory written by `--save` instead of a scenario file. */
function rejectSavedRun(file: string): void {
  if (!existsSync(join(file, RUN_FILE))) return;
  throw new InputError(
    file,
    'this path is a saved run, not a scenario; pass it to the replay or explain command',
  );
}

/** Reads the course's `.conf` scenario files for grading. */
export function readCourseScenarios(
  files: readonly string[],
  part: Part | undefined,
  plugins: Plugins = NO_PLUGINS,
): NamedScenario[] {
  return files.map((file) => {
    const { scenario, warnings } = readCourseFile(file, part, plugins);
    printWarnings(warnings);
    return { file, scenario };
  });
}

export function printWarnings(warnings: readonly string[]): void {
  for (const line of warnings) warn(`warning: ${line}`);
}

export function replayCommand(file: string, seed: string, part: Part | undefined): string {
  return `${formatCommand('run', file)} ${formatFlag('seed', seed)}${formatPartFlag(part)}`;
}

/**
 * Formats the `explain` command for one check of a run.
 * @param more extra flags, each preceded by a space
 */
export function explainCommand(file: string, seed: string, check: string, more: string): string {
  return `${formatCommand('explain', file)} ${formatFlag('seed', seed)}${more} ${formatFlag('check', check)}`;
}

/** Formats the `view` command for a run. Returns undefined if the viewer cannot show the run. */
export function viewCommand(
  file: string,
  scenario: Scenario,
  seed: string,
  part: Part | undefined,
): string | undefined {
  if (findViewerLimit(scenario) !== undefined) return undefined;
  return `${formatCommand('view', file)} ${formatFlag('seed', seed)}${formatPartFlag(part)}${formatPluginFlags(pluginPathsOf(scenario))}`;
}

/**
 * Formats a command line that runs the scenario files with a range of seeds. The seeds must be
 * consecutive.
 */
export function formatSeedRangeCommand(
  name: string,
  files: readonly string[],
  seeds: readonly string[],
  part: Part | undefined,
): string {
  const range = `${seeds[0]}..${seeds.at(-1)}`;
  return `${formatCommand(name, ...files)} ${formatFlag('seeds', range)}${formatPartFlag(part)}`;
}

/** Formats the flags that load the given plug-ins, each with a leading space. */
export function formatPluginFlags(paths: PluginPaths): string {
  return PLUGIN_KINDS.map((kind) => {
    const path = paths[kind];
    return path === undefined ? '' : ` ${formatFlag(kind, path)}`;
  }).join('');
}

export function formatPartFlag(part: Part | undefined): string {
  return part === undefined ? '' : ` --part ${part}`;
}

/** Formats a ringsim command with file arguments, quoted for the user's shell. */
export function formatCommand(name: string, ...files: readonly string[]): string {
  const shell = detectShell();
  // Prefix a path that starts with a dash, so that it is not parsed as a flag.
  const paths = files.map((file) =>
    quoteShellArg(file.startsWith('-') ? `./${file}` : file, shell),
  );
  return [CLI_NAME, name, ...paths].join(' ');
}

/** Formats a flag and its value, quoted for the user's shell. */
export function formatFlag(name: string, value: string): string {
  const shell = detectShell();
  return value.startsWith('-')
    ? quoteShellArg(`--${name}=${value}`, shell)
    : `--${name} ${quoteShellArg(value, shell)}`;
}
