/** An eventual property fails because of where the nodes got stuck, not where it became false. */

import type { EventView } from '../../host/base/events';
import { EVENT_LEVELS } from '../../history/history';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';

/**
 * Returns the ID of the last event before the tick in which a property held again, or Infinity if
 * it never did.
 * @param first ID of the event that reports the violation
 */
export function* findViolationEnd(first: number): Task<number> {
  let name = '';
  let tick = 0;
  let beforeTick = 0;
  let end = Infinity;
  const on = ({ id, time, kind, data }: EventView) => {
    if (time > tick) {
      tick = time;
      beforeTick = id - 1;
    }
    if (kind !== 'propertyChanged') return;
    if (id === first) name = data.name;
    if (data.holds && data.name === name) end = Math.min(end, Math.max(first, beforeTick));
  };
  yield* replay({ sinks: [{ kinds: EVENT_LEVELS.messages, on }], isEnough: () => end < Infinity });
  return end;
}
