/** Formats the measurements of the clients' read caches as summary rows. */

import { formatDuration } from '../../common/time-format';
import type { CacheMeasures } from '../measures/cache-measures';

type Row = [name: string, value: string];

export function cacheRows(cache: CacheMeasures | undefined, tickMicros: number | undefined): Row[] {
  if (cache === undefined || cache.reads === 0) return [];
  const { reads, hits, staleReads, staleTicks, invalidations, prefetches } = cache;
  const duration = (ticks: number) => formatDuration(Math.round(ticks), tickMicros);
  const invalidated = invalidations === 0 ? '' : `, ${invalidations} invalidations`;
  const stale =
    staleTicks &&
    `${share(staleReads, reads)}, by ${duration(staleTicks.mean)} on average and ${duration(staleTicks.max)} at most`;
  const rows: Row[] = [
    ['cache hits', `${share(hits, reads)} of ${reads} reads${invalidated}`],
    ['stale reads', stale ?? 'none'],
  ];
  if (prefetches > 0)
    rows.push([
      'prefetches',
      `${prefetches}, of which ${share(cache.wastedPrefetches, prefetches)} wasted`,
    ]);
  return rows;
}

function share(part: number, whole: number): string {
  return `${part} (${((100 * part) / whole).toFixed(1)}%)`;
}
