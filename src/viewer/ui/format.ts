/** Number formatting for the viewer. It avoids Intl, which takes about 200 ms to load. */

import { formatDuration } from '../../common/time-format';

/** Adds thousands separators: `280,634`. */
export function formatNumber(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

export function formatAxisTime(tick: number, tickMicros: number | undefined): string {
  return tick === 0 ? '0' : formatDuration(tick, tickMicros);
}
