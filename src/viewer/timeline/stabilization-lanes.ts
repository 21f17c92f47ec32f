/** The timeline's charts of under-replicated keys and stale reads. */

import { bisectLeft, bisectRight, max } from 'd3-array';
import { pluralize } from '../../common/pluralize';
import type { Stabilization } from '../data/stabilization';
import type { Lane } from './lane';
import { seriesLane } from './series-lane';
import { marksLane } from './store-event-lanes';

export function stabilizationLanes(found: Stabilization): Lane[] {
  const [keys, reads] = describeStabilization(found, 0, Infinity);
  return [
    ...(keys === '' ? [] : [seriesLane([[keys, 'open']], [{ ...found, label: '' }], 'open')]),
    ...(reads === '' ? [] : [marksLane(reads, 'bad', found.staleReads)]),
  ];
}

/** Describes a period. A text is empty if there is nothing to report. */
export function describeStabilization(
  { times, values, staleReads }: Stabilization,
  from: number,
  to: number,
): [keys: string, reads: string] {
  const peak =
    max(values.slice(Math.max(0, bisectRight(times, from) - 1), bisectLeft(times, to))) ?? 0;
  const stale = staleReads.filter((time) => from <= time && time < to).length;
  return [
    peak === 0 ? '' : `up to ${pluralize(peak, 'under-replicated key')}`,
    stale === 0 ? '' : pluralize(stale, 'stale read'),
  ];
}
