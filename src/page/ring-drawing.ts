/**
 * Draws the ring at the current time: nodes in token order, their states and in-flight messages.
 */

import { least } from 'd3-array';
import { pointRadial } from 'd3-shape';
import { isClient, nodeName } from '../node/address';
import type { NodeState } from './cluster-state';
import { type Columns, underWay } from './columns';
import { type Pen, penOn } from './pen';

export interface ShownNode {
  readonly node: number;
  readonly state: NodeState | 'cut off';
  /** True if some live node suspects this node or does not have it in its view. */
  readonly isDoubted: boolean;
}

export const STATE_COLOURS: Readonly<Record<ShownNode['state'], string>> = {
  up: 'good',
  down: 'bad',
  paused: 'open',
  'cut off': 'cut',
  'not started': 'muted',
};

/** The ring fills the available width up to this radius, leaving margins for the labels. */
const RADIUS_MAX = 150;
const BESIDE = 62;
const ABOVE = 38;
/** Maximum number of labeled nodes. In a larger cluster, only nodes that are not up get a label. */
const NAMED_MAX = 24;
const CLIENTS_NAMED_MAX = 8;
/** Maximum number of in-flight messages drawn. */
const MESSAGES_MAX = 500;

/** Nodes drawn with a smaller radius than this are too close together for an outer circle. */
const SMALL = 5;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Canvas positions of nodes and clients, by address. */
export type Places = ReadonlyMap<number, Point>;

/** Maximum distance in pixels between a click and the center of the host that it selects. */
const REACH = 24;

/** Returns the node or client nearest to a click, or undefined if none is within `CLICK_RADIUS`. */
export function hostNear(places: Places, x: number, y: number): number | undefined {
  const distanceOf = (point: Point) => Math.hypot(point.x - x, point.y - y);
  const nearest = least(places, ([, point]) => distanceOf(point));
  return nearest !== undefined && distanceOf(nearest[1]) < REACH ? nearest[0] : undefined;
}

/** @param index index of the first event after the current time */
export function drawRing(
  canvas: HTMLCanvasElement,
  nodes: readonly ShownNode[],
  clients: readonly number[],
  columns: Columns,
  moment: number,
  place: number,
): Places {
  // The window can be one pixel wide while the browser takes a screenshot.
  const room = Math.max(0, canvas.parentElement!.clientWidth / 2 - BESIDE);
  const radius = Math.min(RADIUS_MAX, room);
  const pen = penOn(canvas, 2 * (radius + ABOVE));
  const { context, colour, width, height } = pen;
  const centre = { x: width / 2, y: height / 2 };
  const around = (members: readonly number[], distance: number) =>
    members.map((member, i): [number, Point] => {
      const [x, y] = pointRadial((2 * Math.PI * i) / members.length, distance);
      return [member, { x: centre.x + x, y: centre.y + y }];
    });
  const inner = clients.length === 1 ? 0 : radius * 0.36;
  const order = nodes.map(({ node }) => node);
  const points = new Map([...around(order, radius), ...around(clients, inner)]);
  context.strokeStyle = colour('line');
  context.beginPath();
  context.arc(centre.x, centre.y, radius, 0, 2 * Math.PI);
  context.stroke();
  drawMessages(pen, points, columns, moment, place);
  const size = Math.min(9, Math.max(2, (radius * 2.2) / nodes.length));
  const telling = nodes.length <= NAMED_MAX ? nodes : nodes.filter(({ state }) => state !== 'up');
  const named = telling.length <= NAMED_MAX ? telling : [];
  for (const shown of nodes) drawNode(pen, shown, points.get(shown.node)!, size);
  for (const shown of named) nameNode(pen, shown, points.get(shown.node)!, centre);
  for (const client of clients) drawClient(pen, client, points.get(client)!, clients.length);
  return points;
}

function drawMessages(
  { context, colour }: Pen,
  points: ReadonlyMap<number, Point>,
  columns: Columns,
  moment: number,
  place: number,
): void {
  const { at, end, node, peer, kind, kinds } = columns;
  const sent = kinds.indexOf('sent');
  const messages = underWay(columns, place).filter((i) => kind[i] === sent);
  for (const i of messages.slice(-MESSAGES_MAX)) {
    const [from, to] = [points.get(node[i]!), points.get(peer[i]!)];
    if (from === undefined || to === undefined) continue;
    const share = (moment - at[i]!) / (at[end[i]!]! - at[i]!);
    const here = { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
    context.strokeStyle = colour('message');
    context.globalAlpha = 0.5;
    context.beginPath();
    context.moveTo(from.x, from.y);
    context.lineTo(to.x, to.y);
    context.stroke();
    context.globalAlpha = 1;
    context.fillStyle = colour('accent');
    context.beginPath();
    context.arc(here.x, here.y, 3, 0, 2 * Math.PI);
    context.fill();
  }
}

function drawNode(
  { context, colour }: Pen,
  { state, isDoubted }: ShownNode,
  { x, y }: Point,
  size: number,
): void {
  context.beginPath();
  context.arc(x, y, size, 0, 2 * Math.PI);
  context.fillStyle = colour(
    state === 'up' || state === 'cut off' ? STATE_COLOURS[state] : 'paper',
  );
  context.fill();
  const isMarked = isDoubted && state !== 'not started';
  const isSmall = size < SMALL;
  // In a large cluster, color the outline instead: a dashed circle would cover the neighbors.
  context.strokeStyle = colour(
    isMarked && isSmall && state === 'up' ? 'open' : STATE_COLOURS[state],
  );
  context.lineWidth = isSmall ? 1 : 2;
  context.stroke();
  if (isMarked && !isSmall) {
    context.lineWidth = 2;
    context.strokeStyle = colour('open');
    context.setLineDash([3, 3]);
    context.beginPath();
    context.arc(x, y, size + 4, 0, 2 * Math.PI);
    context.stroke();
    context.setLineDash([]);
  }
  context.lineWidth = 1;
}

/** Draws a node's label outside the ring, clear of the messages. */
function nameNode(
  { context, colour }: Pen,
  { node, state }: ShownNode,
  { x, y }: Point,
  centre: Point,
): void {
  const name = nodeName(node);
  // The gray color is enough to mark a node that has not started.
  const words = state === 'up' || state === 'not started' ? '' : state;
  const own = colour(STATE_COLOURS[state]);
  const ink = state === 'not started' ? own : colour('ink');
  if (Math.abs(x - centre.x) < 1) {
    context.textAlign = 'center';
    context.fillStyle = words === '' ? ink : own;
    context.fillText(`${name} ${words}`.trim(), x, y + (y < centre.y ? -24 : 24));
  } else {
    const aside = x > centre.x ? 18 : -18;
    const outward = y + (y - centre.y) / 12;
    context.textAlign = x > centre.x ? 'left' : 'right';
    context.fillStyle = ink;
    context.fillText(name, x + aside, outward);
    context.fillStyle = own;
    context.fillText(words, x + aside, outward + 14);
  }
  context.textAlign = 'start';
}

function drawClient(
  { context, colour }: Pen,
  client: number,
  { x, y }: Point,
  count: number,
): void {
  const half = count > CLIENTS_NAMED_MAX ? 3 : 5;
  context.fillStyle = colour('paper');
  context.fillRect(x - half, y - half, 2 * half, 2 * half);
  context.strokeStyle = colour('muted');
  context.strokeRect(x - half, y - half, 2 * half, 2 * half);
  if (count > CLIENTS_NAMED_MAX || !isClient(client)) return;
  context.fillStyle = colour('muted');
  context.fillText(nodeName(client), x + 9, y);
}
