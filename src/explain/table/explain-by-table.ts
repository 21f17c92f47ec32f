/** Explains a failed check of a plug-in by the table of its key or member. */

import type { Problem } from '../../history/verdict';
import type { Address } from '../../host/base/address';
import type { Task } from '../../run/task';
import { isConvergenceCheck, traitsOfCheck } from '../../scenario/model/check-traits';
import { isGentle } from '../../scenario/model/gentle-faults';
import type { Scenario } from '../../scenario/model/scenario';
import { describeGentleFaults } from '../format/describe-gentle-faults';
import { type AnySection, type Explanation, headline } from '../model/types';
import { formatTable } from '../render/format-table';
import type { JudgedCheck } from '../trace/judge-check';
import { buildTable } from './build-table';
import { type Clues, findFocus } from './focus';

/** The problems of a replica that should have got a copy. */
const SHORTAGES = ['missingCopy', 'oldCopy'];

const UNSHOWN_WRITES =
  'If the store counts hints or unapplied writes, show them in `stored()`, or set `skipChecks: [writesReachQuorum]`.';

/**
 * Returns undefined if the failure is about neither, as that of an invariant or a budget is.
 * @param about the member to explain; by default, the first affected one
 */
export function* explainByTable(
  judged: JudgedCheck,
  about?: Address,
): Task<Explanation | undefined> {
  const { scenario } = judged.run;
  const problem =
    judged.problems.find(({ member }) => (about ?? member) === member) ?? judged.problems[0];
  const clues = problem && cluesOf(judged, problem);
  const focus = clues && (yield* findFocus(scenario, clues));
  if (focus === undefined) return undefined;
  const { table, findings } = yield* buildTable(scenario, focus);
  const what = problem!.description.replace(/^[a-z](?!\d)/, (first) => first.toUpperCase());
  return [
    headline(`${what}.`, (findings.length > 0 ? findings : termsOf(judged)).join(' ')),
    table,
  ];
}

/** Adds the table to the explanation of an event, if that is about a plug-in's key or member. */
export function* withTable(
  found: Explanation,
  scenario: Scenario,
  clues: Clues,
): Task<Explanation> {
  const focus = yield* findFocus(scenario, clues);
  if (focus === undefined) return found;
  const { table, findings } = yield* buildTable(scenario, focus);
  return found.flatMap((section): AnySection | Explanation => {
    if (section.role !== 'headline') return section;
    const [text, why] = [section.text, section.why].map((own) =>
      [own, ...findings].join(' ').trim(),
    );
    return [{ ...section, text: text!, why: why! }, table];
  });
}

/** Returns only the table, as text. It is empty unless the clues lead to a plug-in's key or member. */
export function* tableLines(scenario: Scenario, clues: Clues, linesMax: number): Task<string[]> {
  const focus = yield* findFocus(scenario, clues);
  return focus ? formatTable((yield* buildTable(scenario, focus)).table, scenario, linesMax) : [];
}

function cluesOf(
  { run, verdict: { check, evidence }, expectation }: JudgedCheck,
  problem: Problem,
): Clues | undefined {
  const { key, member, nodes, code } = problem;
  const end = run.scenario.durationTicks - 1;
  if (expectation.check === 'outcome' && evidence.length === 0)
    return {
      key: run.plan.operations.find(({ id }) => id === expectation.operation)?.key,
      evidence,
      tick: end,
    };
  // The explainers of the other checks select an event, which gets its table.
  if ((key ?? member) === undefined && traitsOfCheck(check)?.reads !== 'views') return undefined;
  const [first = 0, second = Infinity] = evidence;
  const isState = isConvergenceCheck(check) || member !== undefined;
  return {
    key,
    member,
    nodes,
    // Later evidence belongs to other problems, unless the problem is a conflict of many operations.
    evidence: check === 'linearizable' ? evidence : evidence.slice(0, second < first ? 2 : 1),
    tick: problem.tick ?? (isState ? end : undefined),
    isCopyOwed: SHORTAGES.includes(code),
  };
}

/** Returns the terms on which the check has judged, if the reader may doubt them. */
function termsOf({ run: { scenario }, expectation, problems }: JudgedCheck): string[] {
  if (expectation.check === 'noFalseRemovals' && !expectation.atMost && isGentle(scenario))
    return [describeGentleFaults(scenario)];
  return problems[0]?.code === 'belowQuorum' ? [UNSHOWN_WRITES] : [];
}
