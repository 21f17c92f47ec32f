/** What a scenario file says, as a tree, into the scenarios that seeds make of it. */

import { isOfEachTime, rangesBetween, withNumbers } from '../field-ranges';
import type { FaultStep } from '../fault-plan';
import type { Protocols } from '../../node/membership/protocols';
import { requireSense } from '../cluster';
import { InputError, InputErrors } from '../input-error';
import { nearestWord } from '../nearest-word';
import type { Scenario } from '../scenario';
import { buildScenario } from './build';
import type { Problem, Tree } from './tree';
import { mended, restsOn } from './mend';
import { withPreset } from './preset';
import { problemInFile } from './problem-in-file';
import { problemsOf } from './problems';
import { type ScenarioDocument, type scenarioSchema, scenarioSchemaWith } from './schema';
import { type Chooser, type Draw, drawnBy, LEAST, MOST, Values } from './values';

/** Problems that are told; of the rest only their number. */
const TOLD_MAX = 50;
/** Microseconds in a tick, where nothing is said of it. */
const TICK_MICROS = 1000;

/** A tree, and where it is from. */
export interface Source {
  readonly tree: Tree;
  /** What was found wrong on the way to the tree. */
  readonly problems: readonly Problem[];
  /** The file or function that it came to. */
  readonly place: string;
  /** What the scenario is called where the tree does not say. */
  readonly name: string;
  /** What it may name. */
  readonly protocols: Protocols;
  /** Problems as lines, each with its place. */
  readonly linesOf: (problems: readonly Problem[]) => readonly string[];
}

/** A tree that was read. */
export interface ReadTree {
  /**
   * The scenario that a seed makes of it, which draws from the ranges.
   * @throws InputErrors where only the values that it draws make no sense together
   */
  readonly scenarioFor: (seed: string) => Scenario;
  /** What that seed drew once, for the whole run. */
  readonly drawnFor: (seed: string) => readonly Draw[];
  /** What makes sense, and is hardly meant. */
  readonly doubts: readonly Problem[];
}

/** @throws InputErrors for all that is wrong, in the source's words for places */
export function readTree(written: Source): ReadTree {
  const source = { ...written, tree: withPreset(written.tree) };
  const schema = scenarioSchemaWith(source.protocols);
  const read = schema.safeParse(source.tree);
  const issues = read.error?.issues ?? [];
  const problems = withoutConsequences([...source.problems, ...problemsOf(issues)]);
  if (!read.success || problems.length > 0) {
    throw refusal(source, [...problems, ...problemsOfTheRest(source, schema, problems)]);
  }
  const document = read.data;
  // Whatever a seed draws lies between these.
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

/** What a step that happens often has once, in the words of files. */
const OF_ALL_TIMES: readonly unknown[] = ['from', 'to', 'times'];

/** A step that may happen often keeps its ranges, and draws each time; of another the seed has drawn. */
function drawnAnew(step: FaultStep, least: FaultStep, most: FaultStep): FaultStep {
  if ('at' in step || ('when' in step && step.times === 1)) return step;
  const ranges = rangesBetween(least, most).filter(isOfEachTime);
  if (ranges.length === 0) return step;
  return { ...withNumbers(step, ranges, ({ low }) => low), ranges };
}

/** A key that is missing where something else was read in its place is no problem of its own. */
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

/** All problems, but for more than anybody reads. */
export function refusal(
  { place, linesOf }: Pick<Source, 'place' | 'linesOf'>,
  problems: readonly Problem[],
): InputErrors {
  const lines = linesOf(problems);
  const more = lines.length - TOLD_MAX;
  const told = lines.slice(0, TOLD_MAX);
  return new InputErrors(more > 0 ? [...told, `${place}: ${more} more problems`] : told);
}

/** How often something else is put in the place of what is wrong, so that the rest is read. */
const ATTEMPTS = 10;

/** What makes no sense together in the rest, whatever the values are that are wrong. */
function problemsOfTheRest(
  source: Source,
  schema: typeof scenarioSchema,
  wrong: readonly Problem[],
): readonly Problem[] {
  let { tree } = source;
  let found = wrong;
  const mends: Problem[] = [];
  // Of more, no more is told.
  for (let attempt = 0; attempt < ATTEMPTS && found.length <= TOLD_MAX; attempt++) {
    for (const problem of found) tree = mended(tree, problem);
    mends.push(...found);
    const read = schema.safeParse(tree);
    if (!read.success) {
      found = problemsOf(read.error.issues);
      continue;
    }
    const values = valuesFor(read.data, LEAST);
    try {
      buildScenario(read.data, '', values, source.protocols);
    } catch (error) {
      // What only the scenario as a whole shows may be for want of what is not known.
      if (!(error instanceof InputError)) throw error;
    }
    return values.problems.filter((problem) => !mends.some((mend) => restsOn(problem, mend)));
  }
  return [];
}

function valuesFor({ tick }: ScenarioDocument, chooser: Chooser): Values {
  return new Values(tick === undefined ? TICK_MICROS : tick.micros, chooser);
}

/** @param finish what is still to be done */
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
    // What only the scenario as a whole shows.
    if (!(error instanceof InputError)) throw error;
    const { path, text } = problemInFile(error);
    values.report(path, text);
  }
  throw refusal(source, values.problems);
}
