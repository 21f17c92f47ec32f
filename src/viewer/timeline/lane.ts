/** A lane is one horizontal section of the timeline: a legend with a chart below it. */

import type { DrawingContext } from '../ui/canvas';
import type { TimeScale } from '../ui/time-scale';

/** A legend label, with the color of its swatch if it has one, and a sign that replaces the swatch. */
export type LegendItem = readonly [text: string, colour?: string, sign?: string];

export interface Lane {
  readonly names: readonly LegendItem[];
  readonly height: number;
  readonly draw: (pen: DrawingContext, x: TimeScale, top: number) => void;
}
