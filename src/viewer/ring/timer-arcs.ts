/** Draws the selected node's timers around its members. A full circle has run out. */

import type { DrawingContext } from '../ui/canvas';
import { shareOf } from '../ui/time-scale';
import type { MemberRow } from '../worker/member-timers';
import type { RingLayout } from './layout';

/** Around a smaller node, in pixels, an arc cannot be read. */
const RADIUS_MIN = 4;

export function drawTimers(
  { context, color }: DrawingContext,
  { points, nodeRadius, markRadius }: RingLayout,
  rows: readonly MemberRow[],
  moment: number,
): void {
  if (nodeRadius < RADIUS_MIN) return;
  for (const { member, state, timers } of rows) {
    const point = points.get(member);
    if (timers === undefined || point === undefined) continue;
    const { since, suspectAt, removeAt } = timers;
    const isAlive = state === 'alive';
    const share = isAlive
      ? shareOf(moment, since, suspectAt)
      : shareOf(moment, suspectAt, removeAt);
    context.fillStyle = color(isAlive ? 'suspect' : 'bad');
    context.beginPath();
    context.moveTo(point.x, point.y);
    context.arc(point.x, point.y, markRadius, -Math.PI / 2, (2 * share - 0.5) * Math.PI);
    context.fill();
  }
}
