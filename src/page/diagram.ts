/** The space-time diagram: one horizontal line per host and one arrow per message. */

import { minIndex } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { nodeName } from '../node/address';
import type { Scenario } from '../scenario/scenario';
import { momentInWords } from '../scenario/time-words';
import { type Columns, placeAfter, underWay } from './columns';
import { tickInWords } from './in-words';
import type { Lit } from './lit';
import { OUTCOME_COLORS, OUTCOMES } from './outcomes';
import { type Pen, penOn } from './pen';
import type { Stretch } from './player';
import { namedMoments, type TimeScale } from './time-scale';

/** The user's selection of hosts and events to draw. */
export interface Shown {
  readonly hosts: readonly number[];
  /** Whether to draw an event, and the message or operation that it starts. */
  readonly isShown: (event: number) => boolean;
}

/** Maximum number of host lines. */
export const HOSTS_MAX = 40;
/** Maximum number of events drawn. A time range with more events is narrowed. */
export const EVENTS_MAX = 6000;
const LABELS = 34;
const AXIS = 24;
const HEIGHT = 380;
/** Maximum distance in pixels between a click and the event that it selects. */
const REACH = 16;

/** The visible range: ticks `from` to `to`, and event indexes `first` to `next` (exclusive). */
interface Window {
  readonly from: number;
  readonly to: number;
  readonly first: number;
  readonly next: number;
}

/** A clickable line segment or point, and the event that it selects. */
interface Spot {
  readonly event: number;
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
}

const COLOURS: Readonly<Record<string, string>> = {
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
const ENDS = ['crashed', 'stopped', 'diskFailed', 'storageNewer', 'clientCrashed'];
const STARTS = ['started', 'clientStarted'];

export class Diagram {
  private spots: Spot[] = [];
  /** The times at which each host started and stopped, by address. */
  private readonly lives = new Map<number, { readonly at: number; readonly isUp: boolean }[]>();

  constructor(
    private readonly canvas: HTMLCanvasElement,
    private readonly columns: Columns,
    private readonly scenario: Scenario,
  ) {
    const { kinds, kind, node, at } = columns;
    const changes = kinds.map((name) => {
      return STARTS.includes(name) ? true : ENDS.includes(name) ? false : undefined;
    });
    for (let i = 0; i < kind.length; i++) {
      const isUp = changes[kind[i]!];
      if (isUp === undefined) continue;
      const life = this.lives.get(node[i]!) ?? [];
      life.push({ at: at[i]!, isUp });
      this.lives.set(node[i]!, life);
    }
  }

  /** Draws the diagram and returns the scale that maps ticks to x coordinates. */
  draw(moment: number, seen: Stretch, { hosts, isShown }: Shown, lit: Lit | undefined): TimeScale {
    const window = this.windowOf(seen);
    const rows = hosts.slice(0, HOSTS_MAX);
    const row = Math.max(20, Math.min(48, (HEIGHT - AXIS) / Math.max(1, rows.length)));
    const pen = penOn(this.canvas, AXIS + rows.length * row);
    const lines = new Map(rows.map((host, i) => [host, AXIS + (i + 0.5) * row]));
    const x = scaleLinear([window.from, window.to], [LABELS, pen.width]);
    this.spots = [];
    this.describe(window);
    this.drawAxis(pen, x);
    this.drawHosts(pen, lines, window, x);
    const { context } = pen;
    context.save();
    context.beginPath();
    context.rect(LABELS, 0, pen.width - LABELS, pen.height);
    context.clip();
    const isLit = litAmong(lit);
    const all = underWay(this.columns, window.first);
    for (let i = window.first; i < window.next; i++) if (this.columns.end[i]! >= 0) all.push(i);
    const begun = all.filter(isShown);
    const { node, kind, kinds } = this.columns;
    const sent = kinds.indexOf('sent');
    // Concurrent operations on a host overlap, so their bars share a fixed total opacity.
    const crowds = new Map<number, number>();
    for (const i of begun) {
      if (kind[i] !== sent) crowds.set(node[i]!, (crowds.get(node[i]!) ?? 0) + 1);
    }
    for (const i of begun) {
      if (kind[i] === sent) this.drawMessage(pen, i, lines, x, isLit);
      else this.drawOperation(pen, i, lines, x, crowds.get(node[i]!)!);
    }
    for (let i = window.first; i < window.next; i++) {
      if (isShown(i) || lit?.event === i) this.drawEvent(pen, i, lines, x, lit);
    }
    context.strokeStyle = pen.colour('accent');
    context.beginPath();
    context.moveTo(x(moment), AXIS - 4);
    context.lineTo(x(moment), pen.height);
    context.stroke();
    context.restore();
    return x;
  }

  /** Returns the event nearest to a click, or undefined if none is within `CLICK_RADIUS`. */
  eventNear(x: number, y: number): number | undefined {
    const distances = this.spots.map(({ from, to }) => distanceTo([x, y], from, to));
    const nearest = minIndex(distances);
    return (distances[nearest] ?? REACH) < REACH ? this.spots[nearest]!.event : undefined;
  }

  /** Tells screen readers which time range is visible. */
  private describe({ from, to }: Window): void {
    const format = (tick: number) => momentInWords(Math.floor(tick), this.scenario.tickMicros);
    this.canvas.ariaLabel = `Message diagram from ${format(from)} to ${format(to)}. Use the arrow keys to step through its events.`;
  }

  private windowOf({ middle, length }: Stretch): Window {
    const { at } = this.columns;
    for (let half = length / 2; ; half /= 2) {
      // Keep the range within the start and end of the run.
      const last = this.scenario.durationTicks - 2 * half;
      const from = Math.max(0, Math.min(middle - half, last));
      const to = from + 2 * half;
      const [first, next] = [placeAfter(at, from), placeAfter(at, to)];
      if (next - first <= EVENTS_MAX || half < 1e-3) {
        return { from, to, first, next: Math.min(next, first + EVENTS_MAX) };
      }
    }
  }

  private drawAxis({ context, colour, width, height }: Pen, x: TimeScale): void {
    context.fillStyle = colour('muted');
    context.strokeStyle = colour('line');
    context.textAlign = 'center';
    context.beginPath();
    for (const tick of namedMoments(x, 120)) {
      if (x(tick) < LABELS + 24 || x(tick) > width - 24) continue;
      context.fillText(tickInWords(tick, this.scenario.tickMicros), x(tick), 8);
      context.moveTo(x(tick), AXIS - 6);
      context.lineTo(x(tick), height);
    }
    context.globalAlpha = 0.5;
    context.stroke();
    context.globalAlpha = 1;
    context.textAlign = 'start';
  }

  /** Draws each host's line, with gaps while the host is down. */
  private drawHosts(
    { context, colour }: Pen,
    lines: ReadonlyMap<number, number>,
    { from, to }: Window,
    x: (at: number) => number,
  ): void {
    for (const [host, y] of lines) {
      context.fillStyle = colour('ink');
      context.fillText(nodeName(host), 0, y);
      context.strokeStyle = colour('muted');
      const life = this.lives.get(host) ?? [];
      context.beginPath();
      for (const [i, { at, isUp }] of life.entries()) {
        const end = Math.min(life[i + 1]?.at ?? Infinity, to);
        if (!isUp || end < from || at > to) continue;
        context.moveTo(x(Math.max(at, from)), y);
        context.lineTo(x(end), y);
      }
      context.stroke();
    }
  }

  private drawOperation(
    { context, colour }: Pen,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    crowd: number,
  ): void {
    const { at, node, end, word } = this.columns;
    const y = lines.get(node[i]!);
    if (y === undefined) return;
    const [from, to] = [x(at[i]!), x(at[end[i]!]!)];
    context.fillStyle = colour(OUTCOME_COLORS[OUTCOMES[word[end[i]!]! - 1]!]);
    context.globalAlpha = 0.4 / crowd;
    context.fillRect(from, y - 4, Math.max(2, to - from), 8);
    context.globalAlpha = 1;
  }

  /** Draws a delivered message as an arrow, and a lost or dropped one as a line with a cross. */
  private drawMessage(
    { context, colour }: Pen,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    isLit: (event: number) => boolean | undefined,
  ): void {
    const { at, node, peer, kind, kinds } = this.columns;
    const end = this.columns.end[i]!;
    const top = lines.get(node[i]!);
    const bottom = lines.get(peer[i]!);
    if (top === undefined || bottom === undefined) return;
    const lit = isLit(i) === true && isLit(end) === true;
    const [from, to] = [x(at[i]!), x(at[end]!)];
    context.globalAlpha = lit || isLit(i) === undefined ? 1 : 0.35;
    const arrives = kinds[kind[end]!] === 'delivered';
    // A message that is lost immediately is drawn partway, to show its direction.
    const tip =
      arrives || to - from > 8
        ? ([to, bottom] as const)
        : ([from + 8, top + (bottom - top) * 0.4] as const);
    context.strokeStyle = colour(arrives ? (lit ? 'accent' : 'message') : 'bad');
    context.fillStyle = context.strokeStyle;
    context.lineWidth = lit ? 2 : 1;
    context.beginPath();
    context.moveTo(from, top);
    context.lineTo(...tip);
    context.stroke();
    if (arrives) drawTip(context, [from, top], tip);
    else drawCross(context, tip);
    context.lineWidth = 1;
    context.globalAlpha = 1;
    this.spots.push({ event: end, from: [from, top], to: tip });
  }

  private drawEvent(
    { context, colour }: Pen,
    i: number,
    lines: ReadonlyMap<number, number>,
    x: (at: number) => number,
    lit: Lit | undefined,
  ): void {
    const { at, node, kind, kinds } = this.columns;
    const y = lines.get(node[i]!);
    if (y === undefined) return;
    const name = kinds[kind[i]!]!;
    const left = x(at[i]!);
    const isChosen = lit?.event === i;
    const isEnd = name === 'lost' || name === 'dropped';
    if (isEnd && !isChosen) return;
    this.spots.push({ event: i, from: [left, y], to: [left, y] });
    if ((name === 'sent' || name === 'delivered') && !isChosen) return;
    const isLit = litAmong(lit)(i);
    context.globalAlpha = isLit === false ? 0.4 : 1;
    const outcome = OUTCOMES[this.columns.word[i]! - 1];
    const own = outcome === undefined ? COLOURS[name] : OUTCOME_COLORS[outcome];
    context.fillStyle = colour(isChosen || isLit === true ? 'accent' : (own ?? 'muted'));
    context.beginPath();
    context.arc(left, y, isChosen ? 6 : own === undefined ? 2 : 4.5, 0, 2 * Math.PI);
    context.fill();
    context.globalAlpha = 1;
  }
}

/** Returns a predicate for highlighted events. It returns undefined if nothing is selected. */
function litAmong(lit: Lit | undefined): (event: number) => boolean | undefined {
  if (lit === undefined) return () => undefined;
  const effects = new Set(lit.effects);
  return (event) => event === lit.event || lit.causes.has(event) || effects.has(event);
}

type Place = readonly [x: number, y: number];

function drawTip(context: CanvasRenderingContext2D, [x1, y1]: Place, [x, y]: Place): void {
  const length = Math.hypot(x - x1, y - y1);
  if (length < 8) return;
  const [dx, dy] = [(x - x1) / length, (y - y1) / length];
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(x - 7 * dx + 3 * dy, y - 7 * dy - 3 * dx);
  context.lineTo(x - 7 * dx - 3 * dy, y - 7 * dy + 3 * dx);
  context.fill();
}

function drawCross(context: CanvasRenderingContext2D, [x, y]: Place): void {
  context.beginPath();
  context.moveTo(x - 3, y - 3);
  context.lineTo(x + 3, y + 3);
  context.moveTo(x + 3, y - 3);
  context.lineTo(x - 3, y + 3);
  context.stroke();
}

/** Returns the distance from a point to a line segment. */
function distanceTo([x, y]: Place, [x1, y1]: Place, [x2, y2]: Place): number {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const square = dx * dx + dy * dy;
  const share =
    square === 0 ? 0 : Math.min(1, Math.max(0, ((x - x1) * dx + (y - y1) * dy) / square));
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
