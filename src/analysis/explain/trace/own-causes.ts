/**
 * Limits a causal chain to one operation. A node shares timers and rounds of consensus among
 * requests, so the causes of an operation's end can lead back to whichever request started them.
 */

import type { SimulationEvent } from '../../../history/event';
import type { EventTrace } from './event-trace';

/**
 * Returns the latest part of the chain, up to where it turns to another request. Returns undefined
 * if the chain leads back to the operation itself.
 * @param start the event with which the operation began
 */
export function cutAtOtherRequest(
  { chain, causes }: EventTrace,
  start: SimulationEvent,
): number[] | undefined {
  if (chain.includes(start.id) || chain.includes(start.cause)) return undefined;
  const kindAt = (i: number) => causes.get(chain[i] ?? 0)?.kind;
  const isOther = (id: number, i: number) =>
    id < start.id ||
    kindAt(i) === 'asked' ||
    kindAt(i) === 'command' ||
    (kindAt(i - 1) === 'timer' && kindAt(i) !== 'timer');
  const end = chain.findIndex(isOther);
  return end < 0 ? [...chain] : chain.slice(0, end);
}
