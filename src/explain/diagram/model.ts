/** The model of a space-time diagram. Explainers produce marks, which are drawn as text or as SVG. */

import type { TickLength } from '../format/times';
import type { TrackedMessage } from '../trace/message-tracker';
import type { HostState } from '../../analysis/state/lifecycles';

export interface Notation {
  /** The abbreviation in a text diagram. */
  readonly symbol: string;
  /** An example for the legend, without its leading symbol. */
  readonly legend?: string;
}

const NOTATIONS = {
  received: { symbol: '<', legend: '3 received from n3' },
  sent: { symbol: '>', legend: '3 sent to n3' },
  lost: { symbol: 'x', legend: '3 message to n3 lost' },
  blocked: { symbol: '/', legend: '3 message to n3 blocked' },
  dropped: { symbol: '!', legend: '3 message to n3 dropped' },
  removed: { symbol: '-', legend: '3 removed n3' },
  suspected: { symbol: '?', legend: '3 suspected n3' },
  added: { symbol: '+', legend: '3 added n3' },
  result: { symbol: '=', legend: 'ok result returned to the client' },
  hint: { symbol: '~', legend: '3 hint for n3' },
  timer: { symbol: '*', legend: ' timer fired' },
  cut: { symbol: 'CUT' },
  changed: { symbol: 'CHANGED' },
  crashed: { symbol: 'CRASH' },
  paused: { symbol: 'PAUSE' },
  resumed: { symbol: 'RESUME' },
  started: { symbol: 'START' },
  stopped: { symbol: 'LEFT' },
} as const;

/** A kind of mark that has a fixed notation. */
export type Sign = keyof typeof NOTATIONS;
export const SIGNS: Readonly<Record<Sign, Notation>> = NOTATIONS;

export interface Label {
  readonly sign?: Sign;
  /** The other host that the sign refers to, such as the member that was removed. */
  readonly peer?: string;
  /** Free text. It can come from the user, so renderers never interpret it. */
  readonly text?: string;
}

/** One entry in a space-time diagram. */
export interface DiagramMark extends Label {
  readonly time: number;
  /** Node name, such as `n5`. */
  readonly node: string;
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
  readonly stateAt: (node: string, time: number) => HostState;
}

/** Formats a label for a narrow column: `-3`. */
export function abbreviate({ sign, peer, text }: Label): string {
  const rest = [peer?.replace('n', ''), text].filter(Boolean).join(' ');
  return `${sign === undefined ? '' : SIGNS[sign].symbol}${rest}`;
}
