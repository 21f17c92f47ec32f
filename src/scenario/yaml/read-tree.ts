/** Validates a parsed scenario file and turns it into a function from seed to `Scenario`. */

import { isOfEachTime, rangesBetween, withNumbers } from '../field-ranges';
import type { FaultStep } from '../fault-plan';
import type { Protocols } from '../../node/membership/protocols';
import { requireSense } from '../cluster';
import { InputError, InputErrors } from '../input-error';
import { nearestWord } from '../nearest-word';
import type { Scenario } from '../scenario';
import { buildScenario } from './build';
import type { Problem, Tree } from './tree';
import { findRemainingProblems } from './mend';
import { withPreset } from './preset';
import { problemInFile } from './problem-in-file';
import { problemsOf } from './problems';
import { type ScenarioDocument, scenarioSchemaWith } from './schema';
import { type Chooser, type Draw, drawnBy, LEAST, MOST, Values } from './values';

/** Maximum number of problems to print; the rest are only counted. */
const TOLD_MAX = 50;
/** Default tick length. */
const TICK_MICROS = 1000;

export interface Source {
  readonly tree: Tree;
  /** Problems found while producing the tree. */
  readonly problems: readonly Problem[];
  /** The file or function name to use in error messages. */
  readonly place: string;
  /** The scenario's name if the tree has none. */
  readonly name: string;
  /** The membership protocols that the scenario may select. */
  readonly protocols: Protocols;
  /** Formats problems as lines, each prefixed with its location. */
  readonly linesOf: (problems: readonly Problem[]) => readonly string[];
}

export interface ReadTree {
  /**
   * Builds the scenario for a seed, which samples the ranges.
   * @throws InputErrors if the sampled values conflict
   */
  readonly scenarioFor: (seed: string) => Scenario;
  /** Returns the values that a seed samples once for the whole run. */
  readonly drawnFor: (seed: string) => readonly Draw[];
  /** Settings that are valid but probably unintended. */
  readonly doubts: readonly Problem[];
}

/** @throws InputErrors listing every problem, formatted by the source */
export function readTree(written: Source): ReadTree {
  const source = { ...written, tree: withPreset(written.tree) };
  const schema = scenarioSchemaWith(source.protocols);
  const read = schema.safeParse(source.tree);
  const issues = read.error?.issues ?? [];
  const problems = withoutConsequences([...source.problems, ...problemsOf(issues)]);
  if (!read.success || problems.length > 0) {
    const remaining = findRemainingProblems(source.tree, problems, schema, (document) =>
      valueProblemsOf(document, source.protocols),
    );
    throw refusal(source, [...problems, ...remaining]);
  }
  const document = read.data;
  // Validate both extremes, since every sampled value lies between them.
  const least = built(source, document, LEAST);
  const most = built(source, document, MOST);
  const ends = [least.scenario.faults, most.scenario.faults] as const;
  const withRanges = (scenario: Scenario) => {
    const faults = scenario.faults.map((step, i) => drawnAnew(step, ends[0][i]!, ends[1][i]!));
    if (faults.every((step, i) => step === scenario.faults[i])) return scenario;
    const ranged = { ...scenario, faults };
    requireSense(ranged);
    return ranged;
  };
  const build = (seed: string) => built(source, document, drawnBy(seed), withRanges);
  const drawnFor = (seed: string) => {
    if (least.drawn.length === 0) return [];
    const { drawn, scenario } = build(seed);
    return drawn.filter(({ path: [list, index, key] }) => {
      const isOfStep = list === 'faults' && scenario.faults[Number(index)]?.ranges !== undefined;
      return !isOfStep || OF_ALL_TIMES.includes(key);
    });
  };
  return { scenarioFor: (seed) => build(seed).scenario, drawnFor, doubts: least.doubts };
}

/** Keys of a repeating step that are sampled once per run rather than per occurrence. */
const OF_ALL_TIMES: readonly unknown[] = ['from', 'to', 'times'];

/** Attaches ranges to a repeating step, which samples them on each occurrence. */
function drawnAnew(step: FaultStep, least: FaultStep, most: FaultStep): FaultStep {
  if ('at' in step || ('when' in step && step.times === 1)) return step;
  const ranges = rangesBetween(least, most).filter(isOfEachTime);
  if (ranges.length === 0) return step;
  return { ...withNumbers(step, ranges, ({ low }) => low), ranges };
}

/** Drops "is missing" problems that are explained by another problem, such as a misspelled key. */
function withoutConsequences(problems: readonly Problem[]): readonly Problem[] {
  const isMissing = ({ text }: Problem) => text.startsWith('is missing');
  const causes = problems.filter((problem) => !isMissing(problem));
  return problems.filter((problem) => {
    const key = String(problem.path.at(-1));
    const isSaid = ({ path, isOfKey }: Problem) =>
      path.length === problem.path.length &&
      path.slice(0, -1).every((part, i) => part === problem.path[i]) &&
      (path.at(-1) === key ||
        (isOfKey === true && nearestWord(String(path.at(-1)), [key]) === key));
    return !isMissing(problem) || !causes.some(isSaid);
  });
}

/** Combines problems into one error, truncating a long list. */
export function refusal(
  { place, linesOf }: Pick<Source, 'place' | 'linesOf'>,
  problems: readonly Problem[],
): InputErrors {
  const lines = linesOf(problems);
  const more = lines.length - TOLD_MAX;
  const told = lines.slice(0, TOLD_MAX);
  return new InputErrors(more > 0 ? [...told, `${place}: ${more} more problems`] : told);
}

/** Builds a document that contains placeholders, and returns the problems in individual values. */
function valueProblemsOf(document: ScenarioDocument, protocols: Protocols): readonly Problem[] {
  const values = valuesFor(document, LEAST);
  try {
    buildScenario(document, '', values, protocols);
  } catch (error) {
    // Ignore whole-scenario errors, which the placeholders may have caused.
    if (!(error instanceof InputError)) throw error;
  }
  return values.problems;
}

function valuesFor({ tick }: ScenarioDocument, chooser: Chooser): Values {
  return new Values(tick === undefined ? TICK_MICROS : tick.micros, chooser);
}

/** @param finish a final transformation, whose input errors are also reported against the source */
function built(
  source: Source,
  document: ScenarioDocument,
  chooser: Chooser,
  finish = (scenario: Scenario) => scenario,
): { scenario: Scenario; doubts: readonly Problem[]; drawn: readonly Draw[] } {
  const values = valuesFor(document, chooser);
  try {
    const scenario = buildScenario(document, source.name, values, source.protocols);
    const { doubts, drawn } = values;
    if (scenario !== undefined) return { scenario: finish(scenario), doubts, drawn };
  } catch (error) {
    // Whole-scenario validation names `Scenario` fields, so map them back to file keys.
    if (!(error instanceof InputError)) throw error;
    const { path, text } = problemInFile(error);
    values.report(path, text);
  }
  throw refusal(source, values.problems);
}
