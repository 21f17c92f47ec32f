/** The legend above each chart of the timeline. It wraps onto more lines on narrow screens. */

import type { LegendItem } from './lane';
import { measureText, type DrawingContext } from '../ui/canvas';

// Sizes in pixels.
const LINE_HEIGHT = 18;
const TOP_MARGIN = 6;
const ITEM_GAP = 14;
const SWATCH_SIZE = 8;
const SWATCH_ADVANCE = 13;

export interface Legend {
  readonly height: number;
  readonly draw: (pen: DrawingContext, top: number) => void;
}

/** Lays out `items` between the x coordinates `left` and `right`. */
export function layOutLegend(items: readonly LegendItem[], left: number, right: number): Legend {
  let x = left;
  let line = 0;
  const placed = items.map(([text, swatch, sign]) => {
    const indent = swatch === undefined ? 0 : SWATCH_ADVANCE;
    const width = indent + measureText(text);
    if (x > left && x + width > right) {
      x = left;
      line++;
    }
    const item = { text, swatch, sign, indent, x, y: TOP_MARGIN + (line + 0.5) * LINE_HEIGHT };
    x += width + ITEM_GAP;
    return item;
  });
  return {
    height: items.length === 0 ? 0 : TOP_MARGIN + (line + 1) * LINE_HEIGHT,
    draw: ({ context, color }, top) => {
      for (const item of placed) {
        if (item.swatch !== undefined) {
          context.fillStyle = color(item.swatch);
          if (item.sign !== undefined) context.fillText(item.sign, item.x, top + item.y - 1);
          else context.fillRect(item.x, top + item.y - 6, SWATCH_SIZE, SWATCH_SIZE);
        }
        context.fillStyle = color('muted');
        context.fillText(item.text, item.x + item.indent, top + item.y - 1);
      }
    },
  };
}
