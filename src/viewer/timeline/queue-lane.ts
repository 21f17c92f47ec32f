/** The timeline chart of each node's CPU queue. */

import { max, sort } from 'd3-array';
import { pluralize } from '../../common/pluralize';
import { formatNumber } from '../ui/format';
import type { Lane } from './lane';
import { type Series, seriesLane } from './series-lane';

/** In a larger cluster, only the longest queues are charted. */
const ROWS_MAX = 12;

/** Returns the queues to show, in their original order. A large cluster shows only the longest. */
export function longestQueues(queues: readonly Series[]): Series[] {
  const longest = sort(queues, ({ values }) => -(max(values) ?? 0)).slice(0, ROWS_MAX);
  return queues.filter((queue) => longest.includes(queue));
}

export function queueLane(shown: readonly Series[], nodes: number): Lane {
  const peak = max(shown, ({ values }) => max(values)) ?? 0;
  const title = shown.length < nodes ? `queues (the ${shown.length} longest)` : 'queues';
  return seriesLane([[title, 'open'], [`max ${pluralize(peak, 'message')}`]], shown, 'open');
}

/** Formats the queues that are not empty at a time, for the tooltip. */
export function formatQueues(queues: readonly Series[], time: number): string {
  const lengths = queues.flatMap(({ label, times, values }) => {
    const length = values[times.findLastIndex((each) => each <= time)] ?? 0;
    return length === 0 ? [] : `${formatNumber(length)} at ${label}`;
  });
  return lengths.length === 0 ? '' : `queued: ${lengths.join(', ')}`;
}
