/** The limits of what a search tested, which its report states even if every run passed. */

import { pluralize } from '../../common/pluralize';
import { formatDuration } from '../../common/time-format';
import type { Oversized } from '../../simulation/network/emulnet';

/** Merging ignores repeats, so the runs of one seed may include the same run twice. */
export interface Bounds {
  readonly clockStepTicks: number;
  /** The most that faults added to one disk operation. */
  readonly diskDelayTicks: number;
  /** The largest message of each kind that was dropped for its size. */
  readonly oversized: readonly Oversized[];
  /** The seeds that these figures omit, because a release that did not measure them ran them. */
  readonly unmeasured: number;
}

export const NO_BOUNDS: Bounds = {
  clockStepTicks: 0,
  diskDelayTicks: 0,
  oversized: [],
  unmeasured: 0,
};

export function mergeBounds(a: Bounds, b: Bounds = NO_BOUNDS): Bounds {
  const sizes = new Map<string, number>();
  for (const { kind, bytes } of [...a.oversized, ...b.oversized])
    sizes.set(kind, Math.max(bytes, sizes.get(kind) ?? 0));
  return {
    clockStepTicks: Math.max(a.clockStepTicks, b.clockStepTicks),
    diskDelayTicks: Math.max(a.diskDelayTicks, b.diskDelayTicks),
    oversized: Array.from(sizes, ([kind, bytes]) => ({ kind, bytes })),
    unmeasured: a.unmeasured + b.unmeasured,
  };
}

export function boundsLines(bounds: Bounds | undefined, tickMicros: number | undefined): string[] {
  const { clockStepTicks, diskDelayTicks, oversized, unmeasured } = bounds ?? NO_BOUNDS;
  const upTo = (faults: string, ticks: number) =>
    ticks === 0 ? [] : [`${faults} of up to ${formatDuration(ticks, tickMicros)}`];
  const lists = {
    'Tested with': [...upTo('clock steps', clockStepTicks), ...upTo('disk delays', diskDelayTicks)],
    'Messages dropped for exceeding network.maxMessageSize': oversized.map(
      ({ kind, bytes }) => `${kind} (up to ${bytes} bytes)`,
    ),
  };
  const omitted =
    unmeasured === 0 ? '' : ` (not counting ${pluralize(unmeasured, 'seed')} of an older release)`;
  return Object.entries(lists).flatMap(([title, items]) =>
    items.length === 0 ? [] : `${title}: ${items.join(', ')}${omitted}`,
  );
}
