/** Replays a failed run to collect its story. No other run pays for states and source lines. */

import { sourceOfError } from '../../common/failure-site';
import { toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { Verdict } from '../../history/verdict';
import type { EventView } from '../../host/base/events';
import { isConvergenceCheck, traitsOfCheck } from '../../scenario/model/check-traits';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { consoleOutput } from '../../simulation/leak-guard';
import { RunChecks } from '../checks/run-checks';
import { explainVerdict } from '../explain/explain-check';
import type { Change } from '../explain/format/state-diff';
import type { Passes } from '../explain/passes';
import { type Call, CallGraph } from '../explain/slice/call-graph';
import { watchChanges } from '../explain/slice/state-changes';
import { sectionOf } from '../explain/types';
import { findViolationEnd } from '../explain/violation-end';
import { describeSteps } from './describe-steps';
import { PropertyReader } from './property-reader';
import { isFault, selectCalls } from './select-calls';
import { SourceFinder } from './source-finder';
import { anchorsOf, isLiveness, StuckWatcher, withSources } from './stuck';
import type { Story } from './types';

const PROPERTIES = ['invariants', 'eventually'];
const ANCHORS_MAX = 12;

/** A failed verdict, or an exception with the ID of the event whose handler threw. */
export interface Failure extends Pick<Verdict, 'check' | 'reason' | 'evidence'> {
  readonly thrown?: unknown;
  /** Whether to show the very lines that caused the evidence and sent its inputs. */
  readonly isExact?: boolean;
}

/** @param event ID of the event whose handler threw */
export function crashOf({ message, cause: thrown }: Error, event: number): Failure {
  const [what] = String((thrown as Error | undefined) ?? message).split('\n');
  return { check: 'crash', reason: `The run crashed: ${what!}`, evidence: [event], thrown };
}

/** The built-in store has explanations of its own, even if it runs on a custom protocol. */
export function hasStory({ cluster }: Scenario, check: string): boolean {
  const reads = traitsOfCheck(check)?.reads ?? 'counts';
  const isOfStore = reads !== 'counts' && reads !== 'views';
  return isOfStore ? cluster.customStore !== undefined : pluginsIn(cluster).length > 0;
}

/** Returns undefined unless a check of that name fails. */
export function* storyOfCheck(scenario: Scenario, check: string): Passes<Story | undefined> {
  const checks = new RunChecks(scenario);
  const run = yield { sinks: checks.sinks, isEnough: () => false };
  const { verdicts, expected } = checks.finish(run);
  const all = [...expected, ...verdicts.map((verdict) => ({ verdict, expectation: undefined }))];
  const failed = all.find(({ verdict }) => verdict.check === check && verdict.verdict === 'fail');
  if (failed === undefined) return undefined;
  const story = yield* storyOf(scenario, failed.verdict);
  if (PROPERTIES.includes(check)) return story;
  if (failed.expectation?.check === 'assertion')
    return { ...story, headline: `The assertion failed (${failed.expectation.source})` };
  // The explainer of a built-in check knows what it expected. Its first sentence repeats the event.
  const passes = explainVerdict(scenario, failed.verdict, failed.expectation, run.counts.events);
  let pass = passes.next();
  while (pass.done !== true) pass = passes.next({ ...(yield pass.value), omitsIds: true });
  const [, why] = /\. (.+)\.$/.exec(sectionOf(pass.value, 'headline')?.text ?? '') ?? [];
  return why === undefined ? story : { ...story, headline: `${story.headline}. ${why}` };
}

/** Each pass needs a live run, and must tolerate an exception that ends it. */
export function* storyOf(scenario: Scenario, failure: Failure): Passes<Story> {
  const { check, reason, thrown } = failure;
  const isProperty = PROPERTIES.includes(check);
  const cited = failure.evidence.slice(0, isProperty ? 1 : undefined);
  const isAtEnd = isConvergenceCheck(check) || cited.length === 0;
  let last = isAtEnd ? Infinity : Math.max(...cited);
  if (check === 'eventually' && cited.length > 0) last = yield* findViolationEnd(cited[0]!);
  const watcher = isLiveness(check) ? new StuckWatcher(scenario, last) : undefined;
  const reader = new PropertyReader(cited[0], last);
  const latest = new Map<string, number>();
  const first = watchChanges(
    scenario,
    last,
    () => true,
    (id, { node, changes }) => {
      watcher?.onChange(id, node);
      for (const { path } of changes) latest.set(`${node} ${/^[^.[]*/.exec(path)![0]}`, id);
    },
  );
  const run =
    isProperty || watcher !== undefined || isAtEnd
      ? yield { ...first, sinks: [...first.sinks, reader, ...(watcher ? [watcher] : [])] }
      : undefined;
  const { source = sourceOfError(thrown), reads } = reader.finish();
  const read = reads.flatMap(({ path, values }) =>
    Object.keys(values).flatMap((node) => latest.get(`${node} ${path}`) ?? []),
  );
  const writes = read.length > 0 ? read : [...latest.values()];
  // A property that reads the nodes in turn stops at the one that breaks it.
  const readers = reads.flatMap(({ values }) => Object.keys(values)).reverse();
  const stuck = watcher?.finish(run!, first.states, [
    ...(reason.match(/\bn\d+\b/g) ?? []),
    ...readers,
  ]);
  const { active = [], idle = [] } = stuck ? anchorsOf(stuck) : {};
  const anchors = [
    ...[...(check === 'eventually' ? [] : cited), ...writes.sort((a, b) => b - a)].slice(
      0,
      ANCHORS_MAX,
    ),
    ...active,
  ];

  const graph = new CallGraph([...anchors, ...idle, Math.min(last, run?.counts.events ?? last)]);
  const changes = new Map<number, readonly Change[]>();
  const on = (view: EventView) => {
    // The handler of the last event still has its effects.
    if (view.id <= last || view.cause === last) graph.on(view, () => 0);
    if (view.id < last && !graph.isNear(view.id) && isFault(view))
      graph.begin(toSimulationEvent(view));
  };
  const second = watchChanges(
    scenario,
    last,
    (id) => graph.isNear(id),
    (id, each) => changes.set(id, each.changes),
  );
  const sinks = [{ kinds: EVENT_LEVELS.messages, on }, ...second.sinks];
  const { plan } = yield { ...second, sinks };
  const changesOf = ({ trigger, effects }: Call) =>
    [trigger, ...effects].flatMap(({ id }) => changes.get(id) ?? []);
  const hasChanged = (call: Call) => changesOf(call).length > 0;
  const selected = selectCalls(graph, anchors, hasChanged, scenario, stuck && idle);

  const exact = failure.isExact
    ? cited.flatMap((id) => [id, graph.callOf.get(id)?.input?.id ?? 0])
    : [];
  const finder = new SourceFinder(graph, selected.keys(), exact);
  consoleOutput.listener = finder.onPrint;
  yield { sinks: [finder], isEnough: () => finder.isDone };
  consoleOutput.listener = undefined;
  const { tickMicros } = scenario;
  const context = {
    ...plan,
    tickMicros,
    omitsIds: true,
    graph,
    changesOf,
    finder,
  };
  const { event } = reader;
  const headline =
    event?.kind === 'invariantViolated'
      ? `${event.data.name} failed${event.data.detail && `: ${JSON.stringify(event.data.detail)}`}`
      : reason;
  // The finder sees only lines that complete.
  const steps = describeSteps(selected, context).map((step) =>
    thrown !== undefined && source && step.event === last ? { ...step, source } : step,
  );
  return { headline, source, reads, steps, stuck: stuck && withSources(stuck, steps) };
}
