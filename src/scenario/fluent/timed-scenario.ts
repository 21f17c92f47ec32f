/** Implements the fluent API by passing its options through the scenario file reader. */

import {
  type FluentScenario,
  type HealableStep,
  type Steps,
  type Step,
  withHiddenMethods,
} from './fluent';
import { rejectExtraArgument } from '../../common/options';
import { withSeeding } from '../model/seeding';
import { CLUSTER_KEYS } from '../schema/keys/cluster';
import { duration } from '../schema/core/scalar-kinds';
import { type ActionWith, FAULT_NAMES, type KindOf } from '../model/fault-traits';
import type { Path, Problem, Tree } from '../schema/core/tree';
import { describeUnknownKey } from '../schema/core/zod-containers';
import { treeOf } from '../formats/yaml/plain-tree';
import { listsPrograms } from '../formats/yaml/programs';
import { hasClient } from '../model/under-test';
import type { Scenario } from '../model/scenario';
import { problemsOf } from '../schema/core/zod-problems';
import { readTree, toInputErrors } from '../formats/yaml/read-tree';
import { scenarioSchema } from '../schema/schema';
import { seededSampler, formatKeyPath, ValueResolver } from '../schema/core/value-resolver';
import { NO_PLUGINS, PLUGIN_KINDS, type Plugins } from '../builder/plugins';

/** Default run length for scenarios built in code. Scenario files must specify `duration`. */
const DURATION = '60s';
const PLACE = 'cluster';

type Fields = Readonly<Record<string, Tree>>;

/**
 * The state of the fluent builder: the options and steps so far, structured like a scenario file,
 * and the seed used to sample ranges.
 */
interface BuilderState {
  readonly document: Fields;
  readonly seed: string;
  readonly plugins: Plugins;
  readonly warn: ((line: string) => void) | undefined;
  /** Whether the caller chose `seed`. If not, the seed of a run replaces it. */
  readonly isSeedGiven: boolean;
  /** Repeats the calls so far with another seed. Set after `heal`, which samples times at once. */
  readonly redo?: (seed: string) => BuilderState;
}

/**
 * `cluster()` takes the seed and the plug-ins in its second argument. Only stored reproducers need
 * `addEventually`.
 */
const FILE_ONLY_KEYS = ['cluster', 'seed', ...PLUGIN_KINDS, 'addEventually'];
/** Options that a scenario file has at the top level instead of in its `cluster` section. */
const TOP_LEVEL_KEYS = Object.keys(scenarioSchema.shape).filter(
  (key) => !FILE_ONLY_KEYS.includes(key),
);

/**
 * Builds a scenario from options in scenario file syntax, and adds the fluent methods to it.
 * @param options the keys of a scenario file, with those of `cluster` moved to the top level
 * @param seed the seed that samples ranges
 * @param warn receives the scenario's warnings, and again whenever a step is added
 * @throws InputErrors with one `path: problem` line for each problem
 */
export function timedScenario(
  options: object,
  seed: string | undefined,
  plugins: Plugins = NO_PLUGINS,
  warn?: (line: string) => void,
): FluentScenario {
  const problems: Problem[] = [];
  const cluster: Record<string, Tree> = {};
  const document: Record<string, Tree> = {};
  for (const [key, value] of Object.entries(options) as [string, unknown][]) {
    if (value === undefined) continue;
    if (CLUSTER_KEYS.includes(key)) cluster[key] = treeOf(value, ['cluster', key]);
    else if (TOP_LEVEL_KEYS.includes(key)) document[key] = treeOf(value, [key]);
    else problems.push({ path: [key], text: unknownOption(key) });
  }
  if (Object.keys(cluster).length > 0 || !listsPrograms(document)) document['cluster'] = cluster;
  const endsItself =
    'apps' in options && Array.isArray(options.apps) && hasClient(options as Scenario);
  if (!endsItself && !('duration' in document))
    document['duration'] = treeOf(DURATION, ['duration']);
  return fluent(
    { document, seed: seed ?? '1', plugins, warn, isSeedGiven: seed !== undefined },
    problems,
  );
}

/** The keys that stand for these fields of a built `Scenario`. */
const KEYS_OF_FIELDS: ReadonlyMap<string, string> = new Map([
  ['durationTicks', "duration: '60s', or tick: 'course' and duration: '700 ticks'"],
  ['tickMicros', "tick: '1ms'"],
  ['store', 'replication: {}'],
  ['nodeOrder', 'order'],
]);

function unknownOption(key: string): string {
  const instead = KEYS_OF_FIELDS.get(key);
  if (instead === undefined) return describeUnknownKey(key, [...CLUSTER_KEYS, ...TOP_LEVEL_KEYS]);
  return `\`cluster\` takes the keys of a scenario file; use ${instead}`;
}

function fluent(state: BuilderState, problems: readonly Problem[] = []): FluentScenario {
  const { seed, isSeedGiven, redo } = state;
  const { scenarioFor, drawnFor, warnings } = read(state, problems);
  for (const line of linesOf(warnings)) state.warn?.(line);
  const sample = redo ? (other: string) => read(redo(other)).scenarioFor(other) : scenarioFor;
  const mayVary = redo !== undefined || drawnFor(seed).length > 0;
  const seeding = isSeedGiven ? { seed } : mayVary ? { sample } : {};
  const steps: Steps = {
    at: (time, naming) => healableStep(state, { ...naming, at: time }),
    every: (time, more) => plainStep(state, { ...more, every: time }),
    when: (event, more) => plainStep(state, { ...more, when: event }),
  };
  return withHiddenMethods(withSeeding(scenarioFor(seed), seeding), steps);
}

function read({ document: tree, plugins }: BuilderState, problems: readonly Problem[] = []) {
  return readTree({ tree, problems, name: PLACE, place: PLACE, plugins, linesOf });
}

/** Applies a change now, and again whenever the scenario is sampled with another seed. */
function withRedo(
  state: BuilderState,
  change: (state: BuilderState) => BuilderState,
): BuilderState {
  return { ...change(state), redo: (seed) => change(state.redo?.(seed) ?? { ...state, seed }) };
}

/** Returns an object with one method per fault action. */
function methodsOf(act: (name: string, what: unknown) => FluentScenario): unknown {
  const entries = FAULT_NAMES.map((name) => [
    name,
    (what?: unknown, extra?: unknown) => {
      rejectExtraArgument(name, extra, 'put the nodes and options in one object, as in a file');
      return act(name, what);
    },
  ]);
  return Object.fromEntries(entries);
}

function plainStep(state: BuilderState, trigger: object): Step {
  return methodsOf((name, what) => fluent(withStep(state, trigger, name, what))) as Step;
}

/** The methods that `HealableStep` overrides. */
const HEALABLE: Record<KindOf<ActionWith<'links' | 'load'>>, true> = {
  partition: true,
  link: true,
  slow: true,
  surge: true,
};

function healableStep(state: BuilderState, trigger: object): HealableStep {
  return methodsOf((name, what) => {
    const more = withStep(state, trigger, name, what);
    const scenario = fluent(more);
    if (!(name in HEALABLE)) return scenario;
    return withHiddenMethods(scenario, {
      heal: (time: unknown) => fluent(withRedo(more, (each) => withHeal(each, name, time))),
    });
  }) as HealableStep;
}

function withStep(state: BuilderState, trigger: object, name: string, what: unknown): BuilderState {
  const { length } = stepsOf(state);
  const given = name === 'partition' && Array.isArray(what) ? { groups: what as unknown } : what;
  // Use null, because an undefined action would be omitted and then reported as missing.
  const step = treeOf({ ...trigger, [name]: given ?? null }, ['faults', length]);
  const add = (each: BuilderState) => ({
    ...each,
    document: { ...each.document, faults: [...stepsOf(each), step] },
  });
  return state.redo === undefined ? add(state) : withRedo(state, add);
}

function stepsOf({ document }: BuilderState): readonly Tree[] {
  return (document['faults'] ?? []) as readonly Tree[];
}

const HEAL_TIME = duration('Time when the step is undone.').schema;

/**
 * Implements `heal`: returns the state with its last fault ending at the
 * given time.
 */
function withHeal(state: BuilderState, name: string, time: unknown): BuilderState {
  const { document, ...options } = state;
  const built = read(state).scenarioFor(state.seed);
  const steps = document['faults'] as readonly Fields[];
  const last = steps.length - 1;
  const { [last]: step = {} } = steps;
  const action = step[name] as Fields;
  const path: Path = ['faults', last, 'heal'];
  const values = new ValueResolver(built.tickMicros, seededSampler(options.seed));
  values.name(['faults', last], built.faults[last]!.id);
  const parsed = HEAL_TIME.safeParse(treeOf(time, path));
  const problems = problemsOf(parsed.error?.issues ?? [], path);
  if ('for' in action) values.report(path, 'cannot be combined with `for`');
  const { at } = built.faults[last] as { readonly at: number };
  const until = parsed.success
    ? values.ticks({ ...parsed.data, min: at + 1 }, built.durationTicks - 1)
    : NaN;
  problems.push(...values.problems);
  if (problems.length > 0) throw toInputErrors({ place: PLACE, linesOf }, problems);
  const lasting = treeOf(`${until - at} ticks`, ['faults', last, name, 'for']);
  const faults = steps.with(last, { ...step, [name]: { ...action, for: lasting } });
  return { document: { ...document, faults }, ...options };
}

/**
 * Formats validation errors, one per line. The `cluster.` prefix is removed from paths, because the
 * fluent API takes those options at the top level.
 */
function linesOf(problems: readonly Problem[]): string[] {
  return problems.map(({ path, text }) => {
    const place = formatKeyPath(path[0] === 'cluster' && path.length > 1 ? path.slice(1) : path);
    return place === '' ? text : `${place}: ${text}`;
  });
}
