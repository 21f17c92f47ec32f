/** Reads YAML scenario files. */

import { InputErrors } from '../../../common/input-error';
import type { Scenario } from '../../model/scenario';
import { decodeText } from '../../../common/decode-text';
import { YamlDocument } from './document';
import { readTree, toInputErrors, type TreeSource } from './read-tree';
import { readPlugins, readSeed, withoutModules } from './run-keys';
import type { Problem } from '../../schema/core/tree';
import { formatKeyPath } from '../../schema/core/value-resolver';
import { type Override, overrideAt, withOverrides } from './overrides';
import { NO_PLUGINS, type Plugins } from '../../builder/plugins';

export const YAML_BYTES_MAX = 1_048_576;

export interface ParsedScenarioFile {
  /** The seed that the file names, if any. */
  readonly seed?: string | undefined;
  /**
   * Builds the scenario, using the seed to sample a value from each `low..high` range.
   * @throws InputErrors if the sampled values conflict
   */
  readonly scenarioFor: (seed: string) => Scenario;
  /**
   * Returns the values that a seed samples from the file's `low..high` ranges, such as `{
   * 'network.latency': '13 ms' }`. Ranges that are sampled again on each repetition of a fault are
   * omitted.
   */
  readonly drawnFor: (seed: string) => Readonly<Record<string, string>>;
  /** One warning for each setting that is valid but probably unintended. */
  readonly warnings: readonly string[];
  /** Those of the warnings that say that a key does not apply. */
  readonly ignored?: readonly string[];
}

/**
 * Parses and validates a scenario file.
 * @param file the path for error messages; its base name is the default scenario name
 * @param settings overrides of values in the file
 * @throws InputErrors with one `file:line:column: path: problem` line for each problem
 */
export function readYaml(
  file: string,
  bytes: Uint8Array,
  settings: readonly Override[] = [],
  plugins: Plugins = NO_PLUGINS,
): ParsedScenarioFile {
  if (bytes.length > YAML_BYTES_MAX) {
    throw new InputErrors([
      `${file}:1:1: too large: a scenario file is limited to ${YAML_BYTES_MAX} bytes`,
    ]);
  }
  const yaml = new YamlDocument(decodeText(file, bytes));
  const { problems } = yaml;
  const tree = yaml.tree === undefined ? undefined : withOverrides(yaml.tree, settings);
  const source: TreeSource = {
    tree,
    problems,
    place: file,
    plugins,
    name: file.replace(/^.*[\\/]/, '').replace(/\.ya?ml$/i, ''),
    linesOf: (found) => linesOf(file, yaml, found, settings),
  };
  if (tree === undefined) {
    const empty = {
      path: [],
      offset: 0,
      text: 'empty file: a scenario needs `duration` and `cluster`',
    };
    throw toInputErrors(source, problems.length > 0 ? problems : [empty]);
  }
  const { scenarioFor, drawnFor, warnings } = readTree(
    plugins.isRingOnly ? withoutModules(source) : { ...source, plugins: readPlugins(source) },
  );
  return {
    seed: readSeed(source),
    scenarioFor,
    drawnFor: (seed) =>
      Object.fromEntries(drawnFor(seed).map(({ path, value }) => [formatKeyPath(path), value])),
    warnings: linesOf(file, yaml, warnings, settings),
    ignored: linesOf(
      file,
      yaml,
      warnings.filter(({ isIgnored }) => isIgnored),
      settings,
    ),
  };
}

/** Formats problems as lines, sorted by their position in the file. */
function linesOf(
  file: string,
  yaml: YamlDocument,
  problems: readonly Problem[],
  settings: readonly Override[],
): string[] {
  const placed = problems.map((problem) => ({ problem, offset: yaml.offsetOfProblem(problem) }));
  placed.sort((a, b) => a.offset - b.offset);
  return placed.map(({ problem, offset }) => {
    const path = formatKeyPath(problem.path);
    const setting = overrideAt(problem.path, settings);
    const place =
      setting === undefined
        ? `${file}:${yaml.lineAndColumn(offset)}`
        : `--vary ${formatKeyPath(setting.path)}=${setting.text}`;
    return `${place}: ${path === '' ? '' : `${path}: `}${problem.text}`;
  });
}
