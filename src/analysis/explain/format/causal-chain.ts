/** Formats a causal chain, merging related and repeated events into single lines. */

import type { SimulationEvent } from '../../../history/event';
import { type TimedPlan, timeOf } from './times';
import { formatStepSuffix, describeEvent } from './describe-event';

/** Number of most recent steps to show when a causal chain is too long to print in full. */
const LATEST_SHOWN = 10;
const EARLIEST_SHOWN = 2;

/** One line of a causal chain, covering one event or several related events. */
export interface ChainStep {
  /** The most recent of the events that this line describes. */
  readonly event: SimulationEvent;
  readonly text: string;
  /** Number of events that this line describes. */
  readonly count: number;
}

/**
 * Formats the causal chain of an event as lines of text.
 * @param chain event ids, latest first
 * @param causes the events by id; those in the middle of a long chain may be absent
 */
export function formatCausalChain(
  chain: readonly number[],
  causes: ReadonlyMap<number, SimulationEvent>,
  plan: TimedPlan,
): string[] {
  const events = chain.map((id) => causes.get(id)).filter((event) => event !== undefined);
  const steps = chainSteps(events, plan).map(({ event, text, count }) => {
    return { text: formatTimeAndId(event, plan) + text, count };
  });
  const unknown = chain.length - events.length;
  const shown = steps.length <= LATEST_SHOWN + EARLIEST_SHOWN + 1 && unknown === 0;
  if (shown) return steps.map(({ text }) => text);
  const nearest = steps.slice(0, Math.min(LATEST_SHOWN, steps.length - 1));
  const first = steps.slice(Math.max(nearest.length, steps.length - EARLIEST_SHOWN));
  const ends = [...nearest, ...first];
  const shownCount = ends.reduce((sum, { count }) => sum + count, 0);
  const texts = ends.map(({ text }) => text);
  texts.splice(nearest.length, 0, `... ${chain.length - shownCount} events omitted`);
  return texts;
}

/**
 * Groups the events of a causal chain into steps, one per output line.
 * @param events the causal chain, latest first
 */
export function chainSteps(events: readonly SimulationEvent[], plan: TimedPlan): ChainStep[] {
  const steps: ChainStep[] = [];
  for (let i = 0; i < events.length;) {
    const step =
      messageStep(events, i, plan) ?? timerStep(events, i, plan) ?? plainStep(events[i]!, plan);
    steps.push(step);
    i += step.count;
  }
  return steps;
}

/** Merges a message's delivery, loss or drop with the event that sent it. */
function messageStep(
  events: readonly SimulationEvent[],
  i: number,
  plan: TimedPlan,
): ChainStep | undefined {
  const event = events[i]!;
  const sent = events[i + 1];
  if (sent?.kind !== 'sent' || event.kind === 'sent') return undefined;
  return {
    event,
    text: `${describeEvent(event, plan)}, sent at ${timeOf(sent.time, plan)}`,
    count: 2,
  };
}

/** Merges consecutive firings of a periodic timer. */
function timerStep(
  events: readonly SimulationEvent[],
  i: number,
  plan: TimedPlan,
): ChainStep | undefined {
  const event = events[i]!;
  if (event.kind !== 'timer') return undefined;
  let end = i + 1;
  for (; end < events.length; end++) {
    const cause = events[end]!;
    if (cause.kind !== 'timer' || cause.node !== event.node || cause.timer !== event.timer) break;
  }
  const count = end - i;
  const since = count === 1 ? '' : ` (${count} times since ${timeOf(events[end - 1]!.time, plan)})`;
  return { event, text: `${describeEvent(event, plan)}${since}`, count };
}

function plainStep(event: SimulationEvent, plan: TimedPlan): ChainStep {
  return { event, text: `${describeEvent(event, plan)}${formatStepSuffix(event, plan)}`, count: 1 };
}

const TIME_WIDTH = 10;
const ID_WIDTH = 6;

function formatTimeAndId({ time, id }: SimulationEvent, plan: TimedPlan): string {
  return `${timeOf(time, plan).padEnd(TIME_WIDTH)} event ${String(id).padEnd(ID_WIDTH)} `;
}
