/** Builds the report on an event or on a check's result, for a simulated or a recorded run. */

import { failureOfCheck, failureOfCrash } from '../../../explain/cause/check-failure';
import { causeSection, stepSections } from '../../../explain/cause/describe-cause';
import {
  type ExplainedVerdict,
  explainSiblings,
  explainVerdict,
} from '../../../explain/explain-check';
import { explainEvent } from '../../../explain/events/explain-event';
import { withoutRepeats } from '../../../explain/model/repeats';
import { checkNamesOf, judgeCheck, type JudgedCheck } from '../../../explain/trace/judge-check';
import type { Moment } from '../../../explain/format/times';
import { EXPLAINED_MAX } from '../../../explain/trace/ancestry';
import { crashOf } from '../../../explain/story/story';
import type { Failure } from '../../../explain/model/story';
import { InputError } from '../../../common/input-error';
import { missingCheckError } from './missing-check';
import { explainTest } from '../../../explain/explain-test';
import { describeMistakes, failureOfTest } from '../../../explain/course/describe-mistakes';
import type { RubricRow } from '../../../course/grade/rubric-row';
import { HANDLER_KINDS } from '../../../application/last-handled';
import { pickCheckToExplain, type RunEvaluation } from '../../../run/run-evaluator';
import type { EventSink, EventView } from '../../../host/base/events';
import type { RunRecord } from '../../../history/run';
import { isHang } from '../../../run/async/guarded-advance';
import { formatFlag } from '../../files/scenario-file';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { OperationCounter } from '../../../analysis/measures/operation-counts';
import { runAndCheck } from '../../../run/run-and-check';
import { analyze } from '../../../run/sources/source';
import { muted } from '../../../run/task';
import { driveCommand, type OnCrash } from '../../runs/drive-command';
import { type ExplainRequest, runPasses } from './request';
import { aboutReduced, type ReducedRun, rerun, type Reruns } from './reduced-run';
import { ASSERTION } from '../../../run/failure-identity';

export interface Report {
  /** What is explained: an event, a check or a course test. */
  readonly what: string;
  /** The flag that selects it, with a space in front. */
  readonly flag: string;
  readonly event?: number;
  /** The paragraphs that precede the explanation. */
  readonly opening?: readonly string[];
  /** A scenario may list several checks of one name. */
  readonly parts: readonly ReportPart[];
  /** An exception or a student's mistake, whose steps the diagram shows. */
  readonly failure?: Failure | undefined;
  /** The exit code of the signal that has cut the reruns short, if one has. */
  readonly exitCode?: number | undefined;
}

export type ReportPart = Pick<ExplainedVerdict, 'explanation'> &
  Partial<ExplainedVerdict> & {
    /** The sentence that follows the explanation, without its period. */
    readonly result: string;
    /** The run that the explanation is about, if reruns have reduced the requested one. */
    readonly reduced?: (ReducedRun & { readonly flag: string }) | undefined;
  };

export function parseEventId(text: string): number {
  return parseIntegerFlag('--event', text, 1, EXPLAINED_MAX);
}

/** @param isLast whether the event's handler is the last that the run calls */
export async function reportEvent(
  request: ExplainRequest,
  id: number,
  isLast = false,
): Promise<Report> {
  // The events before a crash can still be explained.
  let crash = undefined as Error | undefined;
  const passes = explainEvent(request.scenario, id);
  const found = await runPasses(request, passes, (error) => (crash = error));
  if ('events' in found) {
    throw (
      crash ??
      new InputError('--event', `there is no event ${id}: the run has ${found.events} events`)
    );
  }
  const lines = crash ? [`The run crashed: ${crash.message.split('\n')[0]!}`] : [];
  return {
    what: `event ${id}`,
    flag: ` --event ${id}`,
    event: id,
    parts: [{ explanation: [{ role: 'cause', lines }, ...found], result: `Explained event ${id}` }],
    failure: isLast && crash ? crashOf(crash, id) : undefined,
  };
}

export async function reportCheck(request: ExplainRequest, name: string): Promise<Report> {
  const { scenario } = request;
  const all = await runPasses(request, judgeCheck(scenario, name));
  if (all.length === 0) {
    const rows = scenario.rubric ? (await evaluate(request)).grade!.rows : [];
    const row = rows.find(({ test }) => test === name);
    if (row !== undefined) return reportTest(request, row);
    throw missingCheckError(name, [...checkNamesOf(scenario), ...rows.map(({ test }) => test)]);
  }
  const parts: ReportPart[] = [];
  let exitCode: number | undefined;
  for (const judged of all) {
    const failure = request.reruns ? failureOfCheck(judged) : undefined;
    const reruns = failure && (await rerun(request, failure, judged, exitCode));
    exitCode ??= reruns?.exitCode;
    parts.push(await explainPart(request, judged, reruns));
  }
  return { what: name, flag: ` ${formatFlag('check', name)}`, parts, exitCode };
}

async function explainPart(
  whole: ExplainRequest,
  original: JudgedCheck,
  reruns: Reruns | undefined,
): Promise<ReportPart> {
  const { check } = original.verdict;
  const confirmed = reruns && (await judgeReduced(original, reruns));
  const reduced = confirmed && reruns.reduced;
  const request = reduced?.request ?? whole;
  const judged = confirmed ?? original;
  const options = {
    finder: reruns?.finder,
    cure: reruns?.advice ?? [],
    isReduced: reduced !== undefined,
  };
  const hasNoLimit = check === 'availability' && !checkNamesOf(whole.scenario).includes(check);
  const { explanation, cause } = await runPasses(request, explainVerdict(judged, options));
  return {
    explanation: reduced ? aboutReduced(reduced, explanation) : explanation,
    cause,
    // Its evidence must be valid for `--event`.
    verdict: original.verdict,
    result: hasNoLimit
      ? `${check} (the scenario sets no limit): ${judged.verdict.reason}`
      : formatVerdictLine(judged.verdict, request.scenario),
    reduced: reduced && { ...reduced, flag: ` ${formatFlag('check', check)}` },
  };
}

/** A short rerun may be all that has shown the reduced run to fail, so the whole one must agree. */
async function judgeReduced(
  { expectation }: JudgedCheck,
  { finder, reduced }: Reruns,
): Promise<JudgedCheck | undefined> {
  if (reduced === undefined) return undefined;
  const alone = { ...reduced.request.scenario, expect: [expectation], expectFailure: [] };
  let hasCrashed = false as boolean;
  const passes = judgeCheck(alone, expectation.check);
  const judged = (await runPasses(reduced.request, passes, () => (hasCrashed = true)))[0]!;
  return !hasCrashed && failureOfCheck(judged)?.kind === finder.failure.kind ? judged : undefined;
}

/** @param last the event whose handler threw */
async function reportCrash(
  request: ExplainRequest,
  run: RunRecord,
  error: Error,
  last: Moment,
): Promise<Report> {
  if (!request.reruns || isHang(error)) return reportEvent(request, last.id, true);
  const { finder, reduced, exitCode } = await rerun(request, failureOfCrash(run, error, last.time));
  const found = await (reduced
    ? reportFirstProblem(reduced.request)
    : reportEvent(request, last.id, true));
  const isReduced = reduced !== undefined;
  if (finder.all.length === 0 && !isReduced) return { ...found!, exitCode };
  const parts = found!.parts.map((part) => {
    const explanation = [
      causeSection(finder, isReduced),
      ...part.explanation,
      ...stepSections(finder, isReduced),
    ];
    return {
      ...part,
      cause: finder.cause,
      explanation: reduced ? aboutReduced(reduced, explanation) : explanation,
      reduced: reduced && { ...reduced, flag: '' },
    };
  });
  // With `--event`, the command would not look for the cause.
  return { ...found!, what: 'the exception', flag: '', event: last.id, parts, exitCode };
}

async function reportTest(request: ExplainRequest, row: RubricRow): Promise<Report> {
  const { scenario } = request;
  const { test, purpose, points, of, expected, found } = row;
  const hasFailed = points < of;
  const explanation = hasFailed ? await runPasses(request, explainTest(scenario, test)) : [];
  const [mistake = []] = hasFailed
    ? await driveCommand(muted(analyze(request.source(), describeMistakes(scenario, [test]))))
    : [];
  const isDrawn = hasFailed && request.picture !== undefined;
  const result = `${test}: ${points} of ${of} points: ${expected}; found ${found}`;
  return {
    what: test,
    flag: ` ${formatFlag('check', test)}`,
    // The explanation has a table of its own.
    opening: [`This test verifies that ${purpose}.`, ...mistake.slice(0, 1)],
    parts: [{ explanation: withoutRepeats(explanation, mistake[0]), result }],
    failure: isDrawn ? await runPasses(request, failureOfTest(scenario, test)) : undefined,
  };
}

/**
 * Explains what went wrong in a run: its crash, its first failure, its identical siblings, or else
 * its unanswered operations. Returns undefined if there is nothing of the kind.
 */
export async function reportFirstProblem(request: ExplainRequest): Promise<Report | undefined> {
  const { scenario } = request;
  let last: Moment = { id: 0, time: 0 };
  let crash = undefined as Error | undefined;
  const on = ({ id, time }: EventView) => (last = { id, time });
  const sinks = [{ kinds: HANDLER_KINDS, on }];
  const onCrash = (error: Error) => (crash = error);
  const { hasUnanswered, run, ...evaluation } = await evaluate(request, sinks, onCrash);
  if (crash !== undefined) return reportCrash(request, run, crash, last);
  // A failure is worth explaining even if it is listed under `expectFailure`.
  const expected = evaluation.expected?.find(({ verdict }) => verdict.verdict === 'fail');
  const failure = pickCheckToExplain(evaluation)?.name ?? expected?.verdict.check;
  if (failure !== undefined) return reportCheck(request, failure);
  const siblings = await runPasses(request, explainSiblings(scenario));
  if (siblings !== undefined) {
    const parts = [{ explanation: siblings, result: 'No check failed' }];
    return { what: 'the identical siblings', flag: '', parts };
  }
  const gone = evaluation.expected?.find(
    ({ isToFail, verdict }) => isToFail || verdict.check === ASSERTION,
  );
  if (gone === undefined) return hasUnanswered ? reportCheck(request, 'availability') : undefined;
  const line = formatVerdictLine(gone.verdict, scenario);
  throw new InputError(scenario.name, `the run does not reproduce its failure; ${line}`);
}

async function evaluate(
  { scenario, source }: ExplainRequest,
  sinks: readonly EventSink[] = [],
  onCrash?: OnCrash,
): Promise<RunEvaluation & { readonly hasUnanswered: boolean; readonly run: RunRecord }> {
  const operations = new OperationCounter();
  const checked = await driveCommand(
    runAndCheck(scenario, source(onCrash), [...sinks, operations]),
  );
  const { answered, ended } = operations.finish(checked.run).availability;
  return { ...checked.evaluate(), hasUnanswered: answered < ended, run: checked.run };
}
