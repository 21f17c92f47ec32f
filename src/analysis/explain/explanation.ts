/**
 * Combines an event's causal chain, the active faults and an explainer's findings into a report.
 */

import type { RunRecord } from '../../history/run';
import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../node/address';
import { onOneLine } from '../../scenario/input-error';
import type { Scenario } from '../../scenario/scenario';
import { chainInWords } from './chain-words';
import { changeInWords } from './change-words';
import { EventTrace } from './event-trace';
import { diagram } from './diagram';
import type { Awaited, Context, Drawing, Explainer, Mark, Part, Told } from './explained';
import { hintSign } from './hint-words';
import { columnAt, LIFE_SIGNS, livesOf } from './node-state';
import { ActiveChanges } from './active-changes';
import { named } from './steps';
import { timeOf } from './times';
import { formatHeadline } from './words';
import { wrapped } from './wrapped';

const CHANGES_SHOWN = 5;
/** Maximum number of causal chain events drawn in the diagram. */
const DRAWN_MAX = 40;

/** Collects the trace of an event during the second pass and renders the explanation. */
export class Explanation {
  readonly trace: EventTrace;

  /**
   * @param chain ids of the event and its causes, latest first
   * @param last id of the event that ends the pass; by default, the event being explained
   */
  constructor(
    private readonly scenario: Scenario,
    private readonly event: SimulationEvent,
    chain: readonly number[],
    private readonly explainer: Explainer,
    last = event.id,
  ) {
    this.trace = new EventTrace(chain, explainer, last);
  }

  /** @param plan the fault plan as resolved up to the end of the pass */
  told(plan: RunRecord['plan']): Told {
    const { event, trace, scenario } = this;
    const changes = new ActiveChanges(plan, trace.changes);
    const { tickMicros } = scenario;
    const context: Context = { scenario, faults: plan.faults, tickMicros, trace, changes };
    const awaited = this.explainer.awaited(context);
    const nodes = this.nodesOf(awaited);
    const title = `${formatHeadline(event, context)} ${awaited.why}`.trimEnd();
    const parts: Part[] = [
      { title: 'Active faults:', lines: this.standingInWords(context, nodes) },
      {
        title: 'Causal chain, latest first:',
        lines: chainInWords(trace.chain, trace.causes, context),
      },
    ];
    const prose = [title, ...[...awaited.parts, ...parts].flatMap(titled)];
    const text = prose.map(onOneLine).flatMap(wrapped);
    if (nodes.length === 0) return { lines: text };
    const drawing = this.drawingOf(awaited, nodes, context);
    return { lines: [...text, '', ...diagram(drawing)], picture: { title, parts, ...drawing } };
  }

  /** Returns the nodes involved, most relevant first. */
  private nodesOf(awaited: Awaited): string[] {
    const own = this.event.node === undefined ? [] : [this.event.node];
    return [
      ...new Set([...own, ...awaited.nodes, ...this.drawn().flatMap(({ node }) => node ?? [])]),
    ];
  }

  /** Returns the most recent part of the causal chain, starting with the event itself. */
  private drawn(): SimulationEvent[] {
    const { chain, causes } = this.trace;
    return chain
      .slice(0, DRAWN_MAX)
      .map((id) => causes.get(id))
      .filter((event) => event !== undefined);
  }

  /** Describes the most recent active faults that affect the given nodes. */
  private standingInWords(context: Context, nodes: readonly string[]): string[] {
    const { event } = this;
    const { changes, tickMicros } = context;
    const addresses = nodes.map((node) => parseAddress(node)!);
    const own = event.kind === 'changed' ? event.step : '';
    const all = changes.touching(event.id, addresses).filter(({ id }) => id !== own);
    const shown = all.slice(-CHANGES_SHOWN).map((step) => {
      const { id, time } = changes.changeOf(step)!;
      return `${changeInWords(step, tickMicros)}, since ${timeOf(time, context)} (event ${id}, ${named(step)})`;
    });
    const more = all.length - shown.length;
    return more > 0
      ? [`... ${more} earlier fault${more === 1 ? '' : 's'} omitted`, ...shown]
      : shown;
  }

  private drawingOf(awaited: Awaited, nodes: readonly string[], context: Context): Drawing {
    const causes = this.drawn();
    // The causal chain can reach back to a node's start, so begin at the explainer's first mark.
    const recent = awaited.marks.filter(({ weight }) => weight < 4);
    const times = (recent.length > 0 ? recent : causes).map(({ time }) => time);
    const first = times.reduce((least, time) => Math.min(least, time), Infinity);
    const ofCauses = causes
      .filter(({ time }) => time >= first)
      .filter((cause, i) => !isNoted(cause, awaited) && !isRepeated(cause, causes[i - 1]))
      .flatMap((cause) => markOf(cause, cause === causes[0] ? 4 : 2, this.trace.causes));
    const ofLives = nodes
      .flatMap((node) => livesOf(node, context))
      .filter(({ time }) => time >= first)
      .flatMap((event) => markOf(event, 3, this.trace.causes));
    const marks = [...ofCauses, ...ofLives, ...awaited.marks];
    const stateAt = (node: string, time: number) => columnAt(node, context, time);
    return { nodes, marks, stateAt, tickMicros: context.tickMicros };
  }
}

function titled({ title, lines }: Part): string[] {
  return lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];
}

/** Detects consecutive firings of a periodic timer, which are drawn only once. */
function isRepeated(event: SimulationEvent, after: SimulationEvent | undefined): boolean {
  if (event.kind !== 'timer' || after?.kind !== 'timer') return false;
  return event.node === after.node && event.timer === after.timer;
}

/** Detects message and operation events, which the explainer's own marks already cover. */
function isNoted({ kind }: SimulationEvent, { marks }: Awaited): boolean {
  return marks.length > 0 && NOTED.includes(kind);
}

const NOTED = ['sent', 'delivered', 'lost', 'dropped', 'answered', 'command', 'invoked'];

const SIGNS: Readonly<Record<string, string>> = {
  ...LIFE_SIGNS,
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
  memoryFull: 'OOM',
  replyForgotten: 'evicted',
  hintDelivered: 'delivered',
  hintExpired: 'expired',
  repairing: 'repair',
  purged: 'purged',
  synced: 'compared',
};

/** @param causes the events of the causal chain, by id */
function markOf(
  event: SimulationEvent,
  weight: Mark['weight'],
  causes: ReadonlyMap<number, SimulationEvent>,
): Mark[] {
  const { kind, node, time } = event;
  if (node === undefined) return [];
  const message = messageOf(event, causes);
  const text = textOf(event, SIGNS[kind] ?? kind);
  return [{ time, node, text, weight, ...(message && { message }) }];
}

function messageOf(
  event: SimulationEvent,
  causes: ReadonlyMap<number, SimulationEvent>,
): Mark['message'] {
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
    case 'answered':
      return `=${event.outcome}`;
    case 'hinted':
      return hintSign(event.home);
    case 'hintDelivered':
    case 'hintExpired':
      return `${hintSign(event.home)} ${sign}`;
    default:
      return 'member' in event ? `${sign}${event.member.slice(1)}` : sign;
  }
}
