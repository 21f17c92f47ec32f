/** Draws the messages of a space-time diagram as SVG arrows between host lines. */

import { element, type Markup } from './markup';
import type { DiagramMark } from '../../analysis/explain/diagram/model';

export type DiagramMessage = NonNullable<DiagramMark['message']>;

/** Maps hosts to x coordinates and ticks to y coordinates. */
export interface DiagramLayout {
  readonly bottom: number;
  readonly x: (node: string) => number;
  readonly y: (tick: number) => number;
}

/** Size in pixels of the short arrow that represents a lost message. */
const LOST = { across: 40, down: 11 };
/**
 * Scale of the arrows for in-flight messages, in pixels. A message sent this far above the bottom
 * of the diagram is drawn halfway to its destination, and older messages are drawn closer to it.
 */
const HALF_WAY = 96;

export const ARROW_STYLE = `
.message { stroke: var(--accent); stroke-width: 1.5; }
.late { stroke: var(--open); stroke-dasharray: 6 5; }
.lost { stroke: var(--bad); }
.end-arrived { fill: var(--accent); }
.end-late { fill: var(--open); }
.end-lost { fill: none; stroke: var(--bad); stroke-width: 1.5; }
`;

const HEAD = 'M1 1l8 4l-8 4z';

/** Arrowhead definitions. Include them once per SVG document. */
export const ARROW_ENDS = element(
  'defs',
  {},
  endOf('arrived', HEAD, 9),
  endOf('late', HEAD, 9),
  endOf('lost', 'M1 1l8 8m0 -8l-8 8', 5),
);

function endOf(id: string, d: string, refX: number): Markup {
  const size = { viewBox: '0 0 10 10', refX, refY: 5, markerWidth: 7, markerHeight: 7 };
  const path = element('path', { d, class: `end-${id}` });
  return element('marker', { id, ...size, orient: 'auto' }, path);
}

/**
 * Draws messages as arrows. Undelivered messages that leave a host together in the same direction
 * share an arrow, because their labels would cover each other.
 */
export function drawArrows(messages: readonly DiagramMessage[], layout: DiagramLayout): Markup[] {
  const groups = new Map<number | string, DiagramMessage[]>();
  for (const message of messages) {
    const { id, from, to, fate, sentAt } = message;
    const hasLabel = fate !== 'arrived' && fate !== 'under way';
    const key = hasLabel ? [from, sentAt, layout.x(to) > layout.x(from)].join() : id;
    groups.set(key, [...(groups.get(key) ?? []), message]);
  }
  return [...groups.values()].flatMap((group) => drawArrow(group, layout));
}

function drawArrow(messages: readonly DiagramMessage[], layout: DiagramLayout): Markup[] {
  const { from, to, fate, sentAt, fateAt } = messages[0]!;
  const start = { x1: layout.x(from), y1: layout.y(sentAt) };
  const way = layout.x(to) - start.x1;
  const side = Math.sign(way);
  if (fate === 'arrived') {
    const end = { x2: layout.x(to) - side * 4, y2: layout.y(fateAt) };
    return [lineOf('arrived', { ...start, ...end })];
  }
  if (fate === 'under way') {
    const down = layout.bottom - start.y1;
    const end = { x2: start.x1 + (way * down) / (down + HALF_WAY), y2: layout.bottom };
    return [lineOf('late', { ...start, ...end })];
  }
  const end = { x2: start.x1 + side * LOST.across, y2: start.y1 + LOST.down };
  const beside = { x: end.x2 + side * 8, y: end.y2 + 4, 'text-anchor': side > 0 ? 'start' : 'end' };
  return [
    lineOf('lost', { ...start, ...end }),
    element('text', { ...beside, class: 'label fault' }, describeLosses(messages)),
  ];
}

/** Returns text such as `to n2, n3: blocked; to n4: lost`. */
function describeLosses(messages: readonly DiagramMessage[]): string {
  const targets = new Map<string, Set<string>>();
  for (const { to, fate } of messages) {
    const why = fate === 'lost' ? 'lost' : fate === 'cut' ? 'blocked' : 'dropped';
    targets.set(why, (targets.get(why) ?? new Set<string>()).add(to));
  }
  return [...targets].map(([why, hosts]) => `to ${[...hosts].join(', ')}: ${why}`).join('; ');
}

function lineOf(end: string, ends: Readonly<Record<string, number>>): Markup {
  return element('line', { ...ends, class: `message ${end}`, 'marker-end': `url(#${end})` });
}
