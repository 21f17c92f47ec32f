/** A timeline chart of quantities that change in steps, such as the length of each node's queue. */

import { max } from 'd3-array';
import type { Lane, LegendItem } from './lane';

/** A step function that is 0 at first, and `values[i]` from `times[i]` on. Times ascend. */
export interface Series {
  readonly label: string;
  readonly times: readonly number[];
  readonly values: readonly number[];
}

const ROW = 24;
const GAP = 3;

/** Draws each series as a filled area in its own row. All rows have the same scale. */
export function seriesLane(
  names: readonly LegendItem[],
  rows: readonly Series[],
  fill: string,
): Lane {
  const peak = Math.max(1, ...rows.map(({ values }) => max(values) ?? 0));
  return {
    names,
    height: rows.length * ROW,
    draw: ({ context, color }, x, top) => {
      const [left = 0, right = 0] = x.range();
      for (const [row, { label, times, values }] of rows.entries()) {
        const bottom = top + (row + 1) * ROW - 1;
        context.fillStyle = color('line');
        context.fillRect(left, bottom, right - left, 1);
        context.fillStyle = color(fill);
        for (let pixel = left, next = 0; pixel < right; pixel++) {
          // A pixel shows its highest value, so that a short spike stays visible.
          let value = values[next - 1] ?? 0;
          while (next < times.length && x(times[next]!) < pixel + 1)
            value = Math.max(value, values[next++]!);
          const height = Math.ceil(((ROW - GAP) * value) / peak);
          context.fillRect(pixel, bottom - height, 1, height);
        }
        context.fillStyle = color('ink');
        context.fillText(label, left, bottom - ROW / 2);
      }
    },
  };
}
