/** Builds scenarios in code. Times are given in ticks, or as durations such as `5ms`. */

import { cluster as clusterInTicks, type ClusterOptions } from '../scenario/builder/cluster';
import { type FluentScenario, type Steps, withHiddenMethods } from '../scenario/fluent/fluent';
import { InputError, InputErrors } from '../common/input-error';
import type { Scenario } from '../scenario/model/scenario';
import {
  FILE_SYNTAX_EQUIVALENTS,
  FILE_SYNTAX_KEYS,
  type ProgramOptions,
  type ScenarioSpec,
  type TimedOptions,
} from '../scenario/fluent/input-types';
import { PLUGIN_OPTIONS, type PluginOptions, type Plugins } from '../scenario/builder/plugins';
import { seedOf, withSeeding } from '../scenario/model/seeding';
import { programLoader } from '../inputs/app-programs';
import { importedPlugins } from '../inputs/imported-plugins';
import { omitUndefined } from '../common/omit-undefined';
import { requireKnownOptions } from '../common/options';
import { fileKeysOf } from '../scenario/formats/yaml/error-mapping';
import { findKeyWarnings } from '../scenario/schema/pitfalls';
import { requireExpectation } from '../scenario/validate/expectation';
import { scenarioValidatorWith } from '../scenario/validate/saved-scenario';

/** Options for building a scenario. */
export interface BuildOptions extends PluginOptions {
  /**
   * The seed that samples ranges such as `1ms..20ms`, and the default seed of the scenario's runs.
   * Without it, the seed of each run samples the ranges.
   */
  readonly seed?: string | number;
}

/** An object type that forbids the given keys. */
export type Without<K extends string> = Readonly<Partial<Record<K, never>>>;

/** The options of `cluster` that are valid whether times are given in ticks or as durations. */
const COMMON = ['name', 'nodes', 'ring'] as const;

const TICK_OPTIONS: Readonly<Record<keyof ClusterOptions, true>> = {
  name: true,
  nodes: true,
  durationTicks: true,
  start: true,
  starts: true,
  nodeOrder: true,
  membership: true,
  store: true,
  parameters: true,
  network: true,
  storage: true,
  cpu: true,
  disk: true,
  workload: true,
  faults: true,
  tickMicros: true,
  ring: true,
  coordinator: true,
  redis: true,
  later: true,
  zones: true,
  expect: true,
  expectFailure: true,
  skipChecks: true,
};

/** The extra fields of the steps in a run's `plan`, which may be passed back as options. */
const PLAN_FIELDS = ['asked', 'request', 'rule'];

/** The options that take the plug-ins which replace these settings. */
const PLUGIN_HOMES: Readonly<Record<string, string>> = {
  membership: 'protocol',
  replication: 'store',
};

type Common = (typeof COMMON)[number];
type FileKeys = Exclude<keyof ScenarioSpec, Common>;
type TickKeys = Exclude<keyof ClusterOptions, Common>;

/** The options of `cluster`, in either syntax. */
export type AnyClusterOptions =
  | ((TimedOptions | ProgramOptions) & Without<Exclude<TickKeys, FileKeys>>)
  | (ClusterOptions & Without<Exclude<FileKeys, TickKeys>>);

/**
 * Builds a scenario.
 *
 * ```ts
 * cluster({ nodes: 10, store: true, durationTicks: 300 });
 * cluster({ nodes: 5, duration: '40s', network: { latency: '5ms', loss: '1%' } })
 *   .at('10s').partition([['n1', 'n2'], ['n3', 'n4', 'n5']]).heal('25s')
 *   .at('12s').crash({ replica: 'primary', of: 'user:7', restartAfter: '20s' });
 * ```
 *
 * By default, times are in ticks and omitted options take the course's values. If you pass
 * `duration`, `tick`, `replication`, `order`, `preset` or `apps`, the options use the keys and defaults of
 * a scenario file instead, with the keys of its `cluster` section at the top level.
 *
 * `at`, `every` and `when` add steps in scenario-file form. They also work on a scenario that sets
 * only `name`, `nodes` and `ring`, which then lasts 60 s. In a tick-based scenario, list the steps
 * in `faults`.
 *
 * @throws InputError naming the invalid option and its allowed values
 */
export function cluster(
  options: (TimedOptions | ProgramOptions) & Without<Exclude<TickKeys, FileKeys>>,
  building?: BuildOptions,
): FluentScenario;
/** Builds a scenario that may set only `name`, `nodes` and `ring`. */
export function cluster(
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- TypeScript mistypes options with a spread against this union
  options:
    | (TimedOptions & Without<Exclude<TickKeys, FileKeys>>)
    | (Pick<ClusterOptions, Common> & Without<TickKeys | FileKeys>),
  building?: BuildOptions,
): FluentScenario;
/**
 * Builds a scenario with times in ticks. List its steps in `faults`.
 *
 * @throws InputError naming the invalid option and its allowed values
 */
export function cluster(
  options: ClusterOptions & Without<Exclude<FileKeys, TickKeys>>,
  building?: PluginOptions,
): Scenario;
/**
 * Builds a scenario from options in either syntax. If options fit none of four or more overloads,
 * TypeScript reports only its error for the last one, which this one keeps short.
 */
// eslint-disable-next-line @typescript-eslint/unified-signatures -- It must be the last overload.
export function cluster(options: AnyClusterOptions, building?: BuildOptions): FluentScenario;
export function cluster(
  options: ClusterOptions | TimedOptions | ProgramOptions,
  building: BuildOptions = {},
): FluentScenario {
  requireKnownOptions('cluster', building, ['seed', ...PLUGIN_OPTIONS]);
  rejectMisplaced(options);
  const { seed: option, ...given } = building;
  const seed = seedOf(option);
  const plugins = { ...importedPlugins(given), loadProgram: programLoader('.') };
  if (isTimed(options)) return timedScenario(options, seed, plugins);
  const scenario = tickScenario(options, plugins);
  const common = commonOf(options);
  const inTime = (): FluentScenario => timedScenario(common(), seed, plugins);
  const steps: Steps = {
    at: (...step) => inTime().at(...step),
    every: (...step) => inTime().every(...step),
    when: (...step) => inTime().when(...step),
  };
  return withHiddenMethods(withSeeding(scenario, { seed }), steps);
}

/**
 * Rejects a seed or a plug-in in the first argument, where a scenario file would have it. `membership`
 * and `store` are accepted there if they hold settings.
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

/** Builds a scenario from options in ticks, and rejects those that the builder would not use. */
function tickScenario(options: ClusterOptions, plugins: Plugins): Scenario {
  requireKnownOptions('cluster', omitUndefined(options), Object.keys(TICK_OPTIONS));
  const scenario = clusterInTicks(options, plugins);
  // Nested options are copied into the scenario as given. JSON drops the undefined ones.
  const json = JSON.stringify(scenario, (key, value: unknown) =>
    PLAN_FIELDS.includes(key) ? undefined : value,
  );
  scenarioValidatorWith(plugins.protocols)(JSON.parse(json), 'scenario');
  for (const list of ['expect', 'expectFailure'] as const)
    for (const each of scenario[list]) requireExpectation(list, each, scenario);
  const keys = fileKeysOf(options);
  for (const { path, text } of findKeyWarnings(scenario, (key) => keys.includes(key)))
    warnOnce(`${path.join('.').replace(/^cluster\./, '')}: ${text}`);
  return scenario;
}

/** Builds a scenario from options in scenario-file syntax. Loads the parser on first use. */
function timedScenario(
  options: object,
  seed: string | undefined,
  plugins: Plugins,
): FluentScenario {
  const timed =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would always load yaml and zod
    require('../scenario/fluent/timed-scenario') as typeof import('../scenario/fluent/timed-scenario');
  return timed.timedScenario(options, seed, plugins, warnOnce);
}

const warned = new Set<string>();

/** A test may build the same scenario for every seed. */
function warnOnce(line: string): void {
  if (!warned.has(line)) process.emitWarning(line, 'RingsimWarning');
  warned.add(line);
}

/**
 * Takes a copy of the options, which the caller may change later, and returns a getter for the
 * copy. The getter throws if the options include any that only tick-based scenarios accept.
 */
function commonOf(options: ClusterOptions): () => object {
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const others = given
    .map(([key]) => key)
    .filter((key) => !COMMON.some((common) => common === key));
  return () => {
    if (others.length === 0) return Object.fromEntries(given);
    throw new InputErrors(
      others.map((key) => {
        const instead = FILE_SYNTAX_EQUIVALENTS.get(key) ?? '`duration` and scenario-file keys';
        return `${key}: tick-based options cannot be combined with at, every or when; use ${instead} instead`;
      }),
    );
  };
}

function isTimed(options: object): options is TimedOptions | ProgramOptions {
  const marks = [...FILE_SYNTAX_KEYS, 'apps'] as const;
  return marks.some((mark) => (options as Partial<TimedOptions>)[mark] !== undefined);
}
