/** Replays a failed run to collect its story. No other run pays for states and source lines. */

import { toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import { nodeName } from '../../host/base/address';
import { formatSite } from '../../runtime/process-types';
import type { EventView } from '../../host/base/events';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import { hasPlugins, hasPrograms } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { consoleOutput } from '../../simulation/leak-guard';
import { contextOf } from '../model/context';
import type { Change } from '../format/state-diff';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { EventTrace } from '../trace/event-trace';
import type { Steps } from '../model/types';
import { type Call, CallGraph } from '../trace/call-graph';
import { CallRecorder } from './call-recorder';
import { describeSteps, type StepContext } from './describe-steps';
import { type Ending, findEnding } from './ending';
import { CallDescriber } from './describe-calls';
import type { Observation } from './select-steps';
import { marksOf, PassingRuns } from './passing-runs';
import { isFault, selectCalls, type Selection } from './select-calls';
import { ChangeWatcher } from './state-changes';
import { withSources } from './stuck';
import { SystemTrace } from './system-trace';
import type { Failure, Story } from '../model/story';

/** A story as a section of an explanation, with the calls from which it was made. */
export interface Telling {
  readonly section: Steps;
  readonly graph: CallGraph;
  readonly selection: Selection;
}

interface RecordedCalls extends Omit<StepContext, 'records'> {
  readonly seed: string;
  /** Also true of a call that may have changed a large state. `watcher` can then complete `changesOf`. */
  readonly hasChanged: (call: Call) => boolean;
  readonly watcher: ChangeWatcher;
}

/** @param event ID of the event whose handler threw */
export function crashOf({ message, cause: thrown }: Error, event: number): Failure {
  const [what] = String((thrown as Error | undefined) ?? message).split('\n');
  return { check: 'crash', reason: `The run crashed: ${what!}`, evidence: [event], thrown };
}

/** The built-in store has explanations of its own, even if it runs on a custom protocol. */
export function hasStory({ cluster, apps = [] }: Scenario, check: string): boolean {
  if (check === 'appsPass' && hasPrograms({ apps })) return true;
  const reads = traitsOfCheck(check)?.reads ?? 'counts';
  const isOfStore = reads !== 'counts' && reads !== 'views';
  return isOfStore ? cluster.customStore !== undefined : hasPlugins(cluster);
}

export function* storyOf(scenario: Scenario, failure: Failure): Task<Story> {
  return (yield* tell(scenario, failure)).section.story;
}

/** For a plug-in, each pass needs a live run, and must tolerate an exception that ends it. */
export function* tell(scenario: Scenario, failure: Failure): Task<Telling> {
  const ending = yield* findEnding(scenario, failure);
  const { headline, source, reads, stuck, last, isBuiltIn } = ending;
  const context = yield* recordCalls(scenario, ending);
  const { graph, hasChanged, watcher, actsOf } = context;
  const sourcesOf = (call: Call) =>
    context.system
      .sourcesOf(actsOf(call), call.input?.fields()['connection'], call.trigger.id)
      .map(({ turn }) => graph.callOf.get(turn.id));
  const observations = observe(context);
  const passing = new PassingRuns();
  // A check cannot judge a run that an exception has cut short.
  if (observations.length > 0 && failure.thrown === undefined)
    yield* passing.collect(scenario, context.seed, failure.check);
  const observed = { observations, message: failure.reason, passing };
  const selection = selectCalls(graph, ending, { hasChanged, sourcesOf, ...observed }, scenario);
  yield* watcher.resolve([...selection.distances.keys()].flatMap(eventsOf));

  const exact = failure.isExact
    ? failure.evidence.flatMap((id) => [id, graph.callOf.get(id)?.input?.id ?? 0])
    : [];
  const recorder = new CallRecorder(graph, [...selection.distances.keys()], exact);
  if (!isBuiltIn) {
    consoleOutput.listener = recorder.onPrint;
    yield* replay({ sinks: [recorder], isEnough: () => recorder.isDone });
    consoleOutput.listener = undefined;
  }
  // The recorder sees only lines that complete.
  const steps = describeSteps(selection, { ...context, records: recorder.records }).map((step) =>
    failure.thrown !== undefined && source && step.event === last ? { ...step, source } : step,
  );
  const story = { headline, source, reads, steps, stuck: stuck && withSources(stuck, steps) };
  const code = isBuiltIn ? 'built-in' : 'plug-in';
  return { section: { role: 'steps', code, story }, graph, selection };
}

/** Returns what the calls of a plug-in with sockets reveal through their system calls. */
function observe(context: RecordedCalls): Observation<Call>[] {
  const { graph, system, actsOf, hasChanged } = context;
  if (!graph.calls.some((call) => actsOf(call).some(({ name }) => name === 'send'))) return [];
  const describer = new CallDescriber(system, context, nodeName);
  return graph.calls.flatMap((step) => {
    const acts = actsOf(step);
    const turns = eventsOf(step).flatMap((id) => system.turns.get(id) ?? []);
    if (turns.length === 0) return [];
    return {
      step,
      marks: marksOf(turns),
      hasInput: step.input !== undefined,
      shape: acts.map(({ name, site }) => `${name} ${formatSite(site)}`).join(),
      // The states say what a call did with a value, so one that changed nothing is routine.
      values: hasChanged(step) ? describer.valuesOf(acts) : new Set<string>(),
      commits: false,
    };
  });
}

/** Records the faults, and the handler calls near the ending's events with the changes they made. */
function* recordCalls(
  scenario: Scenario,
  { anchors, near, idle, last, eventCount, isBuiltIn }: Ending,
): Task<RecordedCalls> {
  const graph = new CallGraph([...anchors, ...near, ...idle, Math.min(last, eventCount)]);
  const on = (view: EventView) => {
    graph.on(view);
    if (view.id < last && !graph.isNear(view.id) && isFault(view))
      graph.begin(toSimulationEvent(view));
  };
  const trace = new EventTrace(scenario, [], { on }, last);
  // The handler of the last event still has its effects.
  const onLater = (view: EventView) => {
    if (view.cause === last) graph.on(view);
  };
  const changes = new Map<number, readonly Change[]>();
  const watcher = new ChangeWatcher(scenario, last, (own) => changes.set(own.event, own.changes));
  const watching = watcher.pass((id) => graph.isNear(id));
  const later = { kinds: EVENT_LEVELS.messages, on: onLater };
  const system = new SystemTrace((id) => id > last);
  const sinks = [trace, later, ...(isBuiltIn ? [] : [...watching.sinks, system])];
  const run = yield* replay({ sinks, isEnough: () => trace.isComplete });
  const changesOf = (call: Call) => eventsOf(call).flatMap((id) => changes.get(id) ?? []);
  const hasChanged = (call: Call) =>
    eventsOf(call).some((id) => changes.has(id) || watcher.isUnresolved(id));
  const actsOf = (call: Call) => eventsOf(call).flatMap((id) => system.turns.get(id)?.acts ?? []);
  return {
    ...contextOf(scenario, run, trace),
    seed: run.seed,
    omitsIds: true,
    isBuiltIn,
    graph,
    changesOf,
    hasChanged,
    watcher,
    actsOf,
    system,
  };
}

function eventsOf({ trigger, effects }: Call): number[] {
  return [trigger, ...effects].map(({ id }) => id);
}
