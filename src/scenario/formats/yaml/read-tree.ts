/** Validates a parsed scenario file and turns it into a function from seed to `Scenario`. */

import { isPerOccurrence, rangesBetween, withNumbers } from '../../values/field-ranges';
import type { FaultStep } from '../../model/fault-plan';
import { validateScenario } from '../../builder/cluster';
import { InputError, InputErrors } from '../../../common/input-error';
import { nearestWord } from '../../../common/nearest-word';
import type { Scenario } from '../../model/scenario';
import { buildScenario } from '../../schema/build';
import type { Problem, Tree } from '../../schema/core/tree';
import { findRemainingProblems } from './error-recovery';
import { findKeyWarnings } from '../../schema/pitfalls';
import { isMap, isSetIn, withPreset, withPresetNamed } from './preset';
import { listsPrograms, withHostNames } from './programs';
import { toFileProblem } from './error-mapping';
import { problemsOf } from '../../schema/core/zod-problems';
import { type ScenarioDocument, scenarioSchemaWith } from '../../schema/schema';
import {
  type Sampler,
  type SampledValue,
  seededSampler,
  LEAST,
  MOST,
  ValueResolver,
} from '../../schema/core/value-resolver';
import type { Plugins } from '../../builder/plugins';

/** Maximum number of validation errors to print. A final line says how many more there are. */
const PROBLEMS_SHOWN_MAX = 50;
/** Default tick length. */
const TICK_MICROS = 1000;

export interface TreeSource {
  readonly tree: Tree;
  /** Errors found before validation, such as YAML syntax errors. */
  readonly problems: readonly Problem[];
  /** The file or function name to use in error messages. */
  readonly place: string;
  /** The name to give the scenario if it has no `name` key. */
  readonly name: string;
  readonly plugins: Plugins;
  /** Formats problems as lines, each prefixed with its location. */
  readonly linesOf: (problems: readonly Problem[]) => readonly string[];
}

export interface ScenarioTemplate {
  /**
   * Builds the scenario, using the seed to sample a value from each `low..high` range.
   * @throws InputErrors if the sampled values conflict
   */
  readonly scenarioFor: (seed: string) => Scenario;
  /**
   * Returns the values that a seed samples from the file's `low..high` ranges. Ranges that are
   * sampled again on each repetition of a fault are omitted.
   */
  readonly drawnFor: (seed: string) => readonly SampledValue[];
  /** Warnings about settings that are valid but probably unintended. */
  readonly warnings: readonly Problem[];
}

/**
 * Validates a parsed scenario file and returns a template that builds the scenario for any seed.
 * @throws InputErrors listing every problem
 */
export function readTree(written: TreeSource): ScenarioTemplate {
  const tree = withPreset(withFaultList(written.tree));
  const hasPrograms = listsPrograms(tree);
  const source: TreeSource = {
    ...written,
    tree: hasPrograms ? withHostNames(tree) : tree,
    linesOf: (found) => written.linesOf(found.map((each) => withPresetNamed(each, written.tree))),
  };
  const schema = scenarioSchemaWith(source.plugins, hasPrograms);
  const read = schema.safeParse(source.tree);
  const issues = read.error?.issues ?? [];
  const problems = dropExplainedProblems([...source.problems, ...problemsOf(issues)]);
  if (!read.success || problems.length > 0) {
    const remaining = findRemainingProblems(source.tree, problems, schema, (document) =>
      valueProblemsOf(document, source.plugins),
    );
    const named = remaining.map((each) => withPresetNamed(each, written.tree));
    throw toInputErrors(written, [...problems, ...named]);
  }
  const document = read.data;
  // Validate the scenario twice: with every `low..high` range at its lower end, and then at its
  // upper end. All sampled values lie between the two.
  const least = buildOrThrow(source, document, LEAST);
  const most = buildOrThrow(source, document, MOST);
  const ends = [least.scenario.faults, most.scenario.faults] as const;
  const withRanges = (scenario: Scenario) => {
    const faults = scenario.faults.map((step, i) =>
      withOccurrenceRanges(step, ends[0][i]!, ends[1][i]!),
    );
    if (faults.every((step, i) => step === scenario.faults[i])) return scenario;
    const ranged = { ...scenario, faults };
    validateScenario(ranged);
    return ranged;
  };
  const build = (seed: string) => buildOrThrow(source, document, seededSampler(seed), withRanges);
  const drawnFor = (seed: string) => {
    if (least.drawn.length === 0) return [];
    const { drawn, scenario } = build(seed);
    return drawn.filter(({ path: [list, index, key] }) => {
      const isOfStep = list === 'faults' && scenario.faults[Number(index)]?.ranges !== undefined;
      return !isOfStep || ONCE_PER_RUN_KEYS.includes(key);
    });
  };
  // A key that applies at either end of a range is not ignored.
  const isSet = isSetIn(written.tree);
  const atMost = findKeyWarnings(most.scenario, isSet).map(({ text }) => text);
  const ofKeys = findKeyWarnings(least.scenario, isSet).filter(({ text }) => atMost.includes(text));
  const warnings = [...least.warnings, ...(source.plugins.isRingOnly ? [] : ofKeys)];
  return { scenarioFor: (seed) => build(seed).scenario, drawnFor, warnings };
}

/**
 * Keys of a repeating fault step whose `low..high` ranges are sampled once per run instead of on
 * each repetition.
 */
const ONCE_PER_RUN_KEYS: readonly unknown[] = ['from', 'to', 'times'];

/**
 * Attaches the `low..high` ranges to a repeating fault step, so that each repetition samples new
 * values.
 */
function withOccurrenceRanges(step: FaultStep, least: FaultStep, most: FaultStep): FaultStep {
  if ('at' in step || ('when' in step && step.times === 1)) return step;
  const ranges = rangesBetween(least, most).filter(isPerOccurrence);
  if (ranges.length === 0) return step;
  return { ...withNumbers(step, ranges, ({ low }) => low), ranges };
}

/** `faults:` has no value once all its steps are commented out, and then clearly means none. */
function withFaultList(tree: Tree): Tree {
  const isEmpty = isMap(tree) && 'faults' in tree && tree['faults'] === undefined;
  return isEmpty ? { ...tree, faults: [] } : tree;
}

/** Drops "is missing" problems that are explained by another problem, such as a misspelled key. */
function dropExplainedProblems(problems: readonly Problem[]): readonly Problem[] {
  const isMissing = ({ text }: Problem) => /^(is missing|has no value)/.test(text);
  const causes = problems.filter((problem) => !isMissing(problem));
  return problems.filter((problem) => {
    const key = String(problem.path.at(-1));
    const explains = ({ path, isOfKey }: Problem) =>
      path.length === problem.path.length &&
      path.slice(0, -1).every((part, i) => part === problem.path[i]) &&
      (path.at(-1) === key ||
        (isOfKey === true && nearestWord(String(path.at(-1)), [key]) === key));
    return !isMissing(problem) || !causes.some(explains);
  });
}

/** Combines problems into one error, truncating a long list. */
export function toInputErrors(
  { place, linesOf }: Pick<TreeSource, 'place' | 'linesOf'>,
  problems: readonly Problem[],
): InputErrors {
  const lines = linesOf(problems);
  const more = lines.length - PROBLEMS_SHOWN_MAX;
  const shownLines = lines.slice(0, PROBLEMS_SHOWN_MAX);
  return new InputErrors(
    more > 0 ? [...shownLines, `${place}: ${more} more problems`] : shownLines,
  );
}

/**
 * Returns the errors in individual values, such as numbers out of range, for a document in which
 * error recovery has inserted placeholders.
 */
function valueProblemsOf(document: ScenarioDocument, plugins: Plugins): readonly Problem[] {
  const values = valuesFor(document, LEAST);
  try {
    buildScenario(document, '', values, plugins);
  } catch (error) {
    // Ignore errors from validating the scenario as a whole, because a placeholder may have caused
    // them.
    if (!(error instanceof InputError)) throw error;
  }
  return values.problems;
}

function valuesFor({ tick }: ScenarioDocument, chooser: Sampler): ValueResolver {
  return new ValueResolver(tick === undefined ? TICK_MICROS : tick.micros, chooser);
}

/**
 * Builds the scenario, or throws an error that lists the problems with their source locations.
 * @param finish transforms the built scenario; an InputError that it throws is also reported with a
 * source location
 */
function buildOrThrow(
  source: TreeSource,
  document: ScenarioDocument,
  chooser: Sampler,
  finish = (scenario: Scenario) => scenario,
): { scenario: Scenario; warnings: readonly Problem[]; drawn: readonly SampledValue[] } {
  const values = valuesFor(document, chooser);
  try {
    const scenario = buildScenario(document, source.name, values, source.plugins);
    const { warnings, drawn } = values;
    if (scenario !== undefined) return { scenario: finish(scenario), warnings, drawn };
  } catch (error) {
    // The error names a field of `Scenario`. Report it at the corresponding key of the file.
    if (!(error instanceof InputError)) throw error;
    const { path, text } = toFileProblem(error);
    values.report(path, text);
  }
  throw toInputErrors(source, values.problems);
}
