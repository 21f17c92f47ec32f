/** Lists the checks of a finished run, and explains the failed ones from its stored history. */

import { explainVerdict } from '../../analysis/explain/explain-check';
import { explainEvent } from '../../analysis/explain/explain-event';
import type { Passes } from '../../analysis/explain/passes';
import type { RenderedExplanation, Section } from '../../analysis/explain/types';
import { explainTest } from '../../course/explain-test';
import type { RunEvaluation } from '../../experiment/run-evaluator';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import type { EventView } from '../../node/base/events';
import type { FailureCause, ViewerCheck, ViewerExplanation } from './protocol';
import { buildSequence } from './sequence';
import { buildStorySequence } from './story-sequence';

/** Number of events replayed before checking whether a pass has seen enough. */
const SLICE_EVENTS = 20_000;
/** The rows of a sequence diagram. Only that of a causal slice can exceed the first screen. */
const ROWS_MAX = { specific: 22, slice: 40 };
const ORDER = ['short', 'unknown', 'good'];
/** Sections that the first screen shows. The others are in the complete report. */
const LEADING_SECTIONS = /^(Why |Disruptions |Active faults|Source of |Latest events of the store)/;

/** A row of the list of checks, and how to explain it if it failed. */
export interface ListedCheck {
  readonly check: ViewerCheck;
  readonly explain: (() => Passes<RenderedExplanation>) | undefined;
}

/** Returns the checks and tests, with failures first. */
export function listChecks({ grade, expected = [] }: RunEvaluation, run: RunRecord): ListedCheck[] {
  const { scenario, counts } = run;
  const tests = (grade?.rows ?? []).map(({ test, purpose, points, of, ...row }): ListedCheck => {
    const hasFailed = points < of;
    const text = `verifies that ${purpose}. ${points} of ${of} points: expected ${row.expected}; found ${row.found}`;
    return {
      check: { name: test, result: hasFailed ? 'short' : 'good', text, hasFailed },
      explain: hasFailed ? () => explainTest(scenario, test) : undefined,
    };
  });
  const checks = expected.map(({ expectation, verdict, isToFail, result }): ListedCheck => {
    const hasFailed = verdict.verdict === 'fail';
    const [first] = verdict.evidence;
    return {
      check: {
        name: verdict.check,
        result: result === 'fail' ? 'short' : result === 'pass' ? 'good' : 'unknown',
        isExpectedToFail: isToFail,
        text: verdict.reason,
        hasFailed,
        event: first === undefined ? undefined : first - 1,
      },
      explain: hasFailed
        ? () => explainVerdict(scenario, verdict, expectation, counts.events)
        : undefined,
    };
  });
  const rank = ({ check }: ListedCheck) => ORDER.indexOf(check.result);
  return [...tests, ...checks].sort((a, b) => rank(a) - rank(b));
}

/** @param event ID of the event whose handler threw */
export function listException(message: string, event: number, run: RunRecord): ListedCheck {
  return {
    check: { name: 'exception', result: 'short', text: message, hasFailed: true },
    explain: () => explainOneEvent(run, event),
  };
}

export function* explainOneEvent(run: RunRecord, id: number): Passes<RenderedExplanation> {
  const found = yield* explainEvent(run.scenario, id);
  return 'lines' in found ? found : { lines: [] };
}

/** Runs an explanation on the stored events, instead of rerunning the simulation. */
export function replayPasses<T>(passes: Passes<T>, history: History, run: RunRecord): T {
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough } = pass.value;
    const on = (event: EventView) => {
      for (const sink of sinks) if (sink.kinds.includes(event.kind)) sink.on(event);
    };
    const all = { kinds: [...new Set(sinks.flatMap(({ kinds }) => kinds))], on };
    for (let from = 0; from < history.length && !isEnough(); from += SLICE_EVENTS)
      history.replayInto(all, from, Math.min(history.length, from + SLICE_EVENTS));
    pass = passes.next(run);
  }
  return pass.value;
}

export function explainFailure(
  { check, explain }: ListedCheck,
  history: History,
  run: RunRecord,
): ViewerExplanation {
  if (history.leftOut > 0) {
    const reason = 'The run is too long to explain here. Use the explain command.';
    return { reason, sections: [], report: [] };
  }
  const { lines, picture, findings, story } = replayPasses(explain!(), history, run);
  if (story !== undefined) {
    const failure = history.at(story.event - 1)!;
    return {
      site: 'source' in failure ? failure.source : undefined,
      reason: withoutIds(story.title),
      sections: [],
      report: lines,
      cause: { event: story.event - 1, from: story.steps[0]!.time, messages: [] },
      sequence: buildStorySequence(story, run.scenario),
    };
  }
  if (picture === undefined || findings === undefined)
    return { reason: '', sections: [], report: lines };
  const { tickMicros } = run.scenario;
  const plan = { faults: run.plan.faults, tickMicros };
  const rowsMax = findings.slice.length === 0 ? ROWS_MAX.specific : ROWS_MAX.slice;
  const sections = findings.sections
    .filter(({ title, lines: all }) => LEADING_SECTIONS.test(title) && all.length > 0)
    .map(({ title, lines: all }) => ({ title: title.slice(0, -1), lines: all.map(withoutIds) }));
  const times = picture.marks.map(({ time, message }) => message?.sentAt ?? time);
  const event = history.at(findings.event - 1)!;
  const cause: FailureCause = {
    event: findings.event - 1,
    from: times.reduce((first, time) => Math.min(first, time), event.time),
    messages: picture.marks.flatMap(({ message }) => (message ? message.id - 1 : [])),
  };
  return {
    reason: withoutIds(picture.title),
    sections: [...sections, ...('operation' in event ? describeQuorums(run) : [])],
    report: lines,
    cause,
    key: findings.key,
    slice: findings.slice,
    sequence: buildSequence({ history, plan, picture, findings, check }, rowsMax),
  };
}

function describeQuorums({ scenario: { cluster } }: RunRecord): Section[] {
  const { replicas, readQuorum, writeQuorum, atomic } = cluster.store!;
  if (cluster.customStore !== undefined || atomic === true) return [];
  const line = `Each key has ${replicas} replicas. By default, a read waits for ${readQuorum} of them and a write for ${writeQuorum}.`;
  return [{ title: 'Quorums', lines: [line] }];
}

/** Removes the IDs of events, requests and steps, which matter only on the command line. */
function withoutIds(text: string): string {
  const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
  const ids = String.raw` \((?:(?:event|request) \d+(?:, step ${quoted})?|step ${quoted})\)`;
  // Quoted keys and values are matched first, so that they stay as they are.
  return text.replace(new RegExp(`(${quoted})|${ids}`, 'g'), '$1');
}
