/**
 * The model of a space-time diagram. Explainers produce marks, and three renderers draw them:
 * `text.ts`, `cli/charts/message-diagram.ts` (SVG) and `page/worker/sequence.ts` (HTML).
 */

import type { TickLength } from '../format/times';
import type { TrackedMessage } from '../trace/message-tracker';

/** One entry in a space-time diagram. */
export interface DiagramMark {
  readonly time: number;
  /** Node name, such as `n5`. */
  readonly node: string;
  /** Short label, such as `x5`. */
  readonly text: string;
  /**
   * Priority when the diagram is cropped: 4 is always shown, 3 is a key event, 2 is a contributing
   * event, and 1 is routine.
   */
  readonly weight: 1 | 2 | 3 | 4;
  /** The message that this diagram entry represents, if any. */
  readonly message?: Pick<TrackedMessage, 'id' | 'from' | 'to' | 'sentAt' | 'fate' | 'fateAt'>;
}

/** The input for rendering a space-time diagram. */
export interface Drawing extends TickLength {
  /** Node names, most relevant first. */
  readonly nodes: readonly string[];
  readonly marks: readonly DiagramMark[];
  /**
   * Returns the symbol to draw in a node's column when it has no event at that tick: `|` if the
   * node is up, `:` if paused, empty if down.
   */
  readonly stateAt: (node: string, time: number) => string;
}
