/**
 * Combines an event's causal chain, the active faults and an explainer's findings into a report.
 */

import type { RunRecord } from '../../history/run';
import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../node/base/address';
import { escapeControlCharacters } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { formatCausalChain } from './format/causal-chain';
import { describeFault } from './format/describe-fault';
import { EventTrace } from './trace/event-trace';
import { cutAtOtherRequest } from './trace/own-causes';
import { renderDiagram } from './format/diagram';
import type {
  EventAnalysis,
  ExplainContext,
  Drawing,
  Explainer,
  DiagramMark,
  Section,
  RenderedExplanation,
} from './types';
import { hintLabel } from './hints/describe-hints';
import { columnAt, LIFECYCLE_LABELS, lifecycleOf } from './format/node-state';
import { clusterStateSection } from './operations/cluster-state';
import { ActiveFaults } from './trace/active-faults';
import { formatStepName } from './trace/fault-steps';
import { timeOf } from './format/times';
import { formatHeadline } from './format/describe-event';
import { wrapLine } from './format/wrap-line';

const CHANGES_SHOWN = 5;
/** Maximum number of causal chain events drawn in the diagram. */
const DRAWN_MAX = 40;
/** Events that do not depend on the state of the ring or the store. */
const MEMBERSHIP_KINDS = ['joined', 'returned', 'suspected', 'aliveAgain', 'removed', 'left'];

/** Traces an event during the final replay of the run, and renders the explanation. */
export class Explanation {
  readonly trace: EventTrace;

  /**
   * @param chain ids of the event and its causes, latest first
   * @param last id of the event that ends the replay; by default, the event being explained
   */
  constructor(
    private readonly scenario: Scenario,
    private readonly event: SimulationEvent,
    chain: readonly number[],
    private readonly explainer: Explainer,
    last = event.id,
  ) {
    this.trace = new EventTrace(scenario, chain, explainer, last);
  }

  /**
   * Renders the explanation as text and as a diagram.
   * @param plan the faults that were applied up to the end of the replay
   */
  render(plan: RunRecord['plan']): RenderedExplanation {
    const { event, trace, scenario } = this;
    const changes = new ActiveFaults(plan, trace.changes);
    const { tickMicros } = scenario;
    const context: ExplainContext = { scenario, faults: plan.faults, tickMicros, trace, changes };
    const analysis = this.explainer.analyze(context);
    const { chain, lines } = this.chainOf(analysis, context);
    const causes = chain.slice(0, DRAWN_MAX).flatMap((id) => trace.causes.get(id) ?? []);
    const nodes = this.nodesOf(analysis, causes);
    const title = `${formatHeadline(event, context)} ${analysis.why}`.trimEnd();
    const parts: Section[] = [
      ...(scenario.cluster.store === undefined || MEMBERSHIP_KINDS.includes(event.kind)
        ? []
        : [clusterStateSection(nodes, context)]),
      { title: 'Active faults:', lines: this.describeActiveFaults(context, nodes) },
      { title: 'Causal chain, latest first:', lines },
    ];
    const prose = [title, ...[...analysis.parts, ...parts].flatMap(formatSection)];
    const text = prose.map(escapeControlCharacters).flatMap(wrapLine);
    if (nodes.length === 0) return { lines: text };
    const drawing = this.drawingOf(analysis, nodes, causes, context);
    return {
      lines: [...text, '', ...renderDiagram(drawing)],
      picture: { title, parts, ...drawing },
    };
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
    const lines = formatCausalChain(chain, trace.causes, context);
    if (start !== undefined && own !== undefined) {
      const first = formatCausalChain([start.id], new Map([[start.id, start]]), context);
      lines.push('... events shared with other requests omitted', ...first);
    }
    return { chain, lines };
  }

  /** Describes the most recent active faults that affect the given nodes. */
  private describeActiveFaults(context: ExplainContext, nodes: readonly string[]): string[] {
    const { event } = this;
    const { changes, tickMicros } = context;
    const addresses = nodes.map((node) => parseAddress(node)!);
    const own = event.kind === 'changed' ? event.step : '';
    const all = changes.affecting(event.id, addresses).filter(({ id }) => id !== own);
    const shown = all.slice(-CHANGES_SHOWN).map((step) => {
      const { id, time } = changes.changeOf(step)!;
      return `${describeFault(step, tickMicros)}, since ${timeOf(time, context)} (event ${id}, ${formatStepName(step)})`;
    });
    const more = all.length - shown.length;
    return more > 0
      ? [`... ${more} earlier fault${more === 1 ? '' : 's'} omitted`, ...shown]
      : shown;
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
        (cause, i) => !isCoveredByFindings(cause, analysis) && !isRepeated(cause, causes[i - 1]),
      )
      .flatMap((cause) => markOf(cause, cause === causes[0] ? 4 : 2, this.trace.causes));
    const lifecycleMarks = nodes
      .flatMap((node) => lifecycleOf(node, context))
      .filter(({ time }) => time >= first)
      .flatMap((event) => markOf(event, 3, this.trace.causes));
    const marks = [...causeMarks, ...lifecycleMarks, ...analysis.marks];
    const stateAt = (node: string, time: number) => columnAt(node, context, time);
    return { nodes, marks, stateAt, tickMicros: context.tickMicros };
  }
}

function formatSection({ title, lines }: Section): string[] {
  return lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];
}

/**
 * Whether both events are firings of the same timer on the same node. The diagram shows only one of
 * them.
 */
function isRepeated(event: SimulationEvent, after: SimulationEvent | undefined): boolean {
  if (event.kind !== 'timer' || after?.kind !== 'timer') return false;
  return event.node === after.node && event.timer === after.timer;
}

/**
 * Whether to omit an event of the causal chain from the diagram. Message and operation events are
 * omitted if the explainer supplies its own diagram entries, which already show them.
 */
function isCoveredByFindings({ kind }: SimulationEvent, { marks }: EventAnalysis): boolean {
  return marks.length > 0 && COVERED_KINDS.includes(kind);
}

const COVERED_KINDS = ['sent', 'delivered', 'lost', 'dropped', 'answered', 'command', 'invoked'];

const SIGNS: Readonly<Record<string, string>> = {
  ...LIFECYCLE_LABELS,
  timer: '*',
  stored: 'disk',
  diskFailed: 'disk fails',
  storageNewer: 'too new',
  invoked: 'request',
  command: 'request',
  copied: 'copy',
  removed: '-',
  left: '-',
  suspected: '?',
  joined: '+',
  returned: '+',
  aliveAgain: '+',
  changed: 'CHANGED',
  groupStarted: 'group',
  joinTried: 'join',
  handedOff: 'deleted',
  clockSkewed: 'skewed',
  clockRecovered: 'clock ok',
  cacheRead: 'cache',
  cacheFilled: 'cached',
  cacheInvalidated: 'uncached',
  prefetching: 'prefetch',
  memoryFull: 'OOM',
  replyForgotten: 'evicted',
  hintDelivered: 'delivered',
  hintExpired: 'expired',
  repairing: 'repair',
  purged: 'purged',
  synced: 'compared',
};

/**
 * Returns the diagram entry for an event, or nothing if the event did not happen on a node.
 * @param causes the events of the causal chain, by id
 */
function markOf(
  event: SimulationEvent,
  weight: DiagramMark['weight'],
  causes: ReadonlyMap<number, SimulationEvent>,
): DiagramMark[] {
  const { kind, node, time } = event;
  if (node === undefined) return [];
  const message = messageOf(event, causes);
  const text = textOf(event, SIGNS[kind] ?? kind);
  return [{ time, node, text, weight, ...(message && { message }) }];
}

function messageOf(
  event: SimulationEvent,
  causes: ReadonlyMap<number, SimulationEvent>,
): DiagramMark['message'] {
  const { id, time } = event;
  if (event.kind === 'sent') {
    const { node, to } = event;
    return { id, from: node, to, sentAt: time, fate: 'under way', fateAt: time };
  }
  const sent = event.kind === 'delivered' ? causes.get(event.cause) : undefined;
  if (sent?.kind !== 'sent') return undefined;
  const { node, to } = sent;
  return { id: sent.id, from: node, to, sentAt: sent.time, fate: 'arrived', fateAt: time };
}

function textOf(event: SimulationEvent, sign: string): string {
  switch (event.kind) {
    case 'sent':
      return `>${event.to.slice(1)}`;
    case 'delivered':
      return `<${event.from.slice(1)}`;
    case 'completed':
    case 'served':
      return event.outcome;
    case 'crashed':
      return event.ending === undefined ? sign : 'END';
    case 'answered':
      return `=${event.outcome}`;
    case 'hinted':
      return hintLabel(event.home);
    case 'hintDelivered':
    case 'hintExpired':
      return `${hintLabel(event.home)} ${sign}`;
    default:
      return 'member' in event ? `${sign}${event.member.slice(1)}` : sign;
  }
}
