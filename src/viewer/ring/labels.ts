/** Places each label beside its mark, where it covers nothing. One that finds no room is left out. */

import { cross, range } from 'd3-array';
import { measureText } from '../ui/canvas';
import { svg } from '../ui/dom';
import { BAND_WIDTH, type Point, type RingLayout } from './layout';

export type LabelLine = readonly [text: string, style: string];

const LINE_HEIGHT = 14;
/** Where a label looks for room, best first: pixels from its mark, and turns from straight ahead. */
const PLACES = cross(
  [2, 9, 18, 32, 48, 64],
  range(33).map((i) => (Math.ceil(i / 2) * (-1) ** i) / 48),
);
/** Bold text is this much wider than the measured text. */
const BOLD = 1.14;

interface Box extends Point {
  readonly halfWidth: number;
  readonly halfHeight: number;
}

export class Labels {
  /** The labels so far. The lines that lead to them come first, so that they cross no text. */
  readonly elements: SVGElement[] = [];
  private readonly taken: Box[] = [];

  /**
   * @param side 1 for marks outside the band, and -1 for those inside
   * @param marks the centers of all marks on that side
   */
  constructor(
    private readonly layout: RingLayout,
    private readonly side: 1 | -1,
    private readonly marks: readonly Point[],
    private readonly markRadius: number,
  ) {}

  /** Keeps labels off a small mark that has no label of its own. */
  avoid(center: Point, radius: number): void {
    this.taken.push({ ...center, halfWidth: radius, halfHeight: radius });
  }

  /**
   * Adds the label of the mark at an angle, and returns it if it has found room.
   * @param margin how many times further from the label all other marks must be than its own
   */
  place(
    lines: readonly LabelLine[],
    mark: Point,
    turn: number,
    margin = 0,
  ): SVGElement | undefined {
    const { markRadius } = this;
    const widths = lines.map(
      ([text, style]) => measureText(text) * (style.includes('strong') ? BOLD : 1),
    );
    const halfWidth = Math.max(...widths) / 2;
    const halfHeight = (lines.length * LINE_HEIGHT) / 2 + 1;
    for (const [gap, swing] of PLACES) {
      const angle = 2 * Math.PI * (turn + swing);
      const dx = this.side * Math.sin(angle);
      const dy = -this.side * Math.cos(angle);
      const anchor = { x: mark.x + dx * (markRadius + gap), y: mark.y + dy * (markRadius + gap) };
      // The box touches the anchor with a corner, or with an edge if it is straight beside it.
      const lean = (share: number) => Math.max(-1, Math.min(1, 4 * share));
      const x = anchor.x + lean(dx) * halfWidth;
      const y = anchor.y + lean(dy) * halfHeight;
      const box = { x, y, halfWidth, halfHeight };
      const apart = (point: Point) => Math.hypot(point.x - x, point.y - y);
      const isCrowded = (other: Point) =>
        other !== mark &&
        (distanceTo(box, other) < markRadius || apart(other) < margin * apart(mark));
      if (!this.isFree(box) || this.marks.some(isCrowded)) continue;
      this.taken.push(box);
      const d = `M${mark.x + dx * markRadius} ${mark.y + dy * markRadius}L${anchor.x} ${anchor.y}`;
      this.elements.unshift(svg('path', { class: 'leader', d }));
      const texts = lines.map(([text, style], i) =>
        svg('text', { class: style, x, y: y + (i + 0.5 - lines.length / 2) * LINE_HEIGHT }, text),
      );
      this.elements.push(svg('g', { class: 'label' }, ...texts));
      return this.elements.at(-1);
    }
    return undefined;
  }

  /** Whether a box is inside the picture, and clear of the band and of other labels. */
  private isFree(box: Box): boolean {
    const { width, height, radius } = this.layout;
    const { x, y, halfWidth, halfHeight } = box;
    const right = Math.abs(x - width / 2) + halfWidth;
    const bottom = Math.abs(y - height / 2) + halfHeight;
    const isOffBand =
      this.side < 0
        ? Math.hypot(right, bottom) <= radius - BAND_WIDTH / 2
        : distanceTo(box, { x: width / 2, y: height / 2 }) >= radius + BAND_WIDTH / 2;
    const overlaps = (other: Box) =>
      Math.abs(other.x - x) < other.halfWidth + halfWidth &&
      Math.abs(other.y - y) < other.halfHeight + halfHeight;
    return right <= width / 2 && bottom <= height / 2 && isOffBand && !this.taken.some(overlaps);
  }
}

function distanceTo({ x, y, halfWidth, halfHeight }: Box, point: Point): number {
  const dx = Math.max(0, Math.abs(point.x - x) - halfWidth);
  const dy = Math.max(0, Math.abs(point.y - y) - halfHeight);
  return Math.sqrt(dx * dx + dy * dy);
}
