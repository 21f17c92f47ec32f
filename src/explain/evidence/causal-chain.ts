/** Describes a causal chain, merging related and repeated events into single lines. */

import type { SimulationEvent } from '../../history/event';
import { type TimedPlan, timeOf } from '../format/times';
import { formatStepSuffix, describeEvent } from '../format/describe-event';
import type { EventLine, Line } from '../model/types';

/** Number of most recent steps to show when a causal chain is too long to print in full. */
const LATEST_SHOWN = 10;
const EARLIEST_SHOWN = 2;

/** One line of a causal chain. It has the time and ID of the latest event that it covers. */
interface ChainStep extends EventLine {
  /** Number of events that this line describes. */
  readonly count: number;
}

/**
 * Returns the lines of a causal chain, omitting the middle of a long one.
 * @param chain event ids, latest first
 * @param causes the events by id; those in the middle of a long chain may be absent
 */
export function describeCausalChain(
  chain: readonly number[],
  causes: ReadonlyMap<number, SimulationEvent>,
  plan: TimedPlan,
): Line[] {
  const events = chain.map((id) => causes.get(id)).filter((event) => event !== undefined);
  const steps = chainSteps(events, plan);
  const unknown = chain.length - events.length;
  const shown = steps.length <= LATEST_SHOWN + EARLIEST_SHOWN + 1 && unknown === 0;
  if (shown) return steps;
  const nearest = steps.slice(0, Math.min(LATEST_SHOWN, steps.length - 1));
  const first = steps.slice(Math.max(nearest.length, steps.length - EARLIEST_SHOWN));
  const shownCount = [...nearest, ...first].reduce((sum, { count }) => sum + count, 0);
  return [...nearest, `... ${chain.length - shownCount} events omitted`, ...first];
}

/**
 * Groups the events of a causal chain into steps, one per output line.
 * @param events the causal chain, latest first
 */
export function chainSteps(events: readonly SimulationEvent[], plan: TimedPlan): ChainStep[] {
  const steps: ChainStep[] = [];
  for (let i = 0; i < events.length;) {
    const event = events[i]!;
    const [count, suffix] = mergeCauses(events, i, plan);
    steps.push({
      id: event.id,
      time: event.time,
      text: describeEvent(event, plan) + suffix,
      count,
    });
    i += count;
  }
  return steps;
}

/** Merges a message's fate with its sending, and the consecutive firings of a periodic timer. */
function mergeCauses(
  events: readonly SimulationEvent[],
  i: number,
  plan: TimedPlan,
): [count: number, suffix: string] {
  const event = events[i]!;
  const cause = events[i + 1];
  if (cause?.kind === 'sent' && event.kind !== 'sent')
    return [2, `, sent at ${timeOf(cause.time, plan)}`];
  let count = 1;
  while (isSameTimer(event, events[i + count])) count++;
  if (count === 1) return [1, formatStepSuffix(event, plan)];
  return [count, ` (${count} times since ${timeOf(events[i + count - 1]!.time, plan)})`];
}

/** Whether both events are firings of the same timer on the same node. */
export function isSameTimer(a: SimulationEvent, b: SimulationEvent | undefined): boolean {
  return a.kind === 'timer' && b?.kind === 'timer' && a.node === b.node && a.timer === b.timer;
}
