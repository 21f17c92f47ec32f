/**
 * The viewer's web worker. It runs the scenario, stores its history and answers queries about it.
 */

import { LinearizableCheck } from '../analysis/checks/store/linearizable';
import { chainSteps } from '../analysis/explain/format/causal-chain';
import { explainEvent } from '../analysis/explain/explain-event';
import type { RenderedExplanation } from '../analysis/explain/types';
import { describeEvent } from '../analysis/explain/format/describe-event';
import { Application } from '../experiment/application';
import { RunEvaluator, type RunEvaluation } from '../experiment/run-evaluator';
import { ownersOf, tokenRangeShares } from '../analysis/summary/ring-load';
import { History } from '../history/history';
import type { RunRecord } from '../history/run';
import { parseAddress } from '../node/base/address';
import { ringOf } from '../node/ring/placement/initial-ring';
import { escapeControlCharacters } from '../common/input-error';
import { addressesOf, ringPlan, type Scenario } from '../scenario/model/scenario';
import { RunRecordBuilder } from '../recording/merge/run-record';
import { readWindow } from '../recording/merge/window';
import { buildColumns } from './data/event-columns';
import { faultBands } from './data/fault-bands';
import { KeyHoldings } from './worker/key-holdings';
import { NodeInspector } from './worker/node-inspector';
import type {
  FailureCause,
  WorkerResponse,
  ViewerOutcome,
  ViewerCheck,
  ViewerConflict,
  ViewerRun,
  WorkerRequest,
} from './worker/protocol';
import { attachPlugins, createPlugins } from '../scenario/builder/plugins';
import { evaluateModule } from './compiled-module';

/** Maximum number of events stored, at about 300 bytes each. */
const HISTORY_EVENTS_MAX = 3_000_000;
/**
 * Number of events processed in one batch. Between batches, the worker reports progress or checks
 * whether an explanation is complete.
 */
const SLICE_EVENTS = 20_000;
/**
 * Maximum number of causes traced back from an event. Chains can be very long, because each firing
 * of a periodic timer is caused by the previous one.
 */
const CAUSES_MAX = 10_000;
const NO_RECORDED_STATE = {
  unavailable: 'To see the state of a recorded node, run: replay --until EVENT',
};

const history = new History('messages', HISTORY_EVENTS_MAX);
let run: RunRecord | undefined;
let keys: KeyHoldings | undefined;
let states: NodeInspector | undefined;

/** The worker's global scope, typed for the messages that it exchanges with the page. */
const page = globalThis as unknown as {
  onmessage: (event: { readonly data: WorkerRequest }) => void;
  postMessage: (message: WorkerResponse, transfer?: ArrayBuffer[]) => void;
};

page.onmessage = ({ data }) => {
  try {
    if ('run' in data) (data.run.recorded === undefined ? runOnce : loadRecorded)(data.run);
    else if ('describe' in data) sendEventDetails(data.describe, data.effects);
    else if ('explain' in data) explain(data.explain);
    else if ('stateOf' in data) {
      const state = states === undefined ? NO_RECORDED_STATE : states.at(data.at, data.stateOf);
      page.postMessage({ nodeState: { node: data.stateOf, state } });
    } else if (run!.scenario.cluster.customStore === undefined) {
      // The key table stays hidden for a custom store, whose replica contents are unknown.
      keys ??= new KeyHoldings(history, run!.scenario);
      page.postMessage({ keys: keys.at(data.keysAt, data.text) });
    }
  } catch (error) {
    page.postMessage({
      problem: escapeControlCharacters(error instanceof Error ? error.message : String(error)),
    });
  }
};

/** Returns the scenario with fresh instances of its plug-ins, so that no state leaks between runs. */
function instantiate({ scenario, modules = {} }: ViewerRun): Scenario {
  const exports = Object.entries(modules).map(
    ([kind, code]) => [kind, evaluateModule(code!)()] as const,
  );
  return attachPlugins(scenario, createPlugins(Object.fromEntries(exports)));
}

function runOnce(given: ViewerRun): void {
  const { seed } = given;
  const scenario = instantiate(given);
  states = new NodeInspector(() => new Application(instantiate(given), seed));
  const evaluator = new RunEvaluator(scenario);
  const linearizable = [...scenario.expect, ...scenario.expectFailure].flatMap((expectation) =>
    expectation.check === 'linearizable' ? new LinearizableCheck(scenario, expectation) : [],
  );
  const recorders = linearizable.map(({ recorder }) => recorder);
  const application = new Application(scenario, seed, [...evaluator.sinks, ...recorders, history]);
  const { fingerprint } = application.simulation.log;
  const prints: number[] = [];
  const on = () => {
    if (prints.length < HISTORY_EVENTS_MAX) prints.push(fingerprint.low32);
  };
  application.simulation.subscribe({ kinds: history.kinds, on });
  while (!application.advance(SLICE_EVENTS)) page.postMessage({ doneTicks: application.now });
  run = application.run();
  const evaluation = evaluator.finish(run);
  const columns = buildColumns(history);
  const outcome: ViewerOutcome = {
    fingerprint: run.fingerprint,
    events: run.counts.events,
    result: evaluation.result,
    summary: evaluation.summary,
    checks: checksOf(evaluation),
    conflict: linearizable.map(conflictOf).find((conflict) => conflict !== undefined),
    faults: faultBands(run.plan.faults, scenario.durationTicks, scenario.tickMicros),
    ring: ringOrder(scenario),
    columns,
    fingerprints: Int32Array.from(prints),
  };
  sendOutcome(outcome);
}

/** Loads the events of a real cluster. Checks are not evaluated, because they need the whole run. */
function loadRecorded({ scenario, recorded }: ViewerRun): void {
  readWindow(
    Uint8Array.from(atob(recorded!.events), (byte) => byte.charCodeAt(0)),
    history,
  );
  run = new RunRecordBuilder().build(scenario, history.length);
  sendOutcome({
    fingerprint: '',
    events: history.length,
    result: 'unknown',
    summary: '',
    checks: [],
    conflict: undefined,
    faults: [],
    ring: ringOrder(scenario),
    columns: buildColumns(history),
    fingerprints: new Int32Array(),
  });
}

function sendOutcome(outcome: ViewerOutcome): void {
  const { at, node, kind, cause, peer, subtype, end, key } = outcome.columns;
  const numbers = [at, node, kind, cause, peer, subtype, end, key, outcome.fingerprints];
  const buffers = numbers.map(({ buffer }) => buffer);
  page.postMessage({ outcome }, buffers);
}

const ORDER = ['short', 'unknown', 'good'];

function checksOf({ grade, expected = [] }: RunEvaluation): ViewerCheck[] {
  const tests = (grade?.rows ?? []).map((row): ViewerCheck => {
    const text = `${row.points} of ${row.of} points: ${row.expected}; found ${row.found}`;
    return { name: row.test, result: row.points === row.of ? 'good' : 'short', text };
  });
  const checks = expected.map(({ verdict, isToFail, result }): ViewerCheck => {
    const { check: name, reason, evidence } = verdict;
    const [first] = evidence;
    const event = first === undefined || first > history.length ? undefined : first - 1;
    const cause = verdict.verdict === 'fail' && event !== undefined ? findCause(event) : undefined;
    const viewerResult = result === 'fail' ? 'short' : result === 'pass' ? 'good' : 'unknown';
    return { name, result: viewerResult, isExpectedToFail: isToFail, text: reason, event, cause };
  });
  return [...tests, ...checks].sort((a, b) => ORDER.indexOf(a.result) - ORDER.indexOf(b.result));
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

/** Returns all nodes, ordered by their first token on the ring. */
function ringOrder({ cluster }: Scenario): number[] {
  const nodes = addressesOf(cluster);
  const ring = ringOf(ringPlan(cluster).space, nodes);
  const primaries = tokenRangeShares(ring).map((arc) => parseAddress(ownersOf(ring, arc, 1)[0]!)!);
  // Append nodes that own no range because all of their tokens collide with other nodes' tokens.
  return [...new Set([...primaries, ...nodes])];
}

function sendEventDetails(index: number, effects: readonly number[]): void {
  const plan = { faults: run!.plan.faults, tickMicros: run!.scenario.tickMicros };
  const event = history.at(index)!;
  const chain = [];
  for (let cause = history.at(event.cause - 1); cause !== undefined;) {
    chain.push(cause);
    if (chain.length === CAUSES_MAX) break;
    cause = history.at(cause.cause - 1);
  }
  const story = {
    event: index,
    text: describeEvent(event, plan),
    causes: chainSteps(chain, plan).map((step) => ({ event: step.event.id - 1, text: step.text })),
    effects: effects.map((effect) => {
      return { event: effect, text: describeEvent(history.at(effect)!, plan) };
    }),
  };
  page.postMessage({ story });
}

function explain(index: number): void {
  page.postMessage({ explained: index, lines: explainFromHistory(index)?.lines ?? [] });
}

function findCause(index: number): FailureCause {
  const marks = explainFromHistory(index)?.picture?.marks ?? [];
  const times = marks.map(({ time, message }) => message?.sentAt ?? time);
  const from = times.reduce((first, time) => Math.min(first, time), history.at(index)!.time);
  const messages = marks.flatMap(({ message }) => (message === undefined ? [] : message.id - 1));
  return { from, messages };
}

/**
 * Explains an event as the `explain` command does, but replays the stored events instead of
 * rerunning the simulation.
 */
function explainFromHistory(index: number): RenderedExplanation | undefined {
  const passes = explainEvent(run!.scenario, index + 1);
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough } = pass.value;
    for (let from = 0; from < history.length && !isEnough(); from += SLICE_EVENTS) {
      const to = Math.min(history.length, from + SLICE_EVENTS);
      for (const sink of sinks) history.replayInto(sink, from, to);
    }
    pass = passes.next(run!);
  }
  return 'lines' in pass.value ? pass.value : undefined;
}

// Without an export, esbuild treats this entry point as CommonJS and wraps every module it imports.
export {};
