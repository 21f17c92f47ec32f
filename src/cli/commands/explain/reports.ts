/** Builds the report on an event or on a check's result, for a simulated or a recorded run. */

import { causeFinderOf } from '../../../explain/cause/check-failure';
import {
  type ExplainedVerdict,
  explainSiblings,
  explainVerdict,
} from '../../../explain/explain-check';
import { explainEvent } from '../../../explain/explain-event';
import { checkNamesOf, judgeCheck } from '../../../explain/judge-check';
import { EXPLAINED_MAX } from '../../../explain/trace/ancestry';
import { crashOf } from '../../../explain/story/story';
import type { Failure } from '../../../explain/story/types';
import { InputError } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { explainTest } from '../../../explain/course/explain-test';
import { describeMistakes, failureOfTest } from '../../../explain/course/describe-mistakes';
import type { RubricRow } from '../../../course/grade/rubric-row';
import { HANDLER_KINDS } from '../../../application/last-handled';
import { pickCheckToExplain, type RunEvaluation } from '../../../run/run-evaluator';
import type { EventSink, EventView } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { formatFlag } from '../../files/scenario-file';
import type { SingleOutputFile } from '../../files/single-output-file';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { OperationCounter } from '../../../analysis/measures/operation-counts';
import { runAndCheck } from '../../../run/run-and-check';
import { analyze, type Source } from '../../../run/sources/source';
import { muted, type Task } from '../../../run/task';
import { driveCommand, type OnCrash } from '../../runs/drive-command';
import { rerunUntilSignal } from './reruns';

export interface ExplainRequest {
  readonly scenario: Scenario;
  readonly source: (onCrash?: OnCrash) => Source;
  /** Whether to find the cause of a failed check by reruns. */
  readonly reruns: boolean;
  /** The `--svg` file, if requested, and the caption of its diagram. */
  readonly picture: { readonly file: SingleOutputFile; readonly about: string } | undefined;
}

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
  };

export function runPasses<T>(
  { source }: ExplainRequest,
  passes: Task<T>,
  onCrash?: OnCrash,
): Promise<T> {
  return driveCommand(analyze(source(onCrash), passes));
}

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
    ...{ what: `event ${id}`, flag: ` --event ${id}`, event: id },
    parts: [{ explanation: [...found, { lines }], result: `Explained event ${id}` }],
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
    const hint = suggestName(name, [...checkNamesOf(scenario), ...rows.map(({ test }) => test)]);
    throw new InputError('--check', `unknown check ${JSON.stringify(name)}, ${hint}`);
  }
  const finders = all.map((judged) => (request.reruns ? causeFinderOf(judged) : undefined));
  let exitCode: number | undefined;
  for (const finder of finders)
    if (finder !== undefined) exitCode ??= await rerunUntilSignal(finder, request.source());
  const hasNoLimit = name === 'availability' && !checkNamesOf(scenario).includes(name);
  const parts: ReportPart[] = [];
  for (const [i, judged] of all.entries()) {
    const result = hasNoLimit
      ? `${name} (the scenario sets no limit): ${judged.verdict.reason}`
      : formatVerdictLine(judged.verdict, scenario);
    parts.push({ ...(await runPasses(request, explainVerdict(judged, finders[i]))), result });
  }
  return { what: name, flag: ` ${formatFlag('check', name)}`, parts, exitCode };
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
    ...{ what: test, flag: ` ${formatFlag('check', test)}` },
    opening: [`This test verifies that ${purpose}.`, ...mistake],
    parts: [{ explanation, result }],
    failure: isDrawn ? await runPasses(request, failureOfTest(scenario, test)) : undefined,
  };
}

/**
 * Explains what went wrong in a run: its crash, its first failure, its identical siblings, or else
 * its unanswered operations. Returns undefined if there is nothing of the kind.
 */
export async function reportFirstProblem(request: ExplainRequest): Promise<Report | undefined> {
  const { scenario } = request;
  const last = { handled: 0, hasCrashed: false };
  const on = ({ id }: EventView) => (last.handled = id);
  const sinks = [{ kinds: HANDLER_KINDS, on }];
  const { hasUnanswered, ...evaluation } = await evaluate(
    request,
    sinks,
    () => (last.hasCrashed = true),
  );
  if (last.hasCrashed) return reportEvent(request, last.handled, true);
  // A shrunk scenario lists its failure under `expectFailure`.
  const expected = evaluation.expected?.find(({ verdict }) => verdict.verdict === 'fail');
  const failure = pickCheckToExplain(evaluation)?.name ?? expected?.verdict.check;
  if (failure !== undefined) return reportCheck(request, failure);
  const siblings = await runPasses(request, explainSiblings(scenario));
  if (siblings !== undefined) {
    const parts = [{ explanation: siblings, result: 'No check failed' }];
    return { what: 'the identical siblings', flag: '', parts };
  }
  const gone = evaluation.expected?.find(({ isToFail }) => isToFail);
  if (gone === undefined) return hasUnanswered ? reportCheck(request, 'availability') : undefined;
  const line = formatVerdictLine(gone.verdict, scenario);
  throw new InputError(scenario.name, `the run does not reproduce its failure; ${line}`);
}

async function evaluate(
  { scenario, source }: ExplainRequest,
  sinks: readonly EventSink[] = [],
  onCrash?: OnCrash,
): Promise<RunEvaluation & { readonly hasUnanswered: boolean }> {
  const operations = new OperationCounter();
  const checked = await driveCommand(
    runAndCheck(scenario, source(onCrash), [...sinks, operations]),
  );
  const { answered, ended } = operations.finish(checked.run).availability;
  return { ...checked.evaluate(), hasUnanswered: answered < ended };
}
