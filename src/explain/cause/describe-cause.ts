/** Says which fault steps a failure needs. */

import { groupBy } from '../../common/group-by';
import type { Scenario } from '../../scenario/model/scenario';
import { wrapLine } from '../../analysis/wrap-line';
import { joinWithAnd } from '../../common/join-with-and';
import type { Section } from '../types';
import type { Cause, CauseFinder, Outcome } from './cause-finder';
import { describeStep } from './describe-step';

/** The rest of the first screen says what happened, and how. */
const LINES_MAX = 6;
const NAMED_MAX = 4;
const CAUSES_NAMED_MAX = 2;
const LISTED_MAX = 10;

const RESULTS: Readonly<Record<Outcome['verdict'], (subject: string) => string>> = {
  pass: (subject) => `the ${subject} passes`,
  unknown: (subject) => `the ${subject} is undecided and does not find this problem`,
  fail: () => 'the run fails in another way',
};

/** The section for the first screen, which describes the steps if there is room. */
export function causeSection(finder: CauseFinder, scenario: Scenario): Section {
  const { cause, steps } = finder;
  if (steps.ids.length === 0) {
    const source = scenario.schedule === undefined ? 'the settings, the workload' : 'the schedule';
    const line = `Cause: ${source} or the code, because the scenario has no ${steps.hasPremise ? 'other ' : ''}fault steps.`;
    return { role: 'needs', lines: [line] };
  }
  const lines =
    describedLines(finder, scenario) ?? linesOf(finder, (ids) => [formatSteps(ids, finder)]);
  const title =
    cause.untested.length === 0
      ? 'Cause, confirmed by reruns of this seed'
      : 'Cause, in part, because the reruns of this seed stopped early';
  return { role: 'needs', title, lines };
}

/** The sections that follow the first screen. */
export function stepSections(finder: CauseFinder, scenario: Scenario): Section[] {
  const { steps, others } = finder.cause;
  const isDescribed = finder.steps.ids.length === 0 || describedLines(finder, scenario);
  const blamed = isDescribed ? [] : [...new Set([...steps, ...others.flat()])];
  const lines = limited(blamed.map((id) => `${nameStep(id, finder, scenario)}.`));
  return [{ role: 'costs', title: 'What the steps of the cause did', lines }, costSection(finder)];
}

/** For a check that compares a figure with a limit, gives that figure without each step. */
export function costSection(finder: CauseFinder): Section {
  const { cause, steps } = finder;
  const isBlamed = (step: string) => Number(!cause.notNeeded.includes(step));
  const ranked = (finder.failure.hasFigure ? cause.without : []).toSorted(
    (a, b) => isBlamed(b.step) - isBlamed(a.step),
  );
  const lines = Array.from(
    groupBy(ranked, ({ reason }) => reason),
    ([reason, alike]) => {
      const names = formatSteps(
        alike.map(({ step }) => step),
        finder,
      );
      return `Without ${alike.length > 1 ? 'any one of ' : ''}${names}: ${reason}.`;
    },
  );
  const untested = steps.ids.filter((id) => !ranked.some(({ step }) => step === id));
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

function nameStep(id: string, finder: CauseFinder, scenario: Scenario): string {
  return formatSteps([id], finder) + describeStep(finder.steps.executed([id]), scenario);
}

/** Returns undefined if the descriptions of the steps do not fit the first screen. */
function describedLines(finder: CauseFinder, scenario: Scenario): string[] | undefined {
  const lines = linesOf(finder, (ids) => ids.map((id) => nameStep(id, finder, scenario)));
  return lines.flatMap((line) => wrapLine(`  ${line}`)).length <= LINES_MAX ? lines : undefined;
}

/** @param name returns one or more phrases for a set of steps */
function linesOf(finder: CauseFinder, name: (ids: readonly string[]) => string[]): string[] {
  const { cause } = finder;
  const { steps, others, untested, next } = cause;
  const hidden = next?.steps ?? [];
  const notNeeded = cause.notNeeded.filter((id) => !hidden.includes(id));
  const rest = [
    ...(hidden.length > 0 ? [`The next failure needs ${name(hidden).join(', with ')}.`] : []),
    ...(next && hidden.length === 0 ? ['The next failure needs no fault step.'] : []),
    ...(notNeeded.length > 0 ? [`Not needed: ${formatSteps(notNeeded, finder)}.`] : []),
    ...(untested.length > 0 ? [`Not tested: ${formatSteps(untested, finder)}.`] : []),
  ];
  if (steps.length === 0) {
    if (untested.length > 0) return rest;
    return [
      `No fault step: the run has the same problem without ${formatSteps(notNeeded, finder)}.`,
    ];
  }
  const named = name(steps).map((phrase) => `${phrase}.`);
  const first = named.with(
    -1,
    `${named.at(-1)!} ${describeNeed(cause, finder.failure.subject)}`.trimEnd(),
  );
  const further = others
    .slice(0, CAUSES_NAMED_MAX)
    .map((ids) => `Also enough: ${name(ids).join(', with ')}.`);
  const unnamed = others.length - further.length;
  const more = unnamed > 0 ? [`Other sets that are enough: ${unnamed}.`] : [];
  return [...first, ...further, ...more, ...rest];
}

/** Claims only what a rerun of the whole scenario without that step has shown. */
function describeNeed({ steps, others, without }: Cause, subject: string): string {
  const isOne = steps.length === 1;
  if (others.length > 0 || without.some((each) => steps.includes(each.step) && each.isSameFailure))
    return `${isOne ? 'It is' : 'Together, they are'} enough, but there is another cause.`;
  const verdicts = steps.map((id) => without.find(({ step }) => step === id)?.verdict);
  if (verdicts.includes(undefined)) return '';
  const results = [...new Set(verdicts)].map((verdict) => RESULTS[verdict!](subject)).join(' or ');
  return `Without ${isOne ? 'it' : 'any one of them'}, ${results}.`;
}

/** Names a step that a test injected by its line, and any other by its ID. */
function formatSteps(ids: readonly string[], { failure }: CauseFinder): string {
  const sites = [...new Set(ids.flatMap((id) => failure.siteOf?.(id) ?? []))];
  const listed = ids
    .filter((id) => failure.siteOf?.(id) === undefined)
    .map((id) => JSON.stringify(id));
  const steps = listed.length === 1 ? 'step' : 'steps';
  const calls = ids.length - listed.length === 1 ? 'the call at' : 'the calls at';
  return [
    ...(listed.length === 0 ? [] : [`${steps} ${abridged(listed)}`]),
    ...(sites.length === 0 ? [] : [`${calls} ${abridged(sites)}`]),
  ].join(', and ');
}

function abridged(names: readonly string[]): string {
  const rest = `${names.length - NAMED_MAX + 1} more`;
  return joinWithAnd(names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX - 1), rest] : names);
}
