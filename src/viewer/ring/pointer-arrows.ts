/** Draws the pointers of a plug-in's ring as arrows. */

import type { Pointer } from './ring-pointers';
import type { DrawingContext } from '../ui/canvas';

/** In drawing order, so that the wrong pointers are on top. */
const COLORS = { other: 'line', next: 'good', skips: 'open', dead: 'bad' };

/** @param size the radius of a node */
export function drawPointers(
  { context, color }: DrawingContext,
  pointers: readonly Pointer[],
  points: ReadonlyMap<number, { readonly x: number; readonly y: number }>,
  size: number,
): void {
  context.save();
  for (const [kind, name] of Object.entries(COLORS)) {
    context.strokeStyle = context.fillStyle = color(name);
    context.lineWidth = kind === 'other' ? 1 : 2;
    context.setLineDash(kind === 'dead' ? [5, 4] : kind === 'skips' ? [2, 2] : []);
    for (const pointer of pointers.filter((each) => each.kind === kind)) {
      const from = points.get(pointer.from)!;
      const to = points.get(pointer.to);
      if (to === undefined) continue;
      context.beginPath();
      if (from === to) {
        context.arc(to.x, to.y, size + 5, 0, 2 * Math.PI);
        context.stroke();
        continue;
      }
      // Each arrow bends to its right, away from the nodes that it skips and from its reverse.
      const x = (from.x + to.x) / 2 - (to.y - from.y) / 8;
      const y = (from.y + to.y) / 2 + (to.x - from.x) / 8;
      context.moveTo(from.x, from.y);
      context.quadraticCurveTo(x, y, to.x, to.y);
      context.stroke();
      const back = Math.atan2(y - to.y, x - to.x);
      const corner = (turn: number, length: number) => {
        context.lineTo(
          to.x + length * Math.cos(back + turn),
          to.y + length * Math.sin(back + turn),
        );
      };
      context.beginPath();
      corner(0, size);
      corner(0.16, size + Math.min(size, 11));
      corner(-0.16, size + Math.min(size, 11));
      context.fill();
    }
  }
  context.restore();
}
