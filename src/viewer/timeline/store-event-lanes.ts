/** The timeline's lanes for the events that a custom store records, one lane per kind. */

import type { EventColumns } from '../data/event-columns';
import { formatNumber } from '../ui/format';
import type { Lane } from './lane';

const LANES_MAX = 6;
const MARK_HEIGHT = 8;

export function storeEventLanes({ at, kind, kinds, subtype, storeEvents }: EventColumns): Lane[] {
  const code = kinds.indexOf('storeEvent');
  return storeEvents.slice(0, LANES_MAX).map((name, i) => {
    const times = at.filter((_, event) => kind[event] === code && subtype[event] === i + 1);
    return marksLane(`${formatNumber(times.length)} ${name}`, 'cut', times);
  });
}

export function marksLane(name: string, fill: string, times: Iterable<number>): Lane {
  return {
    names: [[name, fill]],
    height: MARK_HEIGHT,
    draw: ({ context, color }, x, top) => {
      context.fillStyle = color(fill);
      for (const left of new Set(Array.from(times, (time) => Math.round(x(time)))))
        context.fillRect(left, top, 2, MARK_HEIGHT - 1);
    },
  };
}
