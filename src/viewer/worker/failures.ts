/** Lists the checks of a finished run, and explains the failed ones from its stored history. */

import { CauseFinder } from '../../explain/cause/cause-finder';
import { failureOfCheck } from '../../explain/cause/check-failure';
import { explainVerdict } from '../../explain/explain-check';
import { judgeCheck } from '../../explain/trace/judge-check';
import { explainEvent } from '../../explain/events/explain-event';
import type { Task } from '../../run/task';
import { type Explanation, listsOf, type Section, sectionOf } from '../../explain/model/types';
import { crashOf, hasStory, storyOf } from '../../explain/story/story';
import { formatRead } from '../../explain/render/format-story';
import { formatStuck } from '../../explain/render/stuck-text';
import type { Failure, Story } from '../../explain/model/story';
import { drawSequence, sequenceOfSteps } from '../diagram/story-diagram';
import { explainTest } from '../../explain/explain-test';
import { failureOfTest } from '../../explain/course/describe-mistakes';
import type { RunEvaluation } from '../../run/run-evaluator';
import type { Expectation } from '../../scenario/model/expectation';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import type {
  FailureCause,
  RerunProgress,
  ViewerCheck,
  ViewerExplanation,
  ViewerSection,
  ViewerStory,
} from './protocol';
import { subjectTableOf } from './subject-table';
import { sequenceOf } from './sequence';
import { formatExplanation, formatLine } from '../../explain/render/format-explanation';
import { drive, driveInTurns } from '../../run/drive';
import { analyze, type Source } from '../../run/sources/source';
import { stored } from '../../run/sources/stored';

const ORDER = ['fail', 'unknown', 'pass'];

/** A row of the list of checks, and how to explain it if it failed. */
export interface ListedCheck {
  readonly check: ViewerCheck;
  /** Present for a check of the scenario. */
  readonly expectation?: Expectation;
  /** Present for a course test that failed, and for an exception. */
  readonly explain?: (() => Task<Explanation>) | undefined;
  /** Present for an exception. */
  readonly failure?: Failure;
}

/** Returns the checks and tests, with failures first. */
export function listChecks({ grade, expected = [] }: RunEvaluation, run: RunRecord): ListedCheck[] {
  const { scenario } = run;
  const tests = (grade?.rows ?? []).map(({ test, purpose, points, of, ...row }): ListedCheck => {
    const hasFailed = points < of;
    const text = `verifies that ${purpose}. ${points} of ${of} points: expected ${row.expected}; found ${row.found}`;
    return {
      check: { name: test, result: hasFailed ? 'fail' : 'pass', text, hasFailed, isTest: true },
      explain: hasFailed ? () => explainTest(scenario, test) : undefined,
    };
  });
  const checks = expected.map(({ expectation, verdict, isToFail, result }): ListedCheck => {
    const hasFailed = verdict.verdict === 'fail';
    const [first] = verdict.evidence;
    return {
      check: {
        name: verdict.check,
        result,
        isExpectedToFail: isToFail,
        text: verdict.reason,
        hasFailed,
        event: first === undefined ? undefined : first - 1,
      },
      expectation,
    };
  });
  const rank = ({ check }: ListedCheck) => ORDER.indexOf(check.result);
  return [...tests, ...checks].sort((a, b) => rank(a) - rank(b));
}

/** @param id ID of the event whose handler threw */
export function listException(text: string, error: Error, id: number, run: RunRecord): ListedCheck {
  return {
    check: { name: 'exception', result: 'fail', text, hasFailed: true },
    failure: crashOf(error, id),
    explain: () => explainOneEvent(run, id),
  };
}

export function* explainOneEvent(run: RunRecord, id: number): Task<Explanation> {
  const found = yield* explainEvent(run.scenario, id);
  return 'events' in found ? [] : found;
}

/**
 * Yields before each rerun for the cause. If it is resumed with true, it does no more of them.
 * @param limitTicks the duration of a rerun, which may exceed that of a run that its clients ended
 */
export function* explainFailure(
  { check, explain, expectation, failure: failed }: ListedCheck,
  history: History,
  run: RunRecord,
  live?: Source,
  limitTicks = run.scenario.durationTicks,
): Generator<RerunProgress, ViewerExplanation, boolean> {
  if (history.leftOut > 0) {
    const reason = 'The run is too long to explain here. Use the explain command.';
    return { reason, needs: [], sections: [], report: [] };
  }
  const { scenario } = run;
  const source = stored(history, { ...run, omitsIds: true }, live);
  const replay = <T>(passes: Task<T>) => drive(analyze(source, passes));
  let explanation: Explanation;
  if (expectation === undefined) explanation = replay(explain!());
  else {
    const alone = { ...scenario, expect: [expectation], expectFailure: [] };
    const judged = replay(judgeCheck(alone, expectation.check))[0]!;
    const whole = { ...judged.run, scenario: { ...scenario, durationTicks: limitTicks } };
    const found = failureOfCheck({ ...judged, run: whole });
    const finder = found && new CauseFinder(found);
    if (finder !== undefined) yield* rerun(finder);
    explanation = replay(explainVerdict(judged, { finder })).explanation;
  }
  const report = formatExplanation(explanation, scenario);
  const { text: reason = '' } = sectionOf(explanation, 'headline') ?? {};
  const needs = listsOf(explanation, 'needs', 'costs').map((each) => toViewerSection(each, run));
  const table = failed === undefined ? sectionOf(explanation, 'table') : undefined;
  const last = table?.rows.at(-1);
  if (table !== undefined && last !== undefined) {
    const cause = { event: last.lastEvent - 1, from: last.time, messages: [] };
    const key = table.subject.kind === 'key' ? table.subject.name : undefined;
    return {
      needs,
      report,
      reason,
      sections: [],
      cause,
      key,
      table: subjectTableOf(table, scenario),
    };
  }
  const told = sectionOf(explanation, 'steps');
  // An exception and a student's mistake know more than the event that their explanation is about.
  const failure = check.isTest ? replay(failureOfTest(scenario, check.name)) : failed;
  const isRetold = failure !== undefined && hasStory(scenario, failure.check);
  const own = told?.code === 'built-in' || check.isTest ? undefined : told?.story;
  const story = isRetold ? replay(storyOf(scenario, failure)) : own;
  const sequence = story?.steps.length
    ? sequenceOfSteps(story.steps)
    : replay(sequenceOf(explanation, check.text));
  const picture = sequence && drawSequence(sequence, scenario).picture;
  const shown = { needs, report, picture, story: story && formatForPage(story, run) };
  const diagram = sectionOf(explanation, 'diagram');
  if (diagram === undefined) {
    const first = story?.steps[0];
    const cause = first && {
      event: story.steps.at(-1)!.event - 1,
      from: first.time,
      messages: [],
    };
    return { ...shown, reason: '', sections: [], ...(cause && { cause }) };
  }
  const event = history.at(diagram.event - 1)!;
  const lists = listsOf(explanation, 'cause', 'origin', 'faults');
  const sections = lists.map((each) => toViewerSection(each, run));
  const times = diagram.marks.map(({ time, message }) => message?.sentAt ?? time);
  const cause: FailureCause = {
    event: event.id - 1,
    from: times.reduce((first, time) => Math.min(first, time), event.time),
    messages: diagram.marks.flatMap(({ message }) => (message ? message.id - 1 : [])),
  };
  const all = [...sections, ...('operation' in event ? describeQuorums(run) : [])];
  return { ...shown, reason, sections: all, cause, key: diagram.key };
}

function* rerun(finder: CauseFinder): Generator<RerunProgress, void, boolean> {
  for (const tested of driveInTurns(finder.rerun()))
    if (yield { tested, of: finder.all.length }) return;
}

function toViewerSection({ title = '', lines }: Section, { scenario }: RunRecord): ViewerSection {
  return { title, lines: lines.map((line) => formatLine(line, scenario)) };
}

function formatForPage(story: Story, { scenario }: RunRecord): ViewerStory {
  const { reads, stuck, programs, notes: more = [] } = story;
  const notes = programs
    ? [...more, `${programs}.`]
    : reads.map((read) => formatRead(read, 'The property'));
  return { ...story, notes, stuckLines: stuck ? formatStuck(stuck, scenario) : [] };
}

function describeQuorums({ scenario: { cluster } }: RunRecord): ViewerSection[] {
  const { replicas, readQuorum, writeQuorum, atomic } = cluster.store!;
  if (cluster.customStore !== undefined || atomic === true) return [];
  const line = `Each key has ${replicas} replicas. In this scenario, a read waits for ${readQuorum} of them and a write for ${writeQuorum}.`;
  return [{ title: 'Quorums', lines: [line] }];
}
