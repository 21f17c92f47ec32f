/**
 * The viewer's web worker. It runs the scenario, stores its history and answers queries about it.
 */

import { timedPlanOf } from '../explain/format/times';
import { siteSuffix } from '../common/failure-site';
import { LinearizableCheck } from '../analysis/checks/store/linearizable';
import { chainSteps } from '../explain/evidence/causal-chain';
import { renamerOf, withHostNames } from '../explain/format/host-names';
import { snapshotOf } from '../explain/format/state-diff';
import { formatTime } from '../common/time-format';
import { describeEvent } from '../explain/format/describe-event';
import type { Story } from '../explain/model/story';
import type { Application } from '../application/application';
import { createApplication } from '../application/create-application';
import { HANDLER_KINDS } from '../application/last-handled';
import { History } from '../history/history';
import type { RunRecord } from '../history/run';
import { type Address, isClient, nodeName, parseAddress } from '../host/base/address';
import { escapeControlCharacters } from '../common/input-error';
import { addressesOf, type Scenario } from '../scenario/model/scenario';
import { nodeZonesOf } from '../scenario/sections/zones';
import { RunRecordBuilder } from '../recording/merge/run-record';
import { readWindow } from '../run/history-window';
import { queueLengths } from './data/queue-lengths';
import { buildColumns } from './data/event-columns';
import { stabilizationOf } from './data/stabilization';
import { faultBands, interruptBands, outageBands } from './data/fault-bands';
import { ReactorError } from '../simulation/execution-context';
import {
  explainFailure,
  explainOneEvent,
  listChecks,
  type ListedCheck,
  listException,
} from './worker/failures';
import { builtInCopies, recordedCopies, transparentCopies } from './worker/copies';
import { RecordLog } from './worker/record-log';
import { KeyHoldings } from './worker/key-holdings';
import { placementRuleOf } from './worker/key-placement';
import { scriptedResults } from './worker/captions/scripted-results';
import { pluginRingAt } from './worker/plugin-ring';
import { isTransparent, pluginsIn } from '../scenario/model/cluster-plugins';
import { runsOnlyPlugin } from '../scenario/model/under-test';
import { pluginStateOf } from '../explain/story/state-changes';
import { classOfMessage } from './worker/message-classes';
import { MemberTimers } from './worker/member-timers';
import { hasUnmetCondition, plainWords } from './worker/captions/plain-words';
import { Narrator } from './worker/captions/narrator';
import { NodeInspector } from './worker/node-inspector';
import { type StateTable, tabulate } from './worker/state-table';
import type {
  WorkerResponse,
  ViewerOutcome,
  ViewerConflict,
  ViewerExplanation,
  ViewerRun,
  WorkerRequest,
} from './worker/protocol';
import { attachPlugins, createPlugins } from '../scenario/builder/plugins';
import { withDormantGuard } from '../simulation/leak-guard';
import { definitionIn, PLUGIN_API } from '../plugins/definition/plugin-module';
import { attachPrograms } from '../scenario/builder/programs';
import { asyncDefinition } from '../plugins/loading/async-module';
import { evaluateModule } from '../plugins/loading/compiled-module';
import { Lifecycles } from '../analysis/state/lifecycles';
import { formatExplanation } from '../explain/render/format-explanation';
import type { EventSink } from '../host/base/events';
import { drive } from '../run/drive';
import { runAndCheck } from '../run/run-and-check';
import { simulated } from '../run/sources/simulated';
import { analyze, type Source } from '../run/sources/source';
import { stored } from '../run/sources/stored';
import type { SeededScenario } from '../scenario/model/seeding';

/** Maximum number of events stored, at about 300 bytes each. */
const HISTORY_EVENTS_MAX = 3_000_000;
/** Number of events processed between progress reports. */
const SLICE_EVENTS = 20_000;
/** The number of events after which a pass of an explanation can stop its rerun. */
const PASS_SLICE_EVENTS = 1000;
/**
 * Maximum number of causes traced back from an event. Chains can be very long, because each firing
 * of a periodic timer is caused by the previous one.
 */
const CAUSES_MAX = 10_000;
/** Maximum number of nodes in the table of a custom store's state. */
const STORE_STATES_MAX = 10;
/** In a larger cluster, a failure shows the state of only the nodes involved. */
const ALL_STATES_MAX = 5;
/** The table of states scrolls in the debugger, but elsewhere it displaces a diagram. */
const FIELDS_MAX = { debugger: 40, other: 7 };
const NO_RECORDED_STATE = {
  unavailable: 'To see the state of a recorded node, run: replay --until EVENT',
};

let history = new History('messages', HISTORY_EVENTS_MAX);
let run: RunRecord | undefined;
let keys: KeyHoldings | undefined;
/** Undefined for a recording. */
let records: RecordLog | undefined;
let narrator: Narrator | undefined;
let states: NodeInspector | undefined;
let timers: MemberTimers | undefined;
/** Simulates the run again. Undefined for a recording. */
let live: Source | undefined;
let limitTicks: number | undefined;
let checks: readonly ListedCheck[] = [];
/** The latest request for the explanation of a check. */
let explaining = { skipsReruns: false };

/** The worker's global scope, typed for the messages that it exchanges with the page. */
const page = globalThis as unknown as {
  onmessage: (event: { readonly data: WorkerRequest }) => void;
  postMessage: (message: WorkerResponse, transfer?: ArrayBuffer[]) => void;
};

page.onmessage = ({ data }) => {
  reportingErrors(() => {
    if ('run' in data) (data.run.recorded === undefined ? runOnce : loadRecorded)(data.run);
    else if ('describe' in data) sendEventDetails(data.describe, data.effects);
    else if ('explain' in data) explain(data.explain);
    else if ('explainCheck' in data) explainCheck(data.explainCheck);
    else if ('skipReruns' in data) explaining.skipsReruns = true;
    else if ('narrate' in data) {
      narrator ??= new Narrator(history, run!, timers);
      page.postMessage({ narration: narrator.tell(data) });
    } else if ('storeStatesAt' in data) {
      const nodes = [...new Set([...data.nodes, ...addressesOf(run!.scenario.cluster)])];
      const ring = pluginRingAt(run!.scenario, states!, data.storeStatesAt);
      const table = tabulate(statesAt(data.storeStatesAt, nodes), FIELDS_MAX.other, data.key);
      page.postMessage({ storeStates: table, ring });
    } else if ('stateOf' in data) sendNodeState(data.stateOf, data.at);
    else {
      page.postMessage({ keys: keyHoldings().at(data.keysAt, data.text, data.selected) });
    }
  });
};

function keyHoldings(): KeyHoldings {
  const { scenario } = run!;
  const reader = () => {
    if (records === undefined) return recordedCopies(history);
    return isTransparent(scenario.cluster) ? transparentCopies(states!) : builtInCopies(records);
  };
  return (keys ??= new KeyHoldings(history, scenario, reader()));
}

function reportingErrors(work: () => void): void {
  try {
    work();
  } catch (error) {
    page.postMessage({
      problem: escapeControlCharacters(error instanceof Error ? error.message : String(error)),
    });
  }
}

/** Attaches the code that JSON cannot hold. */
function withCode({ scenario, modules = {}, programs = [] }: ViewerRun): Scenario {
  const definitions: Record<string, unknown> = {};
  const paths: Record<string, string> = {};
  for (const [kind, compiled] of Object.entries(modules)) {
    if (compiled !== undefined && 'runtime' in compiled) {
      definitions[kind] = () => asyncDefinition(compiled);
      paths[kind] = compiled.file;
      continue;
    }
    const factory = evaluateModule(compiled!);
    definitions[kind] = () =>
      withDormantGuard(() =>
        definitionIn(factory((name) => (name === 'ringsim' ? PLUGIN_API : undefined))),
      );
    paths[kind] = compiled!.sources.at(-1)!;
  }
  return attachPlugins(attachPrograms(scenario, programs), createPlugins(definitions, paths));
}

/** The playground reuses workers, so forget any earlier run and stop its explanations. */
function forgetRun(): void {
  history = new History('messages', HISTORY_EVENTS_MAX);
  keys = narrator = undefined;
  explaining = { skipsReruns: false };
}

function runOnce(given: ViewerRun): void {
  forgetRun();
  const { seed } = given;
  const scenario = withCode(given);
  limitTicks = given.limitTicks;
  const durationTicks = limitTicks ?? scenario.durationTicks;
  states = new NodeInspector((sinks) => createApplication(scenario, seed, sinks));
  timers = new MemberTimers(history, scenario, states);
  const options = { sliceEvents: PASS_SLICE_EVENTS, survives: isNodeError };
  const rerun = simulated({ scenario, seed }, options);
  live = ({ variant, ...pass }) =>
    rerun({
      ...pass,
      ...(variant && { variant: { ...variant, scenario: { ...variant.scenario, durationTicks } } }),
    });
  const linearizable = [...scenario.expect, ...scenario.expectFailure].flatMap((expectation) =>
    expectation.check === 'linearizable' ? new LinearizableCheck(scenario, expectation) : [],
  );
  const recorders = linearizable.map(({ recorder }) => recorder);
  const lifecycles = new Lifecycles();
  const prints: number[] = [];
  const sinks = [...recorders, lifecycles, history];
  const { application, evaluate, ...played } = runWithProgress({ scenario, seed }, sinks, prints);
  const error = played.error as ReactorError | undefined;
  run = played.run;
  const evaluation = error === undefined ? evaluate() : undefined;
  const message =
    given.exception?.message ?? escapeControlCharacters((error?.message ?? '') + siteSuffix(error));
  checks = evaluation
    ? listChecks(evaluation, run)
    : [listException(message, error!, lastHandled(), run)];
  const columns = buildColumns(history);
  const conflicts = evaluation === undefined ? [] : linearizable.map(conflictOf);
  const outcome: RunResults = {
    fingerprint: run.fingerprint,
    events: run.counts.events,
    result: evaluation ? evaluation.result : 'fail',
    summary: evaluation?.summary ?? 'stopped with an exception',
    checks: checks.map(({ check }) => {
      return (check.event ?? 0) < history.length ? check : { ...check, event: undefined };
    }),
    conflict: conflicts.find((conflict) => conflict !== undefined),
    faults: [
      ...faultBands(run.plan.faults, scenario),
      ...outageBands(lifecycles, scenario),
      ...(scenario.apps === undefined ? [] : interruptBands(history, scenario)),
    ]
      .map((band) => ({ ...band, text: renamerOf(scenario)(band.text) }))
      .sort((a, b) => a.from - b.from),
    scripted: scriptedResults(history, run),
    queues: queueLengths(history, scenario),
    stabilization: stabilizationOf(
      history,
      scenario,
      error ? application.now + 1 : (run.counts.ticks ?? scenario.durationTicks),
    ),
    hasPluginState: showsState(scenario.cluster),
    zones: nodeZonesOf(scenario.cluster.zones),
    hasPartialViews: runsOnlyPlugin(scenario.cluster),
    columns,
    fingerprints: Int32Array.from(prints),
  };
  sendOutcome(outcome);
}

const isNodeError = (error: unknown) => error instanceof ReactorError;

/**
 * Runs the simulation to its end, or until a node throws.
 * @param prints receives the fingerprint after each event of the history
 */
function runWithProgress(seeded: SeededScenario, sinks: readonly EventSink[], prints: number[]) {
  let running: Application;
  const onStart = (application: Application) => {
    running = application;
    records = new RecordLog(application, HISTORY_EVENTS_MAX);
    application.subscribe(records);
    const { fingerprint } = application.kernel.log;
    const on = () => {
      if (prints.length < HISTORY_EVENTS_MAX) prints.push(fingerprint.low32);
    };
    application.kernel.subscribe({ kinds: history.kinds, on });
  };
  const update = () => {
    page.postMessage({ doneTicks: running.now });
  };
  const source = simulated(seeded, { sliceEvents: SLICE_EVENTS, survives: isNodeError, onStart });
  return drive(runAndCheck(seeded.scenario, source, sinks), { update, stop: () => undefined });
}

/** Returns the ID of the last event for which a handler was called. */
function lastHandled(): number {
  let id = history.length;
  while (id > 1 && !HANDLER_KINDS.some((kind) => kind === history.at(id - 1)!.kind)) id--;
  return id;
}

/** Loads the events of a real cluster. Checks are not evaluated, because they need the whole run. */
function loadRecorded({ scenario, recorded }: ViewerRun): void {
  readWindow(Uint8Array.fromBase64(recorded!.events), history);
  run = new RunRecordBuilder().build(scenario, history.length);
  sendOutcome({
    fingerprint: '',
    events: history.length,
    result: 'unknown',
    summary: '',
    checks: [],
    conflict: undefined,
    faults: [],
    columns: buildColumns(history),
    fingerprints: new Int32Array(),
  });
}

type RunResults = Omit<ViewerOutcome, 'nodes' | 'messageClasses' | 'placementRule'>;

function sendOutcome(results: RunResults): void {
  const { scenario } = run!;
  const messageClasses = results.columns.types.map((type) => classOfMessage(type, scenario));
  const placementRule = placementRuleOf(history, scenario);
  const outcome = {
    ...results,
    nodes: addressesOf(scenario.cluster),
    messageClasses,
    placementRule,
  };
  const { at, node, kind, cause, peer, subtype, end, key } = outcome.columns;
  const numbers = [at, node, kind, cause, peer, subtype, end, key, outcome.fingerprints];
  const buffers = numbers.map(({ buffer }) => buffer);
  page.postMessage({ outcome }, buffers);
}

function conflictOf(check: LinearizableCheck): ViewerConflict | undefined {
  const timeline = check.timeline();
  if (timeline === undefined) return undefined;
  const rows = timeline.rows.map(({ operation: { event }, ...row }) => ({
    ...row,
    event: event > history.length ? undefined : event - 1,
  }));
  return { ...timeline, rows };
}

function sendEventDetails(index: number, effects: readonly number[]): void {
  const plan = timedPlanOf(run!);
  const event = history.at(index)!;
  const chain = [];
  for (let cause = history.at(event.cause - 1); cause !== undefined;) {
    chain.push(cause);
    if (chain.length === CAUSES_MAX) break;
    cause = history.at(cause.cause - 1);
  }
  const named = (each: typeof event) => withHostNames(each, run!.scenario);
  const rename = (each: typeof event, text: string) =>
    each.kind === 'changed' ? renamerOf(run!.scenario)(text) : text;
  // An operation that timed out or changed nothing has the same verdict here as in its caption.
  const describe = (each: typeof event) =>
    'outcome' in each && (each.outcome === 'unknown' || hasUnmetCondition(each))
      ? plainWords(each, run!)
      : rename(each, describeEvent(named(each), plan));
  const details = {
    event: index,
    text: describe(event),
    fields: snapshotOf({ ...named(event), time: formatTime(event.time, run!.scenario.tickMicros) }),
    causes: chainSteps(chain.map(named), plan).map((step) => ({
      event: step.id - 1,
      text: rename(history.at(step.id - 1)!, step.text),
    })),
    effects: effects.map((effect) => ({ event: effect, text: describe(history.at(effect)!) })),
  };
  page.postMessage({ details });
}

function explain(index: number): void {
  const explanation = drive(analyze(stored(history, run!, live), explainOneEvent(run!, index + 1)));
  page.postMessage({ explained: index, lines: formatExplanation(explanation, run!.scenario) });
}

function sendNodeState(node: Address, events: number): void {
  const whole = states === undefined ? NO_RECORDED_STATE : states.at(events, node);
  const table = timers?.at(events, node);
  const state = table && whole !== undefined ? { ...whole, members: undefined } : whole;
  page.postMessage({ nodeState: { node, state, table } });
}

/** Takes messages between reruns, so that the page can skip them or choose another check. */
function explainCheck(check: number): void {
  const request = (explaining = { skipsReruns: false });
  const work = explainFailure(checks[check]!, history, run!, live, limitTicks);
  const proceed = () => {
    if (request !== explaining) return;
    const step = work.next(request.skipsReruns);
    if (step.done === true) sendFailure(check, step.value);
    else {
      page.postMessage({ reruns: step.value });
      setTimeout(reportingErrors, 0, proceed);
    }
  };
  proceed();
}

function sendFailure(check: number, explanation: ViewerExplanation): void {
  const { cause, story, key } = explanation;
  const hasStates =
    cause !== undefined && story?.programs === undefined && showsState(run!.scenario.cluster);
  const atFailure = (events: number) =>
    tabulate(statesAt(events, addressesOf(run!.scenario.cluster)), FIELDS_MAX.other, key);
  const hasSteps = story !== undefined && story.programs === undefined;
  const tables = hasSteps
    ? tabulateSteps(story, key)
    : hasStates && explanation.table === undefined
      ? [atFailure(cause.event + 1)]
      : [];
  const ring = hasStates ? pluginRingAt(run!.scenario, states!, cause.event + 1) : undefined;
  page.postMessage({ failure: { check, explanation, states: tables, ring } });
}

/** The fields keep their order from step to step: those that were read, then those that change. */
function tabulateSteps({ reads, steps }: Story, key: string | undefined): StateTable[] {
  const changes = steps.flatMap((step) => step.changes);
  const paths = [...reads, ...changes].flatMap(({ path }) => [path, path.split(/[.[]/)[0]!]);
  return steps.map(({ event, lastEvent }) => {
    const nearest = steps.toSorted((a, b) => Math.abs(a.event - event) - Math.abs(b.event - event));
    const nodes = nodesToShow(nearest.map(({ node }) => node));
    return tabulate(statesAt(lastEvent, nodes), FIELDS_MAX.debugger, key, paths);
  });
}

/** @param involved names of hosts, most relevant first */
function nodesToShow(involved: readonly string[]): readonly Address[] {
  const { cluster } = run!.scenario;
  if (cluster.nodes <= ALL_STATES_MAX) return addressesOf(cluster);
  return [...new Set(involved)].flatMap((name) => parseAddress(name) ?? []);
}

/** The state of other protocols is a membership view, which the table of nodes shows. */
function showsState(cluster: Scenario['cluster']): boolean {
  return pluginsIn(cluster).some(
    (each) => each.kind === 'store' || each.ownsNode || each.ringPlace,
  );
}

/** Returns what a plug-in's `inspect()` returns on each node after some number of events. */
function statesAt(events: number, nodes: readonly Address[]): Map<string, unknown> {
  const shown = nodes.filter((node) => !isClient(node)).slice(0, STORE_STATES_MAX);
  const entries = shown
    .sort((a, b) => a - b)
    .map((node) => {
      const state = states!.at(events, node) as object | undefined;
      return [nodeName(node), state && (pluginStateOf(run!.scenario, state) ?? {})] as const;
    });
  return new Map(entries);
}

// Without an export, esbuild treats this entry point as CommonJS and wraps every module it imports.
export {};
