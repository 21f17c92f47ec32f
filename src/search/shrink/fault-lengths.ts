/** Keeps shrinking from prolonging a fault, which would then seem to be all that the failure needs. */

import { nodesIn } from '../../analysis/state/fault-steps';
import { faultTimeline, findAfter } from '../../analysis/state/fault-timeline';
import type { RunRecord } from '../../history/run';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect, targetOf } from '../../scenario/model/fault-traits';

/** Whether a fault that ended in the run `before` lasts longer in `run`. */
export function prolongsFault(run: RunRecord, before: RunRecord): boolean {
  const allowed = lengthsOf(before.plan.faults, Infinity);
  const lengths = lengthsOf(run.plan.faults, run.scenario.durationTicks);
  return [...lengths].some(([id, ticks]) => ticks > (allowed.get(id) ?? Infinity));
}

/** @param endTick ends the faults that no step ends */
function lengthsOf(faults: readonly ResolvedFault[], endTick: number): Map<string, number> {
  const lengths = new Map<string, number>();
  for (const { step, endedBy } of [...faultTimeline(faults), ...outagesIn(faults)])
    lengths.set(step.id, Math.max(lengths.get(step.id) ?? 0, (endedBy?.at ?? endTick) - step.at));
  return lengths;
}

function outagesIn(faults: readonly ResolvedFault[]) {
  return faults.flatMap((step, index) => {
    if (!hasEffect(step, 'down', 'pause')) return [];
    const end = hasEffect(step, 'down') ? 'up' : 'resume';
    return nodesIn(targetOf(step)).map((node) => {
      const ends = (later: ResolvedFault) =>
        hasEffect(later, end) && nodesIn(targetOf(later)).includes(node);
      return { step, endedBy: findAfter(faults, index, ends) };
    });
  });
}
