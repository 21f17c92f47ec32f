/**
 * The viewer's web worker. It runs the scenario, stores its history and answers queries about it.
 */

import { chainSteps } from '../analysis/explain/chain-words';
import { explainEvent } from '../analysis/explain/explain-event';
import type { Told } from '../analysis/explain/explained';
import { whatHappened } from '../analysis/explain/words';
import { Application } from '../experiment/application';
import { Judge, type Judgement } from '../experiment/judge';
import { ownersOf, ringArcs } from '../analysis/summary/ring-load';
import { History } from '../history/history';
import type { RunRecord } from '../history/run';
import { parseAddress } from '../node/address';
import { ringOf } from '../node/ring/ring-of';
import { onOneLine } from '../scenario/input-error';
import { allNodes, ringPlan, type Scenario } from '../scenario/scenario';
import { columnsOf } from './columns';
import { faultBands } from './fault-bands';
import { KeyHoldings } from './key-holdings';
import { NodeStates } from './node-states';
import type {
  FailureCause,
  FromSimulator,
  Outcome,
  ShownCheck,
  ShownRun,
  ToSimulator,
} from './shown-run';

/** Maximum number of events stored, at about 300 bytes each. */
const KEPT_MAX = 3_000_000;
/**
 * Number of events between progress reports, and between checks for the end of an explanation pass.
 */
const SLICE_EVENTS = 20_000;
/** Maximum length of a causal chain. A periodic timer adds one cause per round. */
const CAUSES_MAX = 10_000;

const history = new History('messages', KEPT_MAX);
let run: RunRecord | undefined;
let keys: KeyHoldings | undefined;
let states: NodeStates | undefined;

/** The worker's global scope, typed for the messages that it exchanges with the page. */
const page = globalThis as unknown as {
  onmessage: (event: { readonly data: ToSimulator }) => void;
  postMessage: (message: FromSimulator, transfer?: ArrayBuffer[]) => void;
};

page.onmessage = ({ data }) => {
  try {
    if ('run' in data) runOnce(data.run);
    else if ('describe' in data) tell(data.describe, data.effects);
    else if ('explain' in data) explain(data.explain);
    else if ('stateOf' in data) {
      states ??= new NodeStates(run!);
      const state = states.at(data.at, data.stateOf);
      page.postMessage({ nodeState: { node: data.stateOf, state } });
    } else {
      keys ??= new KeyHoldings(history, run!.scenario);
      page.postMessage({ keys: keys.at(data.keysAt, data.text) });
    }
  } catch (error) {
    page.postMessage({
      problem: onOneLine(error instanceof Error ? error.message : String(error)),
    });
  }
};

function runOnce({ scenario, seed }: ShownRun): void {
  const judge = new Judge(scenario);
  const application = new Application(scenario, seed, [...judge.sinks, history]);
  const { fingerprint } = application.simulation.log;
  const prints: number[] = [];
  const on = () => {
    if (prints.length < KEPT_MAX) prints.push(fingerprint.half);
  };
  application.simulation.subscribe({ kinds: history.kinds, on });
  while (!application.advance(SLICE_EVENTS)) page.postMessage({ doneTicks: application.now });
  run = application.run();
  const judgement = judge.finish(run);
  const columns = columnsOf(history);
  const outcome: Outcome = {
    fingerprint: run.fingerprint,
    events: run.counts.events,
    result: judgement.result,
    inWords: judgement.inWords,
    checks: checksOf(judgement),
    faults: faultBands(run.plan.faults, scenario.durationTicks, scenario.tickMicros),
    ring: ringOrder(scenario),
    columns,
    prints: Int32Array.from(prints),
  };
  const { at, node, kind, cause, peer, word, end, key } = columns;
  const numbers = [at, node, kind, cause, peer, word, end, key, outcome.prints];
  const buffers = numbers.map(({ buffer }) => buffer);
  page.postMessage({ outcome }, buffers);
}

const ORDER = ['short', 'unknown', 'good'];

function checksOf({ grade, expected = [] }: Judgement): ShownCheck[] {
  const tests = (grade?.rows ?? []).map((row): ShownCheck => {
    const text = `${row.points} of ${row.of} points: ${row.expected}; found ${row.found}`;
    return { name: row.test, result: row.points === row.of ? 'good' : 'short', text };
  });
  const checks = expected.map(({ verdict, isToFail, result }): ShownCheck => {
    const { check: name, reason, evidence } = verdict;
    const [first] = evidence;
    const event = first === undefined || first > history.length ? undefined : first - 1;
    const cause = verdict.verdict === 'fail' && event !== undefined ? findCause(event) : undefined;
    const came = result === 'fail' ? 'short' : result === 'pass' ? 'good' : 'unknown';
    return { name, result: came, isExpectedToFail: isToFail, text: reason, event, cause };
  });
  return [...tests, ...checks].sort((a, b) => ORDER.indexOf(a.result) - ORDER.indexOf(b.result));
}

/** Returns all nodes, ordered by their first token on the ring. */
function ringOrder({ cluster }: Scenario): number[] {
  const nodes = allNodes(cluster.nodes);
  const ring = ringOf(ringPlan(cluster).space, nodes);
  const primaries = ringArcs(ring).map((arc) => parseAddress(ownersOf(ring, arc, 1)[0]!)!);
  // Append nodes that own no range because all of their tokens collide with other nodes' tokens.
  return [...new Set([...primaries, ...nodes])];
}

function tell(place: number, effects: readonly number[]): void {
  const plan = { faults: run!.plan.faults, tickMicros: run!.scenario.tickMicros };
  const event = history.at(place)!;
  const chain = [];
  for (let cause = history.at(event.cause - 1); cause !== undefined;) {
    chain.push(cause);
    if (chain.length === CAUSES_MAX) break;
    cause = history.at(cause.cause - 1);
  }
  const story = {
    event: place,
    text: whatHappened(event, plan),
    causes: chainSteps(chain, plan).map((step) => ({ event: step.event.id - 1, text: step.text })),
    effects: effects.map((effect) => {
      return { event: effect, text: whatHappened(history.at(effect)!, plan) };
    }),
  };
  page.postMessage({ story });
}

function explain(place: number): void {
  page.postMessage({ explained: place, lines: explainFromHistory(place)?.lines ?? [] });
}

function findCause(place: number): FailureCause {
  const marks = explainFromHistory(place)?.picture?.marks ?? [];
  const times = marks.map(({ time, message }) => message?.sentAt ?? time);
  const from = times.reduce((first, time) => Math.min(first, time), history.at(place)!.time);
  const messages = marks.flatMap(({ message }) => (message === undefined ? [] : message.id - 1));
  return { from, messages };
}

/** Explains an event as the `explain` command does, but reads the history instead of rerunning. */
function explainFromHistory(place: number): Told | undefined {
  const passes = explainEvent(run!.scenario, place + 1);
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough } = pass.value;
    for (let from = 0; from < history.length && !isEnough(); from += SLICE_EVENTS) {
      const to = Math.min(history.length, from + SLICE_EVENTS);
      for (const sink of sinks) history.show(sink, from, to);
    }
    pass = passes.next(run!);
  }
  return 'lines' in pass.value ? pass.value : undefined;
}
