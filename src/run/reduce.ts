/** Removes the fault steps that a failure does not need, for the shrinker and for explanations. */

import { minimize, minimizeSingly, type Search } from '../common/delta-debugging';
import { groupsOf } from '../common/group-by';
import type { FaultStep } from '../scenario/model/fault-plan';
import { kindOf } from '../scenario/model/fault-traits';
import type { Task } from './task';

/** Up to this many steps, trying each in turn takes about as many runs as halving does. */
export const FEW_STEPS = 8;

/**
 * Finds a subset of the steps that fails, and from which no single step can be removed. Every
 * candidate keeps the order of the steps.
 * @param startOf returns the tick at which a step began
 */
export function* reduceSteps(
  steps: readonly FaultStep[],
  startOf: (step: FaultStep) => number,
): Search<readonly FaultStep[]> {
  const inOrder = (some: readonly FaultStep[]) => {
    const kept = new Set(some);
    return steps.filter((step) => kept.has(step));
  };
  const isFew = steps.length <= FEW_STEPS;
  const earliestFirst = (isFew ? steps : yield* withoutGroups(steps)).toSorted(
    (a, b) => startOf(a) - startOf(b),
  );
  // Where a fault can mask another, the result of halving depends on the innocent steps too. Among
  // many steps, the last ones before the failure are the likeliest to matter.
  const search = isFew ? minimizeSingly(earliestFirst.reverse()) : minimize(earliestFirst);
  let asked = search.next();
  while (asked.done !== true) asked = search.next(yield inOrder(asked.value));
  return inOrder(asked.value);
}

/** A failure usually needs few kinds of fault, and few of the series that a generator has numbered. */
function* withoutGroups(steps: readonly FaultStep[]): Search<readonly FaultStep[]> {
  if (yield []) return [];
  let kept = steps;
  const kinds = groupsOf(steps, kindOf);
  const families = kinds.flatMap((kind) =>
    groupsOf(kind, ({ id }) => id.replace(/\d+/g, '')).filter(({ length }) => length < kind.length),
  );
  const largestFirst = (groups: FaultStep[][]) => groups.toSorted((a, b) => b.length - a.length);
  for (const group of [...largestFirst(kinds), ...largestFirst(families)]) {
    const rest = kept.filter((step) => !group.includes(step));
    if (rest.length > 0 && rest.length < kept.length - 1 && (yield rest)) kept = rest;
  }
  return kept;
}

/**
 * Answers the questions of a search, until it ends or `isOver` returns true.
 * @param ask also gets the questions that follow if no candidate fails, which is the usual case
 */
export function* follow<T>(
  begin: () => Search<T>,
  ask: (value: T, upcoming: () => Iterable<T>) => Task<boolean>,
  isOver = () => false,
): Task<T> {
  const answers: boolean[] = [];
  function* upcoming() {
    const copy = begin();
    copy.next();
    for (const answer of answers) copy.next(answer);
    for (let next = copy.next(false); next.done !== true; next = copy.next(false)) yield next.value;
  }
  const search = begin();
  let asked = search.next();
  while (asked.done !== true && !isOver()) {
    const answer = yield* ask(asked.value, upcoming);
    answers.push(answer);
    asked = search.next(answer);
  }
  return asked.value;
}
