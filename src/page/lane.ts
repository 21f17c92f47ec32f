/** A lane is one horizontal section of the timeline: a legend with a chart below it. */

import type { Pen } from './pen';
import type { TimeScale } from './time-scale';

/** A legend label, with the color of its swatch if it has one. */
export type Named = readonly [text: string, colour?: string];

export interface Lane {
  readonly names: readonly Named[];
  readonly height: number;
  readonly draw: (pen: Pen, x: TimeScale, top: number) => void;
}
