/** Converts the faults injected during a run into labeled time intervals for the timeline. */

import { describeEvent } from '../../analysis/explain/format/describe-event';
import { describeFault } from '../../analysis/explain/format/describe-fault';
import { joinWithAnd } from '../../analysis/explain/format/join-with-and';
import { nodesIn } from '../../analysis/state/fault-steps';
import type { History } from '../../history/history';
import { nodeName } from '../../node/base/address';
import type { ResolvedFault, Target } from '../../scenario/model/fault-plan';

export interface FaultBand {
  readonly text: string;
  /** The tick at which the fault starts. It equals `to` for an instantaneous fault. */
  readonly from: number;
  readonly to: number;
  /** True for a crash, leave or pause, which the node table already shows as a node state. */
  readonly isState?: true;
  /** For a partition, the nodes on each side. */
  readonly sides?: readonly (readonly number[])[];
}

/** Maps each node fault to the action that ends it; for example, `start` ends a `crash`. */
const ENDED_BY = { crash: 'start', leave: 'start', pause: 'resume' } as const;
const STATE_LABELS = { crash: 'down', leave: 'left the cluster', pause: 'paused' } as const;

export function faultBands(
  faults: readonly ResolvedFault[],
  durationTicks: number,
  tickMicros?: number,
): FaultBand[] {
  return faults.flatMap((step, i): FaultBand[] => {
    const later = faults.slice(i + 1);
    const from = step.at;
    const action = (['crash', 'leave', 'pause'] as const).find((name) => name in step);
    if (action !== undefined) {
      const nodes = targetOf(step, action);
      const ends = nodes.map((node) => {
        const end = later.find((other) => targetOf(other, ENDED_BY[action]).includes(node));
        return end?.at ?? durationTicks;
      });
      // Nodes that recover at the same time share one interval on the timeline.
      return [...new Set(ends)].map((to) => {
        const together = nodes.filter((_, place) => ends[place] === to);
        return {
          text: `${joinWithAnd(together.map(nodeName))} ${STATE_LABELS[action]}`,
          from,
          to,
          isState: true,
        };
      });
    }
    if ('partition' in step || 'link' in step) {
      const heal = later.find((other) => 'heal' in other && isStepOrRepeat(other.heal, step.id));
      const sides = 'partition' in step ? { sides: step.partition.map(nodesIn) } : {};
      return [
        { text: describeFault(step, tickMicros), from, to: heal?.at ?? durationTicks, ...sides },
      ];
    }
    const text = describeFault(step, tickMicros);
    return text === '' || 'heal' in step ? [] : [{ text, from, to: from }];
  });
}

/** Returns the faults that hit the calls of apps. The plan has only the times at which they were armed. */
export function interruptBands(history: History, tickMicros?: number): FaultBand[] {
  return history.where({ kind: 'appInterrupted' }).map((event) => ({
    text: describeEvent(event, { faults: [], tickMicros }),
    from: event.time,
    to: event.time + (event.fault === 'pause' ? event.ticks : 0),
  }));
}

function targetOf(step: ResolvedFault, action: string): readonly number[] {
  const target = (step as unknown as Readonly<Record<string, Target | undefined>>)[action];
  return target === undefined ? [] : nodesIn(target);
}

/**
 * Whether healing the fault named `healed` also ends the fault `id`. It does if the ids are equal
 * or if `id` is a repetition, such as `cut #2` for `cut`.
 */
function isStepOrRepeat(healed: string, id: string): boolean {
  return id === healed || id.startsWith(`${healed} #`);
}
