/**
 * Draws the ring at the current time: nodes in token order, their states and in-flight messages.
 */

import { least } from 'd3-array';
import { pointRadial } from 'd3-shape';
import { isClient, nodeName } from '../../host/base/address';
import type { NodeState } from '../data/cluster-state';
import type { EventColumns } from '../data/event-columns';
import { type DrawingContext, prepareCanvas } from '../ui/canvas';
import type { KeyPlacement } from '../worker/key-holdings';
import type { PlacedNode } from '../worker/protocol';
import { pointersOf, turnsOf } from './ring-pointers';
import { drawPointers } from './pointer-arrows';

export interface RingNode {
  readonly node: number;
  readonly zone?: string | undefined;
  readonly state: NodeState | 'cut off' | 'joining';
  /** Whether some live node suspects this node or lacks it in its membership view. */
  readonly isDoubted: boolean;
}

export const STATE_COLORS: Readonly<Record<RingNode['state'], string>> = {
  up: 'good',
  down: 'bad',
  paused: 'open',
  'cut off': 'cut',
  'not started': 'muted',
  joining: 'muted',
};

/**
 * Maximum radius of the ring in pixels. The ring shrinks if it and its labels would not fit the
 * available width.
 */
const RADIUS_MAX = 150;
const SIDE_MARGIN = 62;
const TOP_MARGIN = 38;
/** Maximum number of labeled nodes. In a larger cluster, only nodes that are not up get a label. */
const LABELS_MAX = 24;
const CLIENT_LABELS_MAX = 8;
const ROLES = ['primary', 'secondary', 'tertiary'];
const ZONE_CHARACTERS_MAX = 2;
/** Maximum number of in-flight messages drawn. */
const MESSAGES_MAX = 500;

/**
 * Minimum node radius in pixels at which a suspected node gets a dashed circle around it. Smaller
 * nodes are too close together for the circle.
 */
const SMALL = 5;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Canvas positions of nodes and clients, by address. */
export type HostPositions = ReadonlyMap<number, Point>;

/** Maximum distance in pixels between a click and the center of the host that it selects. */
const CLICK_RADIUS = 24;

/** Returns the node or client nearest to a click, or undefined if none is within `CLICK_RADIUS`. */
export function hostNear(positions: HostPositions, x: number, y: number): number | undefined {
  const distanceOf = (point: Point) => Math.hypot(point.x - x, point.y - y);
  const nearest = least(positions, ([, point]) => distanceOf(point));
  return nearest !== undefined && distanceOf(nearest[1]) < CLICK_RADIUS ? nearest[0] : undefined;
}

/**
 * Draws the ring at the current time and returns the canvas position of each host.
 * @param inFlight indexes of the events that start the messages and operations to draw
 * @param own a plug-in's own ring, which replaces the order of the tokens
 */
export function drawRing(
  canvas: HTMLCanvasElement,
  all: readonly RingNode[],
  clients: readonly number[],
  columns: EventColumns,
  moment: number,
  inFlight: readonly number[],
  placement: KeyPlacement | undefined,
  own: readonly PlacedNode[] | undefined,
): HostPositions {
  const turns = own && turnsOf(own);
  const nodes = own === undefined ? all : placedOf(all, own);
  // Keep the radius from going negative: the window can be one pixel wide while the browser takes a
  // screenshot.
  const available = Math.max(0, canvas.parentElement!.clientWidth / 2 - SIDE_MARGIN);
  const radius = Math.min(RADIUS_MAX, available);
  const pen = prepareCanvas(canvas, 2 * (radius + TOP_MARGIN));
  const { context, color, width, height } = pen;
  const center = { x: width / 2, y: height / 2 };
  const around = (members: readonly number[], distance: number) =>
    members.map((member, i): [number, Point] => {
      const [x, y] = pointRadial(
        2 * Math.PI * (turns?.get(member) ?? i / members.length),
        distance,
      );
      return [member, { x: center.x + x, y: center.y + y }];
    });
  const inner = clients.length === 1 ? 0 : radius * 0.36;
  const order = nodes.map(({ node }) => node);
  const points = new Map([...around(order, radius), ...around(clients, inner)]);
  context.strokeStyle = color('line');
  context.beginPath();
  context.arc(center.x, center.y, radius, 0, 2 * Math.PI);
  context.stroke();
  drawMessages(pen, points, columns, moment, inFlight);
  const size = Math.min(9, Math.max(2, (radius * 2.2) / nodes.length));
  if (own !== undefined) drawPointers(pen, pointersOf(own), points, size);
  const candidates =
    nodes.length <= LABELS_MAX ? nodes : nodes.filter(({ state }) => state !== 'up');
  const named = candidates.length <= LABELS_MAX ? candidates : [];
  for (const shown of nodes) drawNode(pen, shown, points.get(shown.node)!, size);
  for (const shown of named) drawNodeLabel(pen, shown, points.get(shown.node)!, center);
  for (const client of clients) drawClient(pen, client, points.get(client)!, clients.length);
  if (placement !== undefined && own === undefined)
    drawPlacement(pen, placement, points, center, nodes.length);
  return points;
}

/** Returns the nodes on a plug-in's ring, and marks those that are up but are not members. */
function placedOf(all: readonly RingNode[], own: readonly PlacedNode[]): RingNode[] {
  const isMember = new Map(own.map(({ node, successors }) => [node, successors.length > 0]));
  const hasMembers = own.some(({ node }) => isMember.get(node));
  return all
    .filter(({ node }) => isMember.has(node))
    .map((each) => {
      const isJoining = hasMembers && each.state === 'up' && !isMember.get(each.node)!;
      return isJoining ? { ...each, state: 'joining' } : each;
    });
}

/** The text equivalent of the key and the replicas on the ring. */
export function describePlacement({ key, replicas, isOwned, hasManyTokens }: KeyPlacement): string {
  const roles = replicas.map((node, i) => `${nodeName(node)} ${roleOf(i)}`);
  const basis = isOwned
    ? 'This is the newest ring, which a coordinator may not know yet.'
    : 'This ring has only the running nodes. A coordinator uses its own view, which may still include a crashed node.';
  const order = hasManyTokens ? ' Each node has many tokens, so nodes are drawn by number.' : '';
  return `Replicas of ${JSON.stringify(key)}: ${roles.join(', ') || 'none'}. ${basis}${order}`;
}

export function roleOf(index: number): string {
  return ROLES[index] ?? `replica ${index + 1}`;
}

/**
 * Numbers the replicas. If the nodes are in token order, it draws the key just before its primary,
 * because they are evenly spaced.
 */
function drawPlacement(
  { context, color }: DrawingContext,
  { replicas, hasManyTokens }: KeyPlacement,
  points: HostPositions,
  center: Point,
  count: number,
): void {
  const [primary] = replicas;
  if (primary === undefined) return;
  context.save();
  context.textAlign = 'center';
  context.fillStyle = context.strokeStyle = color('accent');
  context.lineWidth = 2;
  for (const [i, node] of replicas.entries()) {
    const point = points.get(node)!;
    context.beginPath();
    context.arc(point.x, point.y, 16, 0, 2 * Math.PI);
    context.stroke();
    const [dx, dy] = [center.x - point.x, center.y - point.y];
    const inward = 27 / Math.hypot(dx, dy);
    if (count <= LABELS_MAX)
      context.fillText(String(i + 1), point.x + dx * inward, point.y + dy * inward);
  }
  const { x, y } = points.get(primary)!;
  const angle = Math.atan2(x - center.x, center.y - y) - Math.PI / Math.min(count, 12);
  const [dx, dy] = pointRadial(angle, Math.hypot(x - center.x, y - center.y));
  const at = { x: center.x + dx, y: center.y + dy };
  context.fillStyle = color('cut');
  if (!hasManyTokens) context.fillRect(at.x - 5, at.y - 5, 10, 10);
  context.restore();
}

function drawMessages(
  { context, color }: DrawingContext,
  points: ReadonlyMap<number, Point>,
  columns: EventColumns,
  moment: number,
  inFlight: readonly number[],
): void {
  const { at, end, node, peer, kind, kinds } = columns;
  const sent = kinds.indexOf('sent');
  const messages = inFlight.filter((i) => kind[i] === sent);
  for (const i of messages.slice(-MESSAGES_MAX)) {
    const [from, to] = [points.get(node[i]!), points.get(peer[i]!)];
    if (from === undefined || to === undefined) continue;
    const share = (moment - at[i]!) / (at[end[i]!]! - at[i]!);
    const here = { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
    context.strokeStyle = color('message');
    context.globalAlpha = 0.5;
    context.beginPath();
    context.moveTo(from.x, from.y);
    context.lineTo(to.x, to.y);
    context.stroke();
    context.globalAlpha = 1;
    context.fillStyle = color('accent');
    context.beginPath();
    context.arc(here.x, here.y, 3, 0, 2 * Math.PI);
    context.fill();
  }
}

function drawNode(
  { context, color }: DrawingContext,
  { state, isDoubted }: RingNode,
  { x, y }: Point,
  size: number,
): void {
  context.beginPath();
  context.arc(x, y, size, 0, 2 * Math.PI);
  context.fillStyle = color(state === 'up' || state === 'cut off' ? STATE_COLORS[state] : 'paper');
  context.fill();
  const isMarked = isDoubted && state !== 'not started';
  const isSmall = size < SMALL;
  // Mark a small suspected node by coloring its outline, because a dashed circle around it would
  // cover its neighbors.
  context.strokeStyle = color(isMarked && isSmall && state === 'up' ? 'open' : STATE_COLORS[state]);
  context.lineWidth = isSmall ? 1 : 2;
  context.stroke();
  if (isMarked && !isSmall) {
    context.lineWidth = 2;
    context.strokeStyle = color('open');
    context.setLineDash([3, 3]);
    context.beginPath();
    context.arc(x, y, size + 4, 0, 2 * Math.PI);
    context.stroke();
    context.setLineDash([]);
  }
  context.lineWidth = 1;
}

/** Draws a node's label outside the ring, so that it does not overlap the messages drawn inside. */
function drawNodeLabel(
  { context, color }: DrawingContext,
  { node, zone, state }: RingNode,
  { x, y }: Point,
  center: Point,
): void {
  // A longer name would not fit beside the ring. The node table has all of them.
  const isShort = zone !== undefined && zone.length <= ZONE_CHARACTERS_MAX;
  const name = isShort ? `${nodeName(node)} (${zone})` : nodeName(node);
  // Show the state in the label unless the node is up or has not started; its color already shows
  // that.
  const words = state === 'up' || state === 'not started' ? '' : state;
  const own = color(STATE_COLORS[state]);
  const ink = state === 'not started' ? own : color('ink');
  if (Math.abs(x - center.x) < 1) {
    context.textAlign = 'center';
    context.fillStyle = words === '' ? ink : own;
    context.fillText(`${name} ${words}`.trim(), x, y + (y < center.y ? -24 : 24));
  } else {
    const aside = x > center.x ? 18 : -18;
    const outward = y + (y - center.y) / 12;
    context.textAlign = x > center.x ? 'left' : 'right';
    context.fillStyle = ink;
    context.fillText(name, x + aside, outward);
    context.fillStyle = own;
    context.fillText(words, x + aside, outward + 14);
  }
  context.textAlign = 'start';
}

function drawClient(
  { context, color }: DrawingContext,
  client: number,
  { x, y }: Point,
  count: number,
): void {
  const half = count > CLIENT_LABELS_MAX ? 3 : 5;
  context.fillStyle = color('paper');
  context.fillRect(x - half, y - half, 2 * half, 2 * half);
  context.strokeStyle = color('muted');
  context.strokeRect(x - half, y - half, 2 * half, 2 * half);
  if (count > CLIENT_LABELS_MAX || !isClient(client)) return;
  context.fillStyle = color('muted');
  context.fillText(nodeName(client), x + 9, y);
}
