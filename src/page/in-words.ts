/** Number formatting for the viewer. It avoids Intl, which takes about 200 ms to load. */

import { ticksInWords } from '../scenario/time-words';

/** Adds thousands separators: `280,634`. */
export function figure(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

export function tickInWords(tick: number, tickMicros: number | undefined): string {
  return tick === 0 ? '0' : ticksInWords(tick, tickMicros);
}
