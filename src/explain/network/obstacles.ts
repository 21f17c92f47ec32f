/** Reads from the simulator's record what lost a message or kept it waiting, and which step did. */

import type { DropReason } from '../../host/base/events';
import type { Place, Wait } from '../../host/base/transit';
import type { Innocence } from '../format/times';
import type { TrackedMessage } from '../trace/message-tracker';

export interface Obstacle {
  readonly place: Place | 'lost' | DropReason;
  /** The IDs of the fault steps that each suffice to cause it. Empty if a setting caused it. */
  readonly steps: readonly string[];
  /** The length of the wait; Infinity if the message was lost or dropped. */
  readonly ticks: number;
  /** Whether the message was still waiting, so that `ticks` is only the wait so far. */
  readonly isOngoing?: boolean;
}

/** Returns what lost or dropped a message or, failing that, its longest wait so far. */
export function obstacleOf(
  message: TrackedMessage,
  { trace }: { readonly trace: { readonly now: number } },
): Obstacle | undefined {
  return lossOf(message) ?? delaysOf(message, trace.now)[0];
}

export function lossOf({ fate, fateAt, transit }: TrackedMessage): Obstacle | undefined {
  if (fate === 'arrived' || fate === 'under way') return undefined;
  return { place: fate, steps: transit?.stepsBehind(fate, fateAt) ?? [], ticks: Infinity };
}

/** Returns a message's total wait for each place and cause, longest first. A recording has none. */
export function delaysOf({ fate, fateAt, transit }: TrackedMessage, now: number): Obstacle[] {
  const waits = transit?.waitsUntil(fate === 'under way' ? now : fateAt) ?? [];
  const ongoing = waits.filter(({ until }) => fate === 'under way' && until === now).map(causeOf);
  return totalsOf(waits).map((each) => ({ ...each, isOngoing: ongoing.includes(causeOf(each)) }));
}

export function totalsOf(waits: readonly Wait[]): Obstacle[] {
  const totals = new Map<string, Obstacle>();
  for (const { place, steps, from, until } of waits) {
    const cause = causeOf({ place, steps });
    totals.set(cause, { place, steps, ticks: (totals.get(cause)?.ticks ?? 0) + until - from });
  }
  return [...totals.values()].sort((a, b) => b.ticks - a.ticks);
}

/** Returns a key that the obstacles with the same place and steps share. */
export function causeOf({ place, steps }: { place: string; steps: readonly string[] }): string {
  return `${place} ${steps.join()}`;
}

/** Returns the step to name for an obstacle, which is innocent only if all of its steps are. */
export function blamedStep(
  obstacle: Pick<Obstacle, 'steps'> | undefined,
  { innocent }: Innocence,
): string | undefined {
  return obstacle?.steps.find((step) => innocent?.has(step) !== true) ?? obstacle?.steps[0];
}

/** Whether only steps that the failure does not need caused an obstacle. */
export function isInnocent(
  obstacle: Pick<Obstacle, 'steps'> | undefined,
  context: Innocence,
): boolean {
  const step = blamedStep(obstacle, context);
  return step !== undefined && context.innocent?.has(step) === true;
}
