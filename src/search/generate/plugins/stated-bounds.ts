/** Sizes clock and disk faults by a plug-in's bounds or timeouts, instead of by the latency. */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import {
  type FaultKind,
  type FaultKinds,
  type FaultTargets,
  oneNode,
  someNodes,
} from '../fault-kind';
import { logUniform, oneOf } from '../random-choice';

/** Returns kinds that reach the bounds and never exceed them. Without any sizes, nothing changes. */
export function withinBounds(
  kinds: FaultKinds,
  { bounds, timeoutScale, durationTicks }: FaultTargets,
): FaultKinds {
  const { clockStepTicks, diskDelayTicks } = bounds;
  const largestStep = clockStepTicks === undefined ? timeoutScale : () => clockStepTicks;
  const bounded = (name: string, kind: FaultKind): FaultKind => {
    // Steps add up, so only one kind may make them.
    if (largestStep !== undefined && kind.needs.includes('clock') && name !== 'clock drift')
      return name === 'clock step' ? clockSteps(largestStep) : { ...kind, appliesTo: () => false };
    // Only a stated bound lengthens the run.
    if (diskDelayTicks === undefined)
      return name === 'slow disk' && timeoutScale
        ? { ...kind, steps: slowSyncs(timeoutScale, durationTicks - 1) }
        : kind;
    if (name === 'slow disk') return { ...kind, steps: slowSyncs(() => diskDelayTicks) };
    const limit = (step: FaultStep) => withDiskDelayUpTo(diskDelayTicks, step);
    return { ...kind, steps: (...args) => kind.steps(...args).map(limit) };
  };
  return Object.fromEntries(
    Object.entries(kinds).map(([name, kind]) => [name, bounded(name, kind)]),
  );
}

/** Most bugs need a size near the bound, but a large fault can also hide what a small one shows. */
export function sizeUpTo(draw: Stream, most: number): number {
  return oneOf(draw, [most, draw.integer(1, most), logUniform(draw, 1, most)]);
}

/** One clock is off at a time, so no two clocks differ by more than `most`, apart from drift. */
function clockSteps(most: () => number): FaultKind {
  return {
    needs: ['clock'],
    faultClass: 'largeSkew',
    timing: 'consecutive',
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const clock = oneNode(draw, nodes);
      const stepTicks = sizeUpTo(draw, most()) * oneOf(draw, [-1, 1]);
      return [
        { id, at, clock, stepTicks },
        { id: `${id} ends`, at: at + ticks, clock, stepTicks: -stepTicks },
      ];
    },
  };
}

/** @param lastTick the tick by which the slow syncs must have finished */
function slowSyncs(most: () => number, lastTick = Infinity): FaultKind['steps'] {
  return (draw, { id, at, ticks }, { nodes }) => {
    const disk = someNodes(draw, nodes);
    const end = at + ticks;
    return [
      { id, at, disk, slowSyncTicks: Math.min(sizeUpTo(draw, most()), lastTick - end) },
      { id: `${id} ends`, at: end, disk, slowSyncTicks: 0 },
    ];
  };
}

/** A plug-in waits only for syncs. Using one setting for all delays keeps them from adding up. */
function withDiskDelayUpTo(most: number, step: FaultStep): FaultStep {
  if (!('disk' in step)) return step;
  const { slowTicks, slowSyncTicks = slowTicks, ...rest } = step;
  if (slowSyncTicks === undefined) return step;
  return { ...rest, slowSyncTicks: Math.min(most, slowSyncTicks) };
}
