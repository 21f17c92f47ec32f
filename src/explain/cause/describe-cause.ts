/** Says which fault steps a failure needs. */

import { wrapLine } from '../../analysis/wrap-line';
import { joinAbridged } from '../../common/join-with-and';
import type { Section } from '../model/types';
import type { Cause, CauseFinder, Outcome } from './cause-finder';
import { describeStep } from './describe-step';
import type { Ids } from './reruns';

/** The rest of the screen says what happened, and how. */
const LINES_MAX = 10;
const NAMED_MAX = 4;
const CAUSES_NAMED_MAX = 2;
const LISTED_MAX = 10;

const RESULTS: Readonly<Record<Outcome['verdict'], (subject: string) => string>> = {
  pass: (subject) => (subject === 'run' ? 'nothing throws' : `the ${subject} passes`),
  unknown: (subject) => `the ${subject} finds no such problem`,
  fail: () => 'the run fails only later or in another way',
};

/**
 * The section for the first screen, which describes the steps if there is room.
 * @param isReduced whether the rest of the explanation is about the reduced run
 */
export function causeSection(finder: CauseFinder, isReduced = false): Section {
  const { cause, steps, all } = finder;
  if (all.length === 0) {
    const { schedule } = finder.failure.run.scenario;
    const source = schedule === undefined ? 'the settings, the workload' : 'the schedule';
    const line = `Cause: ${source} or the code, because the scenario has no ${steps.hasPremise ? 'other ' : ''}fault steps.`;
    return { role: 'needs', lines: [line] };
  }
  const lines =
    describedLines(finder, isReduced) ??
    linesOf(finder, isReduced, (ids, max) => [formatSteps(ids, finder, max)]);
  const title =
    cause.untested.length === 0
      ? 'Cause, confirmed by reruns of this seed'
      : 'Cause, in part, because the reruns of this seed stopped early';
  return { role: 'needs', title, lines };
}

/** The sections that follow the first screen. */
export function stepSections(finder: CauseFinder, isReduced = false): Section[] {
  const { steps, others } = finder.cause;
  const isDescribed = finder.all.length === 0 || describedLines(finder, isReduced);
  const blamed = isDescribed ? [] : [...new Set([...steps, ...others.flat()])];
  const lines = limited(blamed.map((id) => `${nameStep(id, finder)}.`));
  return [{ role: 'costs', title: 'What the steps of the cause did', lines }, costSection(finder)];
}

/** For a check that compares a figure with a limit, gives that figure without each step. */
function costSection(finder: CauseFinder): Section {
  const { cause } = finder;
  const ids = cause.reduced ? finder.kept : finder.all;
  const isBlamed = (step: string) => Number(!cause.notNeeded.includes(step));
  const ranked = (finder.failure.hasFigure ? (cause.reduced ?? cause).without : []).toSorted(
    (a, b) => isBlamed(b.step) - isBlamed(a.step),
  );
  const lines = Array.from(
    Map.groupBy(ranked, ({ reason }) => reason),
    ([reason, alike]) => {
      const names = formatSteps(
        alike.map(({ step }) => step),
        finder,
      );
      return `Without ${alike.length > 1 ? 'any one of ' : ''}${names}: ${reason}.`;
    },
  );
  const untested = ids.filter((id) => !ranked.some(({ step }) => step === id));
  const rest =
    lines.length > 0 && untested.length > 0
      ? [`Not tested: ${formatSteps(untested, finder)}.`]
      : [];
  return { role: 'costs', title: 'What each step costs', lines: [...limited(lines), ...rest] };
}

function limited(lines: readonly string[]): string[] {
  const rest = lines.length - LISTED_MAX;
  const more = rest > 0 ? [`... ${rest} more, which \`explain --json\` lists`] : [];
  return [...lines.slice(0, LISTED_MAX), ...more];
}

function nameStep(id: string, finder: CauseFinder): string {
  return formatSteps([id], finder) + describeStep(finder.executed(id), finder.failure.run.scenario);
}

/** Returns undefined if the descriptions of the steps do not fit the first screen. */
function describedLines(finder: CauseFinder, isReduced: boolean): string[] | undefined {
  const lines = linesOf(finder, isReduced, (ids) => ids.map((id) => nameStep(id, finder)));
  return lines.flatMap((line) => wrapLine(`  ${line}`)).length <= LINES_MAX ? lines : undefined;
}

/** @param name returns one or more phrases for a set of steps */
function linesOf(
  finder: CauseFinder,
  isReduced: boolean,
  name: (ids: Ids, max?: number) => string[],
): string[] {
  const { cause } = finder;
  const { steps, others, untested, next } = cause;
  const notNeeded = cause.notNeeded.filter((id) => next?.steps.includes(id) !== true);
  const switched = describeReduced(cause, isReduced);
  if (steps.length + untested.length === 0) {
    const none = `No fault step: the run has the same kind of problem without ${formatSteps(notNeeded, finder)}.`;
    return [isReduced ? `${none} The text below is about that run.` : none];
  }
  const named = steps.length === 0 ? [] : name(steps, LISTED_MAX).map((phrase) => `${phrase}.`);
  const need = describeNeed(cause, finder.failure.subject);
  const further = others
    .slice(0, CAUSES_NAMED_MAX)
    .map((ids) => `Also enough: ${name(ids).join(', with ')}.`);
  const unnamed = others.length - further.length;
  const enough = `Enough: ${formatSteps(finder.kept, finder)}, but some of them may not be needed.`;
  const spare = cause.reduced ? cause.notNeeded : notNeeded;
  const isCounted = cause.reduced !== undefined && spare.length > NAMED_MAX;
  const names = isCounted ? `the other ${spare.length} faults` : formatSteps(spare, finder);
  const unneeded = `${names}. ${switched}`.trimEnd();
  const later = next?.steps.length
    ? `with only ${name(next.steps).join(' and ')}`
    : 'without faults';
  return [
    ...(cause.reduced && untested.length > 0 ? [enough] : []),
    ...named.map((line, i) => (i === named.length - 1 ? `${line} ${need}`.trimEnd() : line)),
    ...further,
    ...(unnamed > 0 ? [`Other sets that are enough: ${unnamed}.`] : []),
    ...(spare.length > 0 ? [`Not needed: ${unneeded}`] : []),
    ...(untested.length > 0 && !cause.reduced
      ? [`Not tested: ${formatSteps(untested, finder)}.`]
      : []),
    ...(next ? [`The run also fails ${later}, later or in another way.`] : []),
  ];
}

function describeReduced({ reduced }: Cause, isReduced: boolean): string {
  const other = 'another problem of the same kind';
  if (!isReduced) return reduced?.isOriginal === false ? `Without them, the run has ${other}.` : '';
  return `The text below is about the run without them${reduced!.isOriginal ? '' : `, which has ${other}`}.`;
}

/** Claims only what a rerun without that step has shown. */
function describeNeed({ steps, others, reduced, ...whole }: Cause, subject: string): string {
  const { without } = reduced ?? whole;
  const isOne = steps.length === 1;
  if (others.length > 0 || without.some((each) => steps.includes(each.step) && each.isSameFailure))
    return `${isOne ? 'It is' : 'Together, they are'} enough, but there is another cause.`;
  const verdicts = steps.map((id) => without.find(({ step }) => step === id)?.verdict);
  if (verdicts.includes(undefined)) return '';
  const phraseOf = (verdict: Outcome['verdict']) =>
    reduced && verdict === 'fail'
      ? 'another kind of problem comes first'
      : RESULTS[verdict](subject);
  const results = [...new Set(verdicts)].map((verdict) => phraseOf(verdict!)).join(', or ');
  if (reduced === undefined) return `Without ${isOne ? 'it' : 'any one of them'}, ${results}.`;
  return isOne
    ? `It is enough by itself, and with no fault step, ${results}.`
    : `They are enough by themselves, but with any one of them left out, ${results}.`;
}

/** Names a step that a test injected by its line, and any other by its ID. */
function formatSteps(ids: Ids, { failure }: CauseFinder, max = NAMED_MAX): string {
  const sites = [...new Set(ids.flatMap((id) => failure.siteOf?.(id) ?? []))];
  const listed = ids
    .filter((id) => failure.siteOf?.(id) === undefined)
    .map((id) => JSON.stringify(id));
  const steps = listed.length === 1 ? 'step' : 'steps';
  const calls = ids.length - listed.length === 1 ? 'the call at' : 'the calls at';
  return [
    ...(listed.length === 0 ? [] : [`${steps} ${joinAbridged(listed, max)}`]),
    ...(sites.length === 0 ? [] : [`${calls} ${joinAbridged(sites, max)}`]),
  ].join(', and ');
}
