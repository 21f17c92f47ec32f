/**
 * Combines an event's causal chain, the active faults and an explainer's findings into a report.
 */

import type { SimulationEvent } from '../../history/event';
import { type Address, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { chainSteps, describeCausalChain, isSameTimer } from '../evidence/causal-chain';
import { describeFault } from '../format/describe-fault';
import { EventTrace } from '../trace/event-trace';
import {
  type EventAnalysis,
  type ExplainContext,
  type Explainer,
  type Explanation,
  headline,
} from '../model/types';
import { lifecycleOf } from '../evidence/node-state';
import { clusterStateSection } from '../operations/cluster-state';
import { withoutRepeats } from '../model/repeats';
import { contextOf } from '../model/context';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import { eventTimeOf, idSuffix, timeOf } from '../format/times';
import { formatHeadline } from '../format/describe-event';
import { findDisruptions } from '../disruptions/disruptions';
import { explainOverload } from '../overload/explain-overload';
import { replay } from '../../run/replay';
import type { Task, PassResult } from '../../run/task';
import { NO_EXPLAINER } from './select-explainer';
import type { Drawing } from '../diagram/model';
import { markOf } from '../diagram/marks';
import { pluralize } from '../../common/pluralize';

const CHANGES_SHOWN = 5;
/** Maximum number of causal chain events drawn in the diagram. */
const DRAWN_MAX = 40;
/** Membership events. Their explanations omit the state of the ring and the store. */
const MEMBERSHIP_KINDS = ['joined', 'returned', 'suspected', 'aliveAgain', 'removed', 'left'];

/** Cluster-wide events. Unless one names a key, its explanation lists every node's disruptions. */
const CLUSTER_KINDS = ['command', 'ringChanged', 'moveRefused', 'scanned'];

/** What an explanation covers besides the event itself. */
export interface Scope {
  /** ID of the event that ends the replay; by default, the event being explained. */
  readonly last?: number | undefined;
  /** The key concerned; by default, the event's own key. */
  readonly key?: string | undefined;
  /** Earlier events that belong to the same failure, oldest first. */
  readonly earlier?: readonly SimulationEvent[];
}

/** Traces an event during the final replay of the run, and builds its explanation. */
export class ExplanationBuilder {
  readonly trace: EventTrace;
  private readonly key: string | undefined;
  /** The nodes that have stored the key or executed an operation on it. */
  private readonly keyHolders = new Set<Address>();

  /** @param chain ids of the event and its causes, latest first */
  constructor(
    private readonly scenario: Scenario,
    private readonly event: SimulationEvent,
    chain: readonly number[],
    private readonly explainer: Explainer,
    private readonly scope: Scope,
  ) {
    this.key = scope.key ?? keyOf(event);
    const on = (view: EventView) => {
      const isHeld = view.kind === 'served' || view.kind === 'copied';
      if (isHeld && view.data.key === this.key) this.keyHolders.add(view.node);
      explainer.on(view);
    };
    this.trace = new EventTrace(scenario, chain, { on }, scope.last ?? event.id);
  }

  /** @param run the run up to the end of the replay */
  *build(run: PassResult): Task<Explanation> {
    const { event, trace, scenario, key } = this;
    const context = contextOf(scenario, run, trace);
    const analysis = this.explainer.analyze(context);
    const { chain, lines } = this.chainOf(analysis, context);
    const causes = chain.slice(0, DRAWN_MAX).flatMap((id) => trace.causes.get(id) ?? []);
    const nodes = this.nodesOf(analysis, causes);
    const since = this.startOf(analysis, causes);
    const isMembership = MEMBERSHIP_KINDS.includes(event.kind);
    // A custom store's replica placement is unknown, so a disruption of any node may matter.
    const isClusterWide =
      scenario.cluster.customStore === undefined
        ? key === undefined && CLUSTER_KINDS.includes(event.kind)
        : !isMembership;
    const hosts = isClusterWide ? undefined : nodes.map((node) => parseAddress(node)!);
    const involved = hosts && [...hosts, ...this.keyHolders];
    const disruptions = findDisruptions({ nodes: involved, since }, context);
    const interval = `from ${timeOf(since, context)} to ${timeOf(trace.now, context)}`;
    // Omit the disruptions of a single tick, or a crash would be listed in its own explanation.
    const isAlone = since === trace.now && analysis.why === '';
    const { parts, steps = [] } = analysis;
    const { store, customStore } = scenario.cluster;
    const isLasting = event.kind === 'propertyChanged' && trace.now > event.time;
    const why = isLasting
      ? `It still did not hold at ${eventTimeOf({ id: trace.last, time: trace.now }, context)}.`
      : analysis.why;
    // An innocent restart may only mark the start of the interval that the reason is about.
    const isIncidental = why !== '' && context.innocent?.has(stepOf(event, context)?.id ?? '');
    // Once reruns have sorted the faults, the cause describes those that matter.
    const active = context.innocent ? [] : this.describeActiveFaults(context, nodes);
    const sections = withoutRepeats([
      isIncidental ? headline('', why) : headline(formatHeadline(event, context), why),
      ...(yield* explainOverload({ nodes: hosts, since }, context)),
      ...(customStore === undefined ? [...parts, ...steps] : [...steps, ...parts]),
      { role: 'faults', title: `Disruptions ${interval}`, lines: isAlone ? [] : disruptions.lines },
      ...(store === undefined || isMembership ? [] : [clusterStateSection(nodes, context)]),
      { role: 'faults', title: 'Active faults', lines: active },
      { role: 'chain', title: 'Causal chain, latest first', lines },
    ]);
    if (nodes.length === 0) return sections;
    const earlier = this.scope.earlier?.map(({ id }) => id) ?? [];
    return sections.concat({
      role: 'diagram',
      ...this.drawingOf(analysis, nodes, causes, context),
      event: event.id,
      last: trace.last,
      since,
      key,
      keyEvents: [...earlier, ...(analysis.events ?? [])],
      chain: causes.map(({ id }) => id),
      disruptions,
    });
  }

  /** Returns the tick at which the interval that the explanation covers begins. */
  private startOf({ marks, start }: EventAnalysis, causes: readonly SimulationEvent[]): number {
    // Ignore marks of weight 4: they include faults that began long before the failure.
    const times = marks.flatMap(({ time, weight, message }) => {
      return message?.sentAt ?? (weight < 4 ? time : []);
    });
    const first =
      start ?? (marks.length > 0 ? undefined : causes.find(({ kind }) => kind === 'command'));
    const events = [this.event, ...(this.scope.earlier ?? []), ...(first ? [first] : [])];
    return [...times, ...events.map(({ time }) => time)].reduce((a, b) => Math.min(a, b));
  }

  /** Returns the nodes involved, most relevant first. */
  private nodesOf(analysis: EventAnalysis, causes: readonly SimulationEvent[]): string[] {
    const own = this.event.node === undefined ? [] : [this.event.node];
    return [...new Set([...own, ...analysis.nodes, ...causes.flatMap(({ node }) => node ?? [])])];
  }

  /** Returns the IDs of the causes to show, starting with the event itself, and their text. */
  private chainOf({ start }: EventAnalysis, context: ExplainContext) {
    const { trace } = this;
    const own = start && cutAtOtherRequest(trace, start);
    const chain = own ?? trace.chain;
    const lines = describeCausalChain(chain, trace.causes, context);
    if (start !== undefined && own !== undefined)
      lines.push('... events shared with other requests omitted', ...chainSteps([start], context));
    return { chain, lines };
  }

  /** Describes the most recent active faults that affect the given nodes. */
  private describeActiveFaults(context: ExplainContext, nodes: readonly string[]): string[] {
    const { event } = this;
    const { changes, tickMicros } = context;
    const addresses = nodes.map((node) => parseAddress(node)!);
    const own = event.kind === 'changed' ? event.step : '';
    const all = changes.affecting(this.trace.last, addresses).filter(({ id }) => id !== own);
    const shown = all.slice(-CHANGES_SHOWN).map((step) => {
      const { id, time } = changes.changeOf(step)!;
      return `${describeFault(step, tickMicros)}, since ${timeOf(time, context)}${idSuffix(`event ${id}, ${formatStepName(step)}`, context)}`;
    });
    const more = all.length - shown.length;
    return more > 0 ? [`... ${pluralize(more, 'earlier fault')} omitted`, ...shown] : shown;
  }

  private drawingOf(
    analysis: EventAnalysis,
    nodes: readonly string[],
    causes: readonly SimulationEvent[],
    context: ExplainContext,
  ): Drawing {
    // Start the diagram at the earliest entry that the explainer found relevant. The causal chain
    // is a poor starting point, because it can reach back to a node's boot.
    const recent = analysis.marks.filter(({ weight }) => weight < 4);
    const times = (recent.length > 0 ? recent : causes).map(({ time }) => time);
    const first = times.reduce((least, time) => Math.min(least, time), Infinity);
    const causeMarks = causes
      .filter(({ time }) => time >= first)
      .filter(
        (cause, i) => !isCoveredByFindings(cause, analysis) && !isSameTimer(cause, causes[i - 1]),
      )
      .flatMap((cause) =>
        markOf(cause, cause === causes[0] ? 4 : 2, this.trace.causes.get(cause.cause)),
      );
    const lifecycleMarks = nodes
      .flatMap((node) => lifecycleOf(node, context))
      .filter(({ time }) => time >= first)
      .flatMap((event) => markOf(event, 3));
    const marks = [...causeMarks, ...lifecycleMarks, ...analysis.marks];
    const stateAt = (node: string, time: number) =>
      this.trace.lifecycles.stateOf(parseAddress(node)!, time);
    return { nodes, marks, stateAt, tickMicros: context.tickMicros };
  }
}

/** Lists the disruptions of a whole run, for a failure that no single event shows. */
export function* explainWholeRun(scenario: Scenario, events: number): Task<Explanation> {
  const trace = new EventTrace(scenario, [], NO_EXPLAINER, events);
  const run = yield* replay({ sinks: [trace], isEnough: () => trace.isComplete });
  const context = contextOf(scenario, run, trace);
  const found = findDisruptions({ nodes: undefined, since: 0 }, context);
  const active = found.faults.flatMap(({ text, start, end }) => {
    return end === undefined ? `${text}, since ${timeOf(start.time, context)}` : [];
  });
  const isQuiet = found.lines.length + active.length === 0;
  const rest = isQuiet ? 'The run had no faults or ring changes.' : '';
  return [
    headline('No single event shows this failure.', rest),
    ...(yield* explainOverload({ nodes: undefined, since: 0 }, context)),
    { role: 'faults', title: 'Disruptions during the run', lines: found.lines },
    { role: 'faults', title: 'Active faults', lines: active },
  ];
}

export function keyOf(event: object | undefined): string | undefined {
  return (event as { readonly key?: string } | undefined)?.key;
}

/**
 * Whether to omit an event of the causal chain from the diagram. Message and operation events are
 * omitted if the explainer draws messages itself.
 */
function isCoveredByFindings({ kind }: SimulationEvent, { marks }: EventAnalysis): boolean {
  return COVERED_KINDS.includes(kind) && marks.some(({ message }) => message !== undefined);
}

const COVERED_KINDS = ['sent', 'delivered', 'lost', 'dropped', 'answered', 'command', 'invoked'];

/**
 * Truncates a causal chain where it reaches another request, which happens because requests share
 * timers and rounds of consensus. Returns undefined if the chain stays within the operation.
 * @param start the event with which the operation began
 */
function cutAtOtherRequest(
  { chain, causes }: EventTrace,
  start: SimulationEvent,
): number[] | undefined {
  if (chain.includes(start.id) || chain.includes(start.cause)) return undefined;
  const kindAt = (i: number) => causes.get(chain[i] ?? 0)?.kind;
  const isOther = (id: number, i: number) =>
    id < start.id ||
    kindAt(i) === 'asked' ||
    kindAt(i) === 'command' ||
    (kindAt(i - 1) === 'timer' && kindAt(i) !== 'timer');
  const end = chain.findIndex(isOther);
  return end < 0 ? [...chain] : chain.slice(0, end);
}
