/** Places the ring's labels so that none covers another. A label that finds no room is left out. */

import { cross, range } from 'd3-array';
import { measureText } from '../ui/canvas';
import { svg } from '../ui/dom';
import type { Point, RingLayout } from './layout';

export type LabelLine = readonly [text: string, style: string];

const LINE_HEIGHT = 14;
/** Where a label looks for room, nearest first: pixels away from the ring and along it. */
const SHIFTS = cross(range(7, 100, 8), [0, 14, -14, 28, -28, 42, -42]).sort(
  ([a, b], [c, d]) => Math.hypot(a, 1.5 * b) - Math.hypot(c, 1.5 * d),
);
/** Bold text is this much wider than the measured text. */
const BOLD = 1.12;

interface Box extends Point {
  readonly halfWidth: number;
  readonly halfHeight: number;
}

export class Labels {
  /** The labels so far. The lines that lead to them come first, so that they cross no text. */
  readonly elements: SVGElement[] = [];
  private readonly taken: Box[] = [];

  constructor(private readonly layout: RingLayout) {}

  /** Keeps labels away from a mark. */
  avoid(center: Point, radius: number): void {
    this.taken.push({ ...center, halfWidth: radius, halfHeight: radius });
  }

  /**
   * Adds the label of a mark whose edge is at a radius.
   * @param side 1 for a label that extends outward, and -1 for inward
   */
  place(lines: readonly LabelLine[], turn: number, radius: number, side: 1 | -1): void {
    if (lines.length === 0) return;
    const { layout, taken } = this;
    const halfWidth = (BOLD * Math.max(...lines.map(([text]) => measureText(text)))) / 2;
    const halfHeight = (lines.length * LINE_HEIGHT) / 2;
    const [sine, cosine] = [Math.sin(2 * Math.PI * turn), Math.cos(2 * Math.PI * turn)];
    const lean = (share: number) => side * Math.max(-1, Math.min(1, 1.6 * share));
    for (const [away, along] of SHIFTS) {
      const anchor = layout.at(turn + along / (2 * Math.PI * radius), radius + side * away);
      const x = Math.max(
        halfWidth,
        Math.min(layout.width - halfWidth, anchor.x + lean(sine) * halfWidth),
      );
      const y = anchor.y - lean(cosine) * halfHeight;
      const overlaps = (box: Box) =>
        Math.abs(box.x - x) < box.halfWidth + halfWidth &&
        Math.abs(box.y - y) < box.halfHeight + halfHeight;
      if (y < halfHeight || y > layout.height - halfHeight || taken.some(overlaps)) continue;
      taken.push({ x, y, halfWidth, halfHeight });
      const d = `M${layout.coordinates(turn, radius)}L${anchor.x} ${anchor.y}`;
      this.elements.unshift(svg('path', { class: 'leader', d }));
      for (const [i, [text, style]] of lines.entries()) {
        const middle = y - halfHeight + (i + 0.5) * LINE_HEIGHT;
        this.elements.push(svg('text', { class: `label ${style}`, x, y: middle }, text));
      }
      return;
    }
  }
}
