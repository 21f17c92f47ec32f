/**
 * Determines which step of a run ended each link, disk and clock fault. Checks, explanations and
 * the viewer all use this timeline. For crashes and pauses, see `Lifecycles`.
 */

import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect, isHealable, kindOf } from '../../scenario/model/fault-traits';
import { machinesOf } from './fault-steps';
import { healableIds } from '../../scenario/model/step-ids';

export interface FaultPeriod {
  /** For a disk or clock, the step reduced to one setting and to nodes that recovered together. */
  readonly step: ResolvedFault;
  /** Undefined if the fault never ended. An incident, such as a restore, ends with its own step. */
  readonly endedBy: ResolvedFault | undefined;
}

type StepTest = (step: ResolvedFault) => boolean;
type FindLater = (test: StepTest) => ResolvedFault | undefined;

/** Disk and clock settings that persist until a later step overrides them. */
const SETTINGS = ['slowTicks', 'slowSyncTicks', 'stallTicks', 'fails', 'full', 'driftPpm'];
/** Changes that add to earlier ones instead of overriding them. */
const CUMULATIVE = ['stepTicks', 'rot'];

/** @param steps the steps that the run has executed, in order */
export function faultTimeline(steps: readonly ResolvedFault[]): FaultPeriod[] {
  return steps.flatMap((step, i) => {
    const next: FindLater = (test) => findAfter(steps, i, test);
    if (hasEffect(step, 'device')) return splitBySetting(step, next);
    if (!isHealable(step)) return machinesOf(step).length === 0 ? [] : { step, endedBy: step };
    const names = healableIds(step.id);
    return { step, endedBy: next((later) => 'heal' in later && names.includes(later.heal)) };
  });
}

/** Returns the first step after the one at `index` that passes a test. */
export function findAfter(
  steps: readonly ResolvedFault[],
  index: number,
  test: StepTest,
): ResolvedFault | undefined {
  for (let i = index + 1; i < steps.length; i++) if (test(steps[i]!)) return steps[i];
  return undefined;
}

function splitBySetting(step: ResolvedFault, next: FindLater): FaultPeriod[] {
  const { id, at, rule } = step;
  const all = machinesOf(step);
  return Object.entries(step).flatMap(([name, value]: [string, unknown]) => {
    const isFaulty = Boolean(Array.isArray(value) ? value.length : value);
    if (!isFaulty || ![...SETTINGS, ...CUMULATIVE].includes(name)) return [];
    const endOf = (node: number) =>
      next((later) => name in later && machinesOf(later).includes(node));
    const ends = all.map((node) => (SETTINGS.includes(name) ? endOf(node) : undefined));
    return [...new Set(ends)].map((endedBy) => {
      const nodes = all.filter((_, i) => ends[i] === endedBy);
      const part = { id, at, rule, [kindOf(step)]: { nodes }, [name]: value };
      return { step: part as unknown as ResolvedFault, endedBy };
    });
  });
}
