/** The library's form of `compare`. */

import { InputError, InputErrors } from '../common/input-error';
import { requireKnownOptions } from '../common/options';
import { requireInteger } from '../common/validators';
import type { ComparisonRow } from '../comparison/json-rows';
import { importedPlugins } from '../inputs/imported-plugins';
import { namingWorkingDirectory } from '../inputs/working-directory';
import { PLUGIN_OPTIONS, type PluginOptions } from '../scenario/builder/plugins';

/** Options for {@link compareScenario}. Each has the meaning of the flag of the same name. */
export interface CompareOptions extends PluginOptions {
  /** The values to try for each path, such as `{ 'network.loss': ['1%', '5%'] }`. */
  readonly vary: Readonly<Record<string, readonly (string | number | boolean)[]>>;
  /** The number of seeds, counted from 1, for each combination of settings. Default: 20. */
  readonly seeds?: number;
  /** The measures to report, in order. Default: all. */
  readonly measures?: readonly string[];
  /** The measure to put on the x axis of the figure, which then shows trade-offs. */
  readonly against?: string;
}

/** The results of {@link compareScenario}. */
export interface Comparison {
  /** One row for each measure and combination of settings. */
  readonly rows: readonly ComparisonRow[];
  /** The settings that distort the figures, and how to correct them. */
  readonly notes: readonly string[];
  /** Draws the figure of `compare --svg`. */
  toSvg(): string;
}

const SEEDS = 20;
const SEEDS_MAX = 1_000_000;

/**
 * Runs a YAML scenario with every combination of the varied settings, on this thread. A failed
 * check does not throw, but lowers the measure `as expected`.
 * @throws InputError if an option, the file or a combination of settings is invalid
 */
export function compareScenario(file: string, options: CompareOptions): Comparison {
  const known = ['vary', 'seeds', 'measures', 'against', ...PLUGIN_OPTIONS];
  requireKnownOptions('compareScenario', options, known);
  const { vary, seeds = SEEDS, measures = [], against } = options as Partial<CompareOptions>;
  const lists = Object.entries(vary ?? {});
  if (lists.length === 0 || !lists.every(([, values]) => Array.isArray(values)))
    throw new InputError('vary', "needs lists of values, as in { 'network.loss': ['1%', '5%'] }");
  if (!isListOfNames(measures)) throw new InputError('measures', 'must be a list of names');
  if (against !== undefined && typeof against !== 'string')
    throw new InputError('against', 'must be the name of one measure');
  requireInteger('seeds', seeds, 1, SEEDS_MAX);
  // The YAML reader and the charts would slow the start of programs that never compare.
  const { compareInThread } =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
    require('../comparison/compare-in-thread') as typeof import('../comparison/compare-in-thread');
  const varied = lists.map(([name, values]) => ({ name, texts: values.map(String) }));
  const request = {
    seeds: Array.from({ length: seeds }, (_, i) => String(i + 1)),
    measures,
    against,
  };
  try {
    return namingWorkingDirectory([file], () =>
      compareInThread(file, varied, request, importedPlugins(options), warn),
    );
  } catch (error) {
    throw error instanceof InputError ? namingOptions(error) : error;
  }
}

function isListOfNames(value: unknown): boolean {
  return Array.isArray(value) && value.every((name) => typeof name === 'string');
}

/** The code that is shared with the CLI names its flags. */
function namingOptions(error: InputError): InputError {
  if (withoutDashes(error.message) === error.message) return error;
  return error instanceof InputErrors
    ? new InputErrors(withoutDashes(error.message).split('\n'))
    : new InputError(withoutDashes(error.place), withoutDashes(error.problem));
}

function withoutDashes(text: string): string {
  return text.replace(/(?<!\S)--(?=(vary|seeds|measures|against)\b)/g, '');
}

function warn(warning: string): void {
  process.emitWarning(withoutDashes(warning), 'RingsimWarning');
}
