/** Draws the messages that are in flight, and the fading trails of those that have just ended. */

import { type EventColumns, findInFlight, indexAfter } from '../data/event-columns';
import type { DrawingContext } from '../ui/canvas';
import type { MessageClass } from '../worker/message-classes';
import type { Point, RingLayout } from './layout';

/** The color of each class, and its shape as an SVG path that points to the right. */
export const MESSAGE_STYLES: Readonly<Record<MessageClass, { color: string; shape: string }>> = {
  membership: { color: 'muted', shape: 'M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0' },
  requests: { color: 'accent', shape: 'M7 0L-5 5.5L-5-5.5z' },
  repair: { color: 'mismatch', shape: 'M-4.5-4.5h9v9h-9z' },
  other: { color: 'exists', shape: 'M6 0L0 4.5L-6 0L0-4.5z' },
};
export const LOST_SHAPE = 'M-4-4L4 4M-4 4L4-4';

/** The number of messages that the ring shows at a time. */
const MESSAGES_MAX = 400;
/** The number of past events that are searched for trails. */
const TRAIL_EVENTS_MAX = 3000;
/** With more messages than this, each has a short tail instead of a line from its sender. */
const UNCROWDED = 40;
const TAIL_PIXELS = 24;
/** Where the cross of a message that was lost as it was sent is drawn, as a share of its way. */
const LOST_AT = 0.3;
/** Messages keep this many pixels to their right, so that those in opposite directions stay apart. */
const LANE = 4;

const SHAPES = new Map(
  Object.values(MESSAGE_STYLES).map(({ shape }) => [shape, new Path2D(shape)]),
);
const CROSS = new Path2D(LOST_SHAPE);

export interface Traffic {
  readonly columns: EventColumns;
  readonly moment: number;
  /** For how long a trail stays. Without trails, most messages would fall between two frames. */
  readonly trailTicks: number;
  /** The class of each message type, or undefined if it is hidden. */
  readonly classes: readonly (MessageClass | undefined)[];
  /** The `sent` event of the message that the caption is about. */
  readonly chosen: number | undefined;
}

/** The line that a message has left behind it. */
export interface Way {
  readonly from: Point;
  readonly here: Point;
}

/** Returns the way of each message that it has drawn, by its `sent` event. */
export function drawMessages(
  pen: DrawingContext,
  layout: RingLayout,
  traffic: Traffic,
): Map<number, Way> {
  const ways = new Map<number, Way>();
  const { context, color } = pen;
  const { columns, moment, trailTicks, classes } = traffic;
  const { at, end, node, peer, kind, kinds, subtype } = columns;
  const messages = findMessages(traffic);
  const tail = messages.length > UNCROWDED ? TAIL_PIXELS : Infinity;
  const scale = Math.max(0.55, Math.min(1, layout.nodeRadius / 14));
  const base = context.getTransform();
  for (const i of messages) {
    const sender = layout.points.get(node[i]!);
    const receiver = layout.points.get(peer[i]!);
    if (sender === undefined || receiver === undefined || sender === receiver) continue;
    const sentAt = at[i]!;
    const endAt = at[end[i]!]!;
    const isOver = endAt <= moment;
    const isLost = isOver && kinds[kind[end[i]!]!] !== 'delivered';
    const share =
      isLost && Math.floor(endAt) === Math.floor(sentAt)
        ? LOST_AT
        : Math.min(1, (moment - sentAt) / (endAt - sentAt));
    const fade = isOver ? 1 - (moment - endAt) / trailTicks : 1;
    const { from, here, angle } = wayOf(
      sender,
      receiver,
      layout.nodeRadius + 6 * scale,
      share,
      tail,
    );
    ways.set(i, { from, here });
    const style = MESSAGE_STYLES[classes[subtype[i]!]!];
    context.strokeStyle = context.fillStyle = color(style.color);
    context.globalAlpha = 0.3 * fade;
    context.lineWidth = 1;
    context.beginPath();
    context.moveTo(from.x, from.y);
    context.lineTo(here.x, here.y);
    context.stroke();
    context.globalAlpha = isOver && !isLost ? fade / 2 : fade;
    context.translate(here.x, here.y);
    // In a crowd, gossip would hide the few requests and repairs.
    const size = tail < Infinity && style === MESSAGE_STYLES.membership ? scale / 2 : scale;
    context.scale(size, size);
    if (isLost) {
      context.strokeStyle = color('bad');
      context.lineWidth = 2;
      context.stroke(CROSS);
    } else {
      if (style === MESSAGE_STYLES.requests) context.rotate(angle);
      context.fill(SHAPES.get(style.shape)!);
    }
    context.setTransform(base);
  }
  context.globalAlpha = 1;
  const chosen = ways.get(traffic.chosen ?? -1)?.here;
  if (chosen !== undefined) {
    context.strokeStyle = color('accent');
    context.lineWidth = 2;
    context.beginPath();
    context.arc(chosen.x, chosen.y, 10, 0, 2 * Math.PI);
    context.stroke();
  }
  return ways;
}

/** Returns the point of a way that is nearest to another point. */
export function nearestOnWay({ from, here }: Way, { x, y }: Point): Point {
  const dx = here.x - from.x;
  const dy = here.y - from.y;
  const along = ((x - from.x) * dx + (y - from.y) * dy) / (dx * dx + dy * dy || 1);
  const share = Math.max(0, Math.min(1, along));
  return { x: from.x + share * dx, y: from.y + share * dy };
}

/** Returns the `sent` events of the messages to draw, with those in flight last. */
function findMessages({ columns, moment, trailTicks, classes }: Traffic): number[] {
  const { at, kind, kinds, cause, end, subtype } = columns;
  const index = indexAfter(at, moment);
  const first = Math.max(indexAfter(at, moment - trailTicks), index - TRAIL_EVENTS_MAX);
  const ended = [];
  for (let i = first; i < index; i++) if (end[cause[i]!] === i) ended.push(cause[i]!);
  const sent = kinds.indexOf('sent');
  return [...ended, ...findInFlight(columns, index)]
    .filter((i) => kind[i] === sent && classes[subtype[i]!] !== undefined)
    .slice(-MESSAGES_MAX);
}

/**
 * @param clearance the distance from the centers at which the way begins and ends
 * @param tail the greatest distance between `from` and `here`
 */
function wayOf(sender: Point, receiver: Point, clearance: number, share: number, tail: number) {
  const dx = receiver.x - sender.x;
  const dy = receiver.y - sender.y;
  const length = Math.hypot(dx, dy);
  const inset = Math.min(0.4, clearance / length);
  const done = inset + (1 - 2 * inset) * share;
  const along = (part: number) => ({
    x: sender.x + dx * part - (LANE * dy) / length,
    y: sender.y + dy * part + (LANE * dx) / length,
  });
  const from = along(Math.max(inset, done - tail / length));
  return { from, here: along(done), angle: Math.atan2(dy, dx) };
}
