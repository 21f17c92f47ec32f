/** Builds scenarios in code. */

import type { FluentScenario } from '../scenario/fluent/fluent';
import { InputError } from '../common/input-error';
import type { ProgramOptions, ScenarioSpec } from '../scenario/fluent/input-types';
import { PLUGIN_OPTIONS, type PluginOptions } from '../scenario/builder/plugins';
import { seedOf } from '../scenario/model/seeding';
import { programLoader } from '../inputs/app-programs';
import { importedPlugins } from '../inputs/imported-plugins';
import { requireKnownOptions } from '../common/options';

/** Options for building a scenario. */
export interface BuildOptions extends PluginOptions {
  /**
   * The seed that samples ranges such as `1ms..20ms`, and the default seed of the scenario's runs.
   * Without it, the seed of each run samples the ranges.
   */
  readonly seed?: string | number;
}

/** The options that take the plug-ins which replace these settings. */
const PLUGIN_HOMES: Readonly<Record<string, string>> = {
  membership: 'protocol',
  replication: 'store',
};

/**
 * Builds a scenario from the keys and defaults of a scenario file, with the keys of its `cluster`
 * section at the top level. `duration` defaults to 60 s. `at`, `every` and `when` add fault steps.
 *
 * ```ts
 * cluster({ nodes: 5, duration: '40s', network: { latency: '5ms', loss: '1%' } })
 *   .at('10s').partition([['n1', 'n2'], ['n3', 'n4', 'n5']]).heal('25s')
 *   .at('12s').crash({ replica: 'primary', of: 'user:7', restartAfter: '20s' });
 * ```
 *
 * @throws InputError naming the invalid option and its allowed values
 */
export function cluster(
  options: ScenarioSpec | ProgramOptions,
  building: BuildOptions = {},
): FluentScenario {
  requireKnownOptions('cluster', building, ['seed', ...PLUGIN_OPTIONS]);
  rejectMisplaced(options);
  const { seed, ...given } = building;
  const plugins = { ...importedPlugins(given), loadProgram: programLoader('.') };
  const { timedScenario } =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would always load yaml and zod
    require('../scenario/fluent/timed-scenario') as typeof import('../scenario/fluent/timed-scenario');
  return timedScenario(options, seedOf(seed), plugins, warnOnce);
}

/**
 * Rejects a seed or a plug-in in the first argument, where a scenario file would have it. Settings
 * under `membership` or `store` are left to the scenario reader.
 */
function rejectMisplaced(options: object): void {
  for (const [key, value] of Object.entries(Object(options) as object) as [string, unknown][]) {
    // `require` returns the whole module if a plug-in is its default export.
    const { default: definition = value } = Object(value) as { default?: unknown };
    const isPlugin = 'create' in Object(definition);
    const isSetting = key === 'store' && !isPlugin && typeof value !== 'string';
    const option = isPlugin ? (PLUGIN_HOMES[key] ?? key) : key;
    if (value === undefined || isSetting || !['seed', ...PLUGIN_OPTIONS].includes(option)) continue;
    const what = typeof value === 'string' && key !== 'seed' ? 'import it, and pass it' : 'pass it';
    throw new InputError(
      key,
      `${what} in the second argument, as in cluster({ ... }, { ${option} })`,
    );
  }
}

const warned = new Set<string>();

/** A test may build the same scenario for every seed. */
function warnOnce(line: string): void {
  if (!warned.has(line)) process.emitWarning(line, 'RingsimWarning');
  warned.add(line);
}
