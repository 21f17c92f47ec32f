/** Lists the checks of a finished run, and explains the failed ones from its stored history. */

import { explainVerdict } from '../../analysis/explain/explain-check';
import { explainEvent } from '../../analysis/explain/explain-event';
import type { Passes, PassResult } from '../../analysis/explain/passes';
import { type Explanation, listsOf, sectionOf } from '../../analysis/explain/types';
import { crashOf, hasStory, storyOf } from '../../analysis/explain/story/story';
import { formatRead } from '../../analysis/explain/story/format-story';
import { formatStuck } from '../../analysis/explain/story/stuck-text';
import type { Failure, Story } from '../../analysis/explain/story/types';
import { drawStory } from '../diagram/story-diagram';
import { explainTest } from '../../course/explain-test';
import { failureOfTest } from '../../course/mistakes/describe-mistakes';
import type { RunEvaluation } from '../../application/run-evaluator';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import type { EventView } from '../../host/base/events';
import type { NodeInspector } from './node-inspector';
import type {
  FailureCause,
  ViewerCheck,
  ViewerExplanation,
  ViewerSection,
  ViewerStory,
} from './protocol';
import { buildSequence } from './sequence';
import { buildStorySequence } from './story-sequence';
import { formatExplanation, formatLine } from '../../analysis/explain/format-explanation';

/** Number of events replayed before checking whether a pass has seen enough. */
const SLICE_EVENTS = 20_000;
const ORDER = ['fail', 'unknown', 'pass'];

/** A row of the list of checks, and how to explain it if it failed. */
export interface ListedCheck {
  readonly check: ViewerCheck;
  readonly explain: (() => Passes<Explanation>) | undefined;
  /** Absent for a test of the course. */
  readonly failure?: Failure;
}

/** Returns the checks and tests, with failures first. */
export function listChecks({ grade, expected = [] }: RunEvaluation, run: RunRecord): ListedCheck[] {
  const { scenario, counts } = run;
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
      failure: verdict,
      explain: hasFailed
        ? () => explainVerdict(scenario, verdict, expectation, counts.events)
        : undefined,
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

export function* explainOneEvent(run: RunRecord, id: number): Passes<Explanation> {
  const found = yield* explainEvent(run.scenario, id);
  return 'events' in found ? [] : found;
}

/** Runs an explanation on the stored events. Only a pass that inspects nodes needs a rerun. */
export function replayPasses<T>(
  passes: Passes<T>,
  history: History,
  run: PassResult,
  states?: NodeInspector,
): T {
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough } = pass.value;
    const on = (event: EventView) => {
      for (const sink of sinks) if (sink.kinds.includes(event.kind)) sink.on(event);
    };
    const all = { kinds: [...new Set(sinks.flatMap(({ kinds }) => kinds))], on };
    if (sinks.some((sink) => 'afterHandler' in sink)) states?.rerun(pass.value);
    else
      for (let from = 0; from < history.length && !isEnough(); from += SLICE_EVENTS)
        history.replayInto(all, from, Math.min(history.length, from + SLICE_EVENTS));
    pass = passes.next(run);
  }
  return pass.value;
}

export function explainFailure(
  { check, explain, failure: failed }: ListedCheck,
  history: History,
  run: RunRecord,
  states?: NodeInspector,
): ViewerExplanation {
  if (history.leftOut > 0) {
    const reason = 'The run is too long to explain here. Use the explain command.';
    return { reason, sections: [], report: [] };
  }
  const explanation = replayPasses(explain!(), history, { ...run, omitsIds: true }, states);
  const plan = { faults: run.plan.faults, tickMicros: run.scenario.tickMicros };
  const report = formatExplanation(explanation, plan);
  const diagram = sectionOf(explanation, 'diagram', 'calls');
  const failure =
    failed ?? replayPasses(failureOfTest(run.scenario, check.name), history, run, states);
  const story =
    failure && hasStory(run.scenario, failure.check)
      ? formatForPage(replayPasses(storyOf(run.scenario, failure), history, run, states), run)
      : undefined;
  if (diagram === undefined) return { reason: '', sections: [], report, story };
  const reason = sectionOf(explanation, 'headline')!.text;
  const event = history.at(diagram.event - 1)!;
  if (diagram.role === 'calls') {
    const [, file, line] = /^(.*):(\d+)$/.exec('source' in event ? event.source : '') ?? [];
    const site = file === undefined ? undefined : { file, line: Number(line) };
    const cause = { event: event.id - 1, from: diagram.steps[0]!.time, messages: [] };
    return { site, reason, sections: [], report, cause, sequence: buildStorySequence(diagram) };
  }
  const sections = listsOf(explanation, 'cause', 'origin', 'faults').map(({ title, lines }) => {
    return { title: title!, lines: lines.map((line) => formatLine(line, plan)) };
  });
  const slice = listsOf(explanation, 'steps').map(({ role, title, lines }) => {
    return { title: title!, lines: lines.map((line) => formatLine(line, plan, role)) };
  });
  const times = diagram.marks.map(({ time, message }) => message?.sentAt ?? time);
  const cause: FailureCause = {
    event: event.id - 1,
    from: times.reduce((first, time) => Math.min(first, time), event.time),
    messages: diagram.marks.flatMap(({ message }) => (message ? message.id - 1 : [])),
  };
  const sequence = buildSequence({ history, plan, diagram, hasSlice: slice.length > 0, check });
  const all = [...sections, ...('operation' in event ? describeQuorums(run) : [])];
  return { reason, sections: all, report, story, cause, key: diagram.key, slice, sequence };
}

function formatForPage(story: Story, { scenario }: RunRecord): ViewerStory {
  const { steps, reads, stuck } = story;
  const { picture } = drawStory(steps, scenario);
  const stuckLines = stuck ? formatStuck(stuck, scenario) : [];
  return { ...story, picture, readLines: reads.map(formatRead), stuckLines };
}

function describeQuorums({ scenario: { cluster } }: RunRecord): ViewerSection[] {
  const { replicas, readQuorum, writeQuorum, atomic } = cluster.store!;
  if (cluster.customStore !== undefined || atomic === true) return [];
  const line = `Each key has ${replicas} replicas. By default, a read waits for ${readQuorum} of them and a write for ${writeQuorum}.`;
  return [{ title: 'Quorums', lines: [line] }];
}
