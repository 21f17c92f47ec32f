/** Finds the causes and effects to highlight for the selected event. */

import type { EventColumns } from './event-columns';

export interface CausalHighlight {
  readonly event: number;
  readonly causes: ReadonlySet<number>;
  /** Indexes of the events that the selected event caused, in order; at most `EFFECTS_MAX`. */
  readonly effects: readonly number[];
}

const EFFECTS_MAX = 200;

/**
 * Finds the events that led to an event and the events that it caused. The search for effects stops
 * at timer events, because a periodic timer would extend the chain to the end of the run.
 * @param messages indexes of additional `sent` events to highlight as causes
 */
export function findHighlight(
  { cause, end, kind, kinds }: EventColumns,
  event: number,
  messages: readonly number[] = [],
): CausalHighlight {
  const causes = new Set<number>();
  for (let i = cause[event]!; i >= 0; i = cause[i]!) causes.add(i);
  for (const sent of messages) causes.add(sent).add(Math.max(sent, end[sent]!));
  const timer = kinds.indexOf('timer');
  const effects = new Set<number>();
  for (let i = event + 1; i < cause.length && effects.size < EFFECTS_MAX; i++) {
    const isEffect = cause[i] === event || effects.has(cause[i]!);
    if (isEffect && kind[i] !== timer) effects.add(i);
  }
  return { event, causes, effects: [...effects] };
}
