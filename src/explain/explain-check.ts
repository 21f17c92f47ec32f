/** Explains the verdict of a check: the faults that it needs, what happened, and the evidence. */

import { isExplainable, type Verdict } from '../history/verdict';
import type { Address } from '../host/base/address';
import type { Scenario } from '../scenario/model/scenario';
import { notApplicable } from '../analysis/checks/applicability';
import type { Cause, CauseFinder } from './cause/cause-finder';
import { causeSection, stepSections } from './cause/describe-cause';
import { conflictOf, explainByCheck, explainEvidence } from './checks/check-explainers';
import { DuplicateSiblingsFinder } from './consistency/siblings';
import type { JudgedCheck } from './trace/judge-check';
import { replay, withResults } from '../run/replay';
import type { Task } from '../run/task';
import { explainByTable } from './table/explain-by-table';
import { hasStory, tell, type Telling } from './story/story';
import { type AnySection, type Explanation, headline } from './model/types';

/** A verdict together with its explanation. */
export interface ExplainedVerdict {
  readonly verdict: Verdict;
  /** Undefined unless reruns have looked for the cause. */
  readonly cause: Cause | undefined;
  readonly explanation: Explanation;
}

export interface VerdictOptions {
  /** It has done its reruns, or as many as its caller has waited for. */
  readonly finder?: CauseFinder | undefined;
  /** Whether the verdict is that of the finder's reduced run. */
  readonly isReduced?: boolean;
  readonly cure?: Explanation;
  /** For a membership check, the node to explain. By default, that is the first affected node. */
  readonly about?: Address | undefined;
}

/** Checks that pass despite duplicate siblings. Their explanations report such siblings. */
const ACCEPTS_SIBLINGS = ['acknowledgedWritesSurvive', 'noLostUpdates'];
const NOT_RERUN = 'Cause: not confirmed, because a recording of real nodes cannot be rerun.';

/** Explains one verdict. Every failure has an explanation. */
export function* explainVerdict(
  judged: JudgedCheck,
  { finder, isReduced = false, cure = [], about }: VerdictOptions = {},
): Task<ExplainedVerdict> {
  const { verdict, run } = judged;
  const innocent = isReduced ? undefined : finder?.innocent;
  const found = yield* withResults(findSections(judged, about), { innocent });
  if (!isExplainable(verdict)) return { verdict, cause: undefined, explanation: found };
  const isSummary = ({ role }: AnySection) => role === 'headline' || role === 'cause';
  const summary = found.filter(isSummary);
  const isRecorded = run.scenario.cluster.recorded !== undefined;
  const needs: AnySection = finder
    ? causeSection(finder, isReduced)
    : { role: 'needs', lines: isRecorded ? [NOT_RERUN] : [] };
  if (summary.length === 0) summary.push(headline(`${verdict.check}: ${verdict.reason}.`, ''));
  const explanation: Explanation = [
    needs,
    ...summary,
    ...cure,
    ...(finder ? stepSections(finder, isReduced) : []),
    ...found.filter((section) => !isSummary(section)),
  ];
  return { verdict, cause: finder?.cause, explanation };
}

function* findSections(judged: JudgedCheck, about: Address | undefined): Task<Explanation> {
  const { verdict, expectation } = judged;
  const { scenario } = judged.run;
  const { check } = expectation;
  if (verdict.verdict === 'pass' && check !== 'availability')
    return ACCEPTS_SIBLINGS.includes(check) ? ((yield* explainSiblings(scenario)) ?? []) : [];
  if (notApplicable(check, scenario)) return [];
  const isTold = verdict.verdict === 'fail' && check !== 'appsPass' && hasStory(scenario, check);
  const told = isTold ? yield* tell(scenario, verdict) : undefined;
  const tabled = yield* explainByTable(judged, about);
  if (tabled !== undefined)
    return [...tabled, ...(yield* conflictOf(judged)), ...(told ? [told.section] : [])];
  const sections = withStory(yield* explainByCheck({ ...judged, scenario, about, told }), told);
  const others = [...new Set(verdict.evidence)].slice(1);
  if (others.length === 0 || about !== undefined || check === 'replicasAgree') return sections;
  const before = `Related ${others.length === 1 ? 'event' : 'events'}: ${others.join(', ')}. Use `;
  return [...sections, { role: 'detail', lines: [{ before, after: ' for details.' }] }];
}

/** Makes the steps those of the failure's story, so that every report numbers them alike. */
function withStory(explanation: Explanation, told: Telling | undefined): Explanation {
  if (told === undefined || explanation.includes(told.section)) return explanation;
  const headlineAt = explanation.findIndex(({ role }) => role === 'headline');
  return explanation
    .filter(({ role }) => role !== 'steps')
    .toSpliced(headlineAt + 1, 0, told.section);
}

/** Explains the first read that returned identical siblings, if there is one. */
export function* explainSiblings(scenario: Scenario): Task<Explanation | undefined> {
  if (scenario.cluster.store?.clock !== 'vector') return undefined;
  const finder = new DuplicateSiblingsFinder();
  yield* replay({ sinks: [finder], isEnough: () => finder.event !== undefined });
  return yield* explainEvidence(scenario, finder.event);
}
