/** Reads scenario files from disk. */

import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  CONF_BYTES_MAX,
  type Part,
  readConfWith,
  type ReadScenario,
} from '../scenario/formats/conf/read';
import { InputError } from '../common/input-error';
import { requireKnownOptions } from '../common/options';
import { nearestWord } from '../common/nearest-word';
import type { CourseScenario, Scenario } from '../scenario/model/scenario';
import { seedOf, withSeeding } from '../scenario/model/seeding';
import { describeSystemError } from '../common/system-error';
import { namingWorkingDirectory } from './working-directory';
import { programLoader } from './app-programs';
import { importedPlugins } from './imported-plugins';
import type { Override } from '../scenario/formats/yaml/overrides';
import { DEFAULT_SEED } from './default-seed';
import { resolveScenarioPath } from './bundled-scenarios';
import {
  NO_PLUGINS,
  PLUGIN_OPTIONS,
  type PluginOptions,
  type Plugins,
} from '../scenario/builder/plugins';
import type { ParsedScenarioFile } from '../scenario/formats/yaml/read';

/** Prevents `open` from blocking on a FIFO. Windows has neither the flag nor FIFOs. */
const NONBLOCKING = (constants as Partial<typeof constants>).O_NONBLOCK ?? 0;

/** Options for {@link loadScenario}. */
export interface LoadOptions extends PluginOptions {
  /**
   * Which of the course's assignments a `.conf` file tests. By default it is inferred from the
   * file's keys.
   */
  readonly part?: Part;
  /**
   * The seed that samples the ranges of a YAML file, and the default seed of its runs. Without it,
   * the seed of each run samples the ranges, and the file's `seed` is the default.
   */
  readonly seed?: string | number;
}

/**
 * Loads a scenario from a `.conf` or YAML file. Non-fatal problems are reported with
 * `process.emitWarning`.
 * @throws InputError if the file cannot be read or is not a valid scenario
 */
export function loadScenario(file: `${string}.conf`, options?: LoadOptions): CourseScenario;
export function loadScenario(file: string, options?: LoadOptions): Scenario;
export function loadScenario(file: string, options: LoadOptions = {}): Scenario {
  requireKnownOptions('loadScenario', options, ['seed', 'part', ...PLUGIN_OPTIONS]);
  const { part, protocols = [] } = options;
  const given = seedOf(options.seed);
  const plugins = importedPlugins(options);
  const parsed = namingWorkingDirectory([file], () => readScenarioFile(file, part, plugins));
  const { scenarioFor, drawnFor, warnings } = parsed;
  if (protocols.length > 0 && isCourseFile(file)) {
    const problem = 'a .conf file cannot select from `protocols`; pass `protocol` instead';
    process.emitWarning(`${file}: ${problem}`, 'RingsimWarning');
  }
  for (const line of warnings) process.emitWarning(line, 'RingsimWarning');
  const seed = given ?? parsed.seed;
  const isSampled = given === undefined && Object.keys(drawnFor(seed ?? DEFAULT_SEED)).length > 0;
  return withSeeding(scenarioFor(seed ?? DEFAULT_SEED), {
    seed,
    ...(isSampled && { sample: scenarioFor }),
  });
}

/**
 * Reads and parses a `.conf` or YAML scenario file, or derives a scenario from a plug-in's module.
 * @throws InputError if the file cannot be read or is not a valid scenario
 */
export function readScenarioFile(
  file: string,
  part: Part | undefined,
  plugins: Plugins = NO_PLUGINS,
): ParsedScenarioFile {
  if (!isCourseFile(file)) {
    if (part !== undefined)
      throw new InputError('--part', `this flag applies only to .conf files, not to ${file}`);
    return parseScenarioFile(file, readScenarioBytes(file), plugins);
  }
  const { scenario, warnings } = readCourseFile(file, part, plugins);
  return { scenarioFor: () => scenario, drawnFor: () => ({}), warnings };
}

/** Reads a YAML scenario file or a plug-in's module, without parsing it. */
export function readScenarioBytes(file: string): Uint8Array {
  return readLimited(file, loadYamlReader().YAML_BYTES_MAX);
}

/** Parses the result of `readScenarioBytes`. A module is loaded from its file. */
export function parseScenarioFile(
  file: string,
  bytes: Uint8Array,
  plugins: Plugins,
): ParsedScenarioFile {
  if (isYaml(file)) return parseYamlFile(file, bytes, [], plugins);
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  const reader = require('./plugin-scenario') as typeof import('./plugin-scenario');
  return reader.readPluginScenario(file, plugins);
}

/**
 * Reads a YAML scenario file without parsing it.
 * @throws InputError if the file cannot be read or is not a YAML file
 */
export function readYamlBytes(file: string): Uint8Array {
  if (!isYaml(file)) throw new InputError(file, 'settings can be varied only in .yaml scenarios');
  return readScenarioBytes(file);
}

/**
 * Parses the contents of a YAML scenario file, and compiles the programs and plug-ins that it names.
 * @throws InputError if the file is not a valid scenario
 */
export function parseYamlFile(
  file: string,
  bytes: Uint8Array,
  settings: readonly Override[] | undefined,
  plugins: Plugins,
): ParsedScenarioFile {
  const directory = dirname(resolveScenarioPath(file));
  const loadProgram = programLoader(directory);
  const loadModule = (path: string) => {
    const loader =
      // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
      require('../plugins/loading/load-plugin') as typeof import('../plugins/loading/load-plugin');
    return loader.loadPlugin(directory, path);
  };
  return loadYamlReader().readYaml(file, bytes, settings, { ...plugins, loadProgram, loadModule });
}

/** Loads the YAML reader lazily, so that `.conf` runs do not pay for loading its libraries. */
export function loadYamlReader(): typeof import('../scenario/formats/yaml/read') {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  return require('../scenario/formats/yaml/read') as typeof import('../scenario/formats/yaml/read');
}

/**
 * Reads and parses a scenario file in the course's `.conf` format.
 * @throws InputError if the file cannot be read or is not a `.conf` file
 */
export function readCourseFile(
  file: string,
  part: Part | undefined,
  plugins: Plugins = NO_PLUGINS,
): ReadScenario {
  if (isYaml(file))
    throw new InputError(file, 'only .conf scenarios can be graded: use the run command for YAML');
  return readConfWith(plugins, file, readLimited(file, CONF_BYTES_MAX), part);
}

export function isYaml(file: string): boolean {
  return /\.ya?ml$/i.test(file);
}

export function isModule(file: string): boolean {
  return /\.[cm]?[jt]s$/.test(file);
}

/** A file of the course may have any other extension. */
export function isCourseFile(file: string): boolean {
  return !isYaml(file) && !isModule(file);
}

/**
 * Reads up to `bytesMax + 1` bytes, so that the caller can detect an oversized file.
 * @param wanted describes the expected file, for the error message if `file` is a directory
 * @throws InputError if the file cannot be read
 */
export function readLimited(
  file: string,
  bytesMax: number,
  wanted = 'a scenario file',
): Uint8Array {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(resolveScenarioPath(file), constants.O_RDONLY | NONBLOCKING);
    const stats = fstatSync(descriptor);
    if (stats.isDirectory()) {
      throw new InputError(`${file}:1:1`, `is a directory, not ${wanted}`);
    }
    if (!stats.isFile()) throw new InputError(`${file}:1:1`, 'not a regular file');
    const buffer = Buffer.alloc(bytesMax + 1);
    let length = 0;
    for (let read = -1; read !== 0 && length < buffer.length; length += read) {
      read = readSync(descriptor, buffer, length, buffer.length - length, null);
    }
    return buffer.subarray(0, length);
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(
      `${file}:1:1`,
      `cannot be read: ${describeSystemError(error)}${suggestSimilarFile(file)}`,
    );
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Suggests a similarly named file if `file` does not exist. */
function suggestSimilarFile(file: string): string {
  const place = resolveScenarioPath(file);
  let names: readonly string[] = [];
  try {
    if (!existsSync(place)) names = readdirSync(dirname(place));
  } catch {
    // The directory is missing or unreadable, so there is nothing to suggest.
  }
  // A dangling symlink appears in the listing; do not suggest the same name.
  const suggestion = nearestWord(
    basename(place),
    names.filter((name) => name !== basename(place)),
  );
  return suggestion === undefined ? '' : `; did you mean ${join(dirname(file), suggestion)}?`;
}
