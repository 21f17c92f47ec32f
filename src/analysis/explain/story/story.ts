/** Replays a failed run to collect its story. No other run pays for states and source lines. */

import { toSimulationEvent } from '../../../history/event';
import { EVENT_LEVELS } from '../../../history/history';
import type { EventView } from '../../../host/base/events';
import { traitsOfCheck } from '../../../scenario/model/check-traits';
import { pluginsIn } from '../../../scenario/model/cluster-plugins';
import type { Scenario } from '../../../scenario/model/scenario';
import { consoleOutput } from '../../../simulation/leak-guard';
import { RunChecks } from '../../checks/run-checks';
import { explainVerdict } from '../explain-check';
import type { Change } from '../format/state-diff';
import type { Passes, PassResult } from '../passes';
import { type Call, CallGraph } from './call-graph';
import { watchChanges } from './state-changes';
import { sectionOf } from '../types';
import { describeSteps, type StepContext } from './describe-steps';
import { type Ending, findEnding, PROPERTIES } from './ending';
import { isFault, selectCalls } from './select-calls';
import { SourceFinder } from './source-finder';
import { withSources } from './stuck';
import type { Failure, Story } from './types';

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
  const ending = yield* findEnding(scenario, failure);
  const { headline, source, reads, stuck, last } = ending;
  const { graph, changesOf, plan } = yield* recordCalls(scenario, ending);
  const hasChanged = (call: Call) => changesOf(call).length > 0;
  const selected = selectCalls(graph, ending, hasChanged, scenario);

  const exact = failure.isExact
    ? failure.evidence.flatMap((id) => [id, graph.callOf.get(id)?.input?.id ?? 0])
    : [];
  const finder = new SourceFinder(graph, selected.keys(), exact);
  consoleOutput.listener = finder.onPrint;
  yield { sinks: [finder], isEnough: () => finder.isDone };
  consoleOutput.listener = undefined;

  const { tickMicros } = scenario;
  const context = { ...plan, tickMicros, omitsIds: true, graph, changesOf, finder };
  // The finder sees only lines that complete.
  const steps = describeSteps(selected, context).map((step) =>
    failure.thrown !== undefined && source && step.event === last ? { ...step, source } : step,
  );
  return { headline, source, reads, steps, stuck: stuck && withSources(stuck, steps) };
}

type RecordedCalls = Pick<StepContext, 'graph' | 'changesOf'> & Pick<PassResult, 'plan'>;

/** Records the faults, and the handler calls near the ending's events with the changes they made. */
function* recordCalls(
  scenario: Scenario,
  { anchors, near, idle, last, eventCount }: Ending,
): Passes<RecordedCalls> {
  const graph = new CallGraph([...anchors, ...near, ...idle, Math.min(last, eventCount)]);
  const on = (view: EventView) => {
    // The handler of the last event still has its effects.
    if (view.id <= last || view.cause === last) graph.on(view, () => 0);
    if (view.id < last && !graph.isNear(view.id) && isFault(view))
      graph.begin(toSimulationEvent(view));
  };
  const changes = new Map<number, readonly Change[]>();
  const watching = watchChanges(
    scenario,
    last,
    (id) => graph.isNear(id),
    (id, each) => changes.set(id, each.changes),
  );
  const sinks = [{ kinds: EVENT_LEVELS.messages, on }, ...watching.sinks];
  const { plan } = yield { ...watching, sinks };
  const changesOf = ({ trigger, effects }: Call) =>
    [trigger, ...effects].flatMap(({ id }) => changes.get(id) ?? []);
  return { graph, changesOf, plan };
}
