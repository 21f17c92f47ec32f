/** The space-time diagram: one horizontal line per host and one arrow per message. */

import { minIndex } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { appMachines, hostNamesOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { formatTime } from '../../common/time-format';
import { type EventColumns, indexAfter, findInFlight } from '../data/event-columns';
import { formatAxisTime } from '../ui/format';
import type { CausalHighlight } from '../data/causal-highlight';
import { OUTCOME_COLORS, OUTCOMES } from '../data/outcomes';
import { type DrawingContext, prepareCanvas } from '../ui/canvas';
import { type ArrowLabel, drawLabels } from './arrow-labels';
import type { TimeRange } from './fit-range';
import { axisTicks, type TimeScale } from '../ui/time-scale';

/** The user's selection of hosts and events to draw. */
export interface DiagramFilter {
  readonly hosts: readonly number[];
  /**
   * Whether to draw an event. This also applies to the message or operation that the event starts.
   */
  readonly isShown: (event: number) => boolean;
}

/** Maximum number of nodes and clients that the diagram draws, one horizontal line each. */
export const HOSTS_MAX = 40;
/** Maximum number of events drawn. If the time range contains more, the diagram shortens it. */
export const EVENTS_MAX = 6000;
/** A host's name takes this many pixels per character, and a margin. */
const CHARACTER_WIDTH = 7;
const LABEL_MARGIN = 13;
const LABEL_CHARACTERS_MIN = 3;
const AXIS_HEIGHT = 24;
const HEIGHT = 320;
/** Maximum distance in pixels between a click and the event that it selects. */
const CLICK_RADIUS = 16;

/** The visible range: ticks `from` to `to`, and event indexes `first` to `next` (exclusive). */
interface VisibleRange {
  readonly from: number;
  readonly to: number;
  readonly first: number;
  readonly next: number;
}

/** A clickable line segment or point, and the event that it selects. */
interface HitTarget {
  readonly event: number;
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
}

const EVENT_COLORS: Readonly<Record<string, string>> = {
  crashed: 'bad',
  stopped: 'bad',
  diskFailed: 'bad',
  clientCrashed: 'bad',
  removed: 'bad',
  left: 'bad',
  suspected: 'open',
  paused: 'open',
  started: 'good',
  resumed: 'good',
  joined: 'good',
  returned: 'good',
  aliveAgain: 'good',
};
const STOP_KINDS = ['crashed', 'stopped', 'diskFailed', 'storageNewer', 'clientCrashed'];
const START_KINDS = ['started', 'clientStarted'];

export class Diagram {
  private readonly nameOf: (host: number) => string;
  private readonly labelWidth: number;
  private hitTargets: HitTarget[] = [];
  private labels: ArrowLabel[] = [];
  /** The times at which each host started and stopped, by address. */
  private readonly uptimes = new Map<number, { readonly at: number; readonly isUp: boolean }[]>();

  constructor(
    private readonly canvas: HTMLCanvasElement,
    private readonly columns: EventColumns,
    private readonly scenario: Scenario,
  ) {
    this.nameOf = hostNamesOf(scenario);
    const lengths = appMachines(scenario).map(({ name }) => name.length);
    this.labelWidth = LABEL_MARGIN + CHARACTER_WIDTH * Math.max(LABEL_CHARACTERS_MIN, ...lengths);
    const { kinds, kind, node, at } = columns;
    const changes = kinds.map((name) => {
      return START_KINDS.includes(name) ? true : STOP_KINDS.includes(name) ? false : undefined;
    });
    for (let i = 0; i < kind.length; i++) {
      const isUp = changes[kind[i]!];
      if (isUp === undefined) continue;
      this.uptimes.getOrInsert(node[i]!, []).push({ at: at[i]!, isUp });
    }
  }

  /** Draws the diagram and returns the scale that maps ticks to x coordinates. */
  draw(
    moment: number,
    range: TimeRange,
    { hosts: rows, isShown }: DiagramFilter,
    highlight: CausalHighlight | undefined,
  ): TimeScale {
    const window = this.resolveRange(range);
    const row = Math.max(20, Math.min(48, (HEIGHT - AXIS_HEIGHT) / Math.max(1, rows.length)));
    const pen = prepareCanvas(this.canvas, AXIS_HEIGHT + rows.length * row);
    const lines = new Map(rows.map((host, i) => [host, AXIS_HEIGHT + (i + 0.5) * row]));
    const x = scaleLinear([window.from, window.to], [this.labelWidth, pen.width]);
    this.hitTargets = [];
    this.labels = [];
    this.describe(window, rows);
    this.drawAxis(pen, x);
    this.drawHosts(pen, lines, window, x);
    const { context } = pen;
    context.save();
    context.beginPath();
    context.rect(this.labelWidth, 0, pen.width - this.labelWidth, pen.height);
    context.clip();
    const isHighlighted = highlightPredicate(highlight);
    const all = findInFlight(this.columns, window.first);
    for (let i = window.first; i < window.next; i++) if (this.columns.end[i]! >= 0) all.push(i);
    const begun = all.filter(isShown);
    const { node, kind, kinds } = this.columns;
    const sent = kinds.indexOf('sent');
    // Count the operations on each host. Their bars may overlap, so the more there are, the more
    // transparent each bar is drawn.
    const concurrencyByHost = new Map<number, number>();
    for (const i of begun) {
      if (kind[i] !== sent)
        concurrencyByHost.set(node[i]!, (concurrencyByHost.get(node[i]!) ?? 0) + 1);
    }
    for (const i of begun) {
      if (kind[i] === sent) this.drawMessage(pen, i, lines, x, isHighlighted);
      else this.drawOperation(pen, i, lines, x, concurrencyByHost.get(node[i]!)!);
    }
    for (let i = window.first; i < window.next; i++) {
      if (isShown(i) || highlight?.event === i) this.drawEvent(pen, i, lines, x, highlight);
    }
    context.strokeStyle = pen.color('accent');
    context.beginPath();
    context.moveTo(x(moment), AXIS_HEIGHT - 4);
    context.lineTo(x(moment), pen.height);
    context.stroke();
    drawLabels(pen, this.labels, this.labelWidth);
    context.restore();
    return x;
  }

  /** Returns the event nearest to a click, or undefined if none is within `CLICK_RADIUS`. */
  eventNear(x: number, y: number): number | undefined {
    const distances = this.hitTargets.map(({ from, to }) => distanceTo([x, y], from, to));
    const nearest = minIndex(distances);
    return (distances[nearest] ?? CLICK_RADIUS) < CLICK_RADIUS
      ? this.hitTargets[nearest]!.event
      : undefined;
  }

  /** Tells screen readers which time range and hosts are visible. */
  private describe({ from, to }: VisibleRange, hosts: readonly number[]): void {
    const format = (tick: number) => formatTime(Math.floor(tick), this.scenario.tickMicros);
    this.canvas.ariaLabel = `Message diagram from ${format(from)} to ${format(to)}, with ${hosts.map(this.nameOf).join(', ')}. Use the arrow keys to step through its events.`;
  }

  private resolveRange({ middle, length }: TimeRange): VisibleRange {
    const { at } = this.columns;
    for (let half = length / 2; ; half /= 2) {
      // Keep the range within the start and end of the run.
      const last = this.scenario.durationTicks - 2 * half;
      const from = Math.max(0, Math.min(middle - half, last));
      const to = from + 2 * half;
      const first = indexAfter(at, from);
      const next = indexAfter(at, to);
      if (next - first <= EVENTS_MAX || half < 1e-3) {
        return { from, to, first, next: Math.min(next, first + EVENTS_MAX) };
      }
    }
  }

  private drawAxis({ context, color, width, height }: DrawingContext, x: TimeScale): void {
    context.fillStyle = color('muted');
    context.strokeStyle = color('line');
    context.textAlign = 'center';
    context.beginPath();
    for (const tick of axisTicks(x, 120)) {
      if (x(tick) < this.labelWidth + 24 || x(tick) > width - 24) continue;
      context.fillText(formatAxisTime(tick, this.scenario.tickMicros), x(tick), 8);
      context.moveTo(x(tick), AXIS_HEIGHT - 6);
      context.lineTo(x(tick), height);
    }
    context.globalAlpha = 0.5;
    context.stroke();
    context.globalAlpha = 1;
    context.textAlign = 'start';
  }

  /** Draws each host's line, with gaps while the host is down. */
  private drawHosts(
    { context, color }: DrawingContext,
    lines: ReadonlyMap<number, number>,
    { from, to }: VisibleRange,
    x: (at: number) => number,
  ): void {
    for (const [host, y] of lines) {
      context.fillStyle = color('ink');
      context.fillText(this.nameOf(host), 0, y);
      context.strokeStyle = color('muted');
      const uptime = this.uptimes.get(host) ?? [];
      context.beginPath();
      for (const [i, { at, isUp }] of uptime.entries()) {
        const end = Math.min(uptime[i + 1]?.at ?? Infinity, to);
        if (!isUp || end < from || at > to) continue;
        context.moveTo(x(Math.max(at, from)), y);
        context.lineTo(x(end), y);
      }
      context.stroke();
    }
  }

  private drawOperation(
    { context, color }: DrawingContext,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    concurrency: number,
  ): void {
    const { at, node, end, subtype } = this.columns;
    const y = lines.get(node[i]!);
    if (y === undefined) return;
    const from = x(at[i]!);
    const to = x(at[end[i]!]!);
    context.fillStyle = color(OUTCOME_COLORS[OUTCOMES[subtype[end[i]!]! - 1]!]);
    context.globalAlpha = 0.4 / concurrency;
    context.fillRect(from, y - 4, Math.max(2, to - from), 8);
    context.globalAlpha = 1;
  }

  /** Draws a delivered message as an arrow, and a lost or dropped one as a line with a cross. */
  private drawMessage(
    { context, color }: DrawingContext,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    isHighlighted: (event: number) => boolean | undefined,
  ): void {
    const { at, node, peer, kind, kinds, types, subtype, segmentNames } = this.columns;
    const end = this.columns.end[i]!;
    const top = lines.get(node[i]!);
    const bottom = lines.get(peer[i]!);
    if (top === undefined || bottom === undefined) return;
    const highlight = isHighlighted(i) === true && isHighlighted(end) === true;
    const from = x(at[i]!);
    const to = x(at[end]!);
    context.globalAlpha = highlight || isHighlighted(i) === undefined ? 1 : 0.35;
    const arrives = kinds[kind[end]!] === 'delivered';
    // If a message is lost right after it is sent, draw part of the way to the receiver to show its
    // direction.
    const tip =
      arrives || to - from > 8
        ? ([to, bottom] as const)
        : ([from + 8, top + (bottom - top) * 0.4] as const);
    context.strokeStyle = color(arrives ? (highlight ? 'accent' : 'message') : 'bad');
    context.fillStyle = context.strokeStyle;
    context.lineWidth = highlight ? 2 : 1;
    context.beginPath();
    context.moveTo(from, top);
    context.lineTo(...tip);
    context.stroke();
    if (arrives) drawArrowhead(context, [from, top], tip);
    else drawCross(context, tip);
    context.lineWidth = 1;
    context.globalAlpha = 1;
    this.hitTargets.push({ event: end, from: [from, top], to: tip });
    // A message from a node to itself lies on the node's line, where a label would hide events.
    if (top === bottom) return;
    const middle = { x: (from + tip[0]) / 2, y: (top + tip[1]) / 2 };
    const text = segmentNames.get(i) ?? types[subtype[i]!]!;
    this.labels.push({ text, ...middle, isHighlighted: highlight });
  }

  private drawEvent(
    { context, color }: DrawingContext,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    highlight: CausalHighlight | undefined,
  ): void {
    const { at, node, kind, kinds } = this.columns;
    const y = lines.get(node[i]!);
    if (y === undefined) return;
    const name = kinds[kind[i]!]!;
    const left = x(at[i]!);
    const isChosen = highlight?.event === i;
    const isEnd = name === 'lost' || name === 'dropped';
    if (isEnd && !isChosen) return;
    this.hitTargets.push({ event: i, from: [left, y], to: [left, y] });
    if ((name === 'sent' || name === 'delivered') && !isChosen) return;
    const isHighlighted = highlightPredicate(highlight)(i);
    context.globalAlpha = isHighlighted === false ? 0.4 : 1;
    const outcome = OUTCOMES[this.columns.subtype[i]! - 1];
    const own = outcome === undefined ? EVENT_COLORS[name] : OUTCOME_COLORS[outcome];
    context.fillStyle = color(isChosen || isHighlighted === true ? 'accent' : (own ?? 'muted'));
    context.beginPath();
    context.arc(left, y, isChosen ? 6 : own === undefined ? 2 : 4.5, 0, 2 * Math.PI);
    context.fill();
    context.globalAlpha = 1;
  }
}

/**
 * Returns a predicate that tests whether an event is highlighted. If no event is selected, the
 * predicate returns undefined.
 */
function highlightPredicate(
  highlight: CausalHighlight | undefined,
): (event: number) => boolean | undefined {
  if (highlight === undefined) return () => undefined;
  const effects = new Set(highlight.effects);
  return (event) => event === highlight.event || highlight.causes.has(event) || effects.has(event);
}

type Position = readonly [x: number, y: number];

function drawArrowhead(
  context: CanvasRenderingContext2D,
  [x1, y1]: Position,
  [x, y]: Position,
): void {
  const length = Math.hypot(x - x1, y - y1);
  if (length < 8) return;
  const dx = (x - x1) / length;
  const dy = (y - y1) / length;
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(x - 7 * dx + 3 * dy, y - 7 * dy - 3 * dx);
  context.lineTo(x - 7 * dx - 3 * dy, y - 7 * dy + 3 * dx);
  context.fill();
}

function drawCross(context: CanvasRenderingContext2D, [x, y]: Position): void {
  context.beginPath();
  context.moveTo(x - 3, y - 3);
  context.lineTo(x + 3, y + 3);
  context.moveTo(x + 3, y - 3);
  context.lineTo(x - 3, y + 3);
  context.stroke();
}

/** Returns the distance from a point to a line segment. */
function distanceTo([x, y]: Position, [x1, y1]: Position, [x2, y2]: Position): number {
  const dx = x2 - x1;
  const dy = y2 - y1;
  const square = dx * dx + dy * dy;
  const share =
    square === 0 ? 0 : Math.min(1, Math.max(0, ((x - x1) * dx + (y - y1) * dy) / square));
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
