/** Writes the kind of each message on its arrow. */

import type { DrawingContext } from '../ui/canvas';

/** With more arrows than this, only the highlighted ones are labeled. */
const LABELS_MAX = 24;
const LINE_HEIGHT = 14;

export interface ArrowLabel {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly isHighlighted: boolean;
}

/** Draws the highlighted labels first, and skips any label that would overlap an earlier one. */
export function drawLabels(
  { context, color, width }: DrawingContext,
  labels: readonly ArrowLabel[],
  left: number,
): void {
  const highlighted = labels.filter(({ isHighlighted }) => isHighlighted).slice(-LABELS_MAX);
  const drawn: { x: number; y: number; half: number }[] = [];
  context.strokeStyle = color('paper');
  context.lineJoin = 'round';
  context.lineWidth = 4;
  for (const label of labels.length > LABELS_MAX ? highlighted : [...highlighted, ...labels]) {
    const { text, x, y, isHighlighted } = label;
    const half = context.measureText(text).width / 2;
    const overlaps = drawn.some(
      (other) => Math.abs(other.x - x) < other.half + half && Math.abs(other.y - y) < LINE_HEIGHT,
    );
    if (overlaps || x - half < left || x + half > width) continue;
    drawn.push({ x, y, half });
    context.fillStyle = color(isHighlighted ? 'accent' : 'muted');
    context.strokeText(text, x - half, y);
    context.fillText(text, x - half, y);
  }
}
