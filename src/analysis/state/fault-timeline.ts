/** Determines which step of a run ended each link, disk and clock fault. */

import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { machinesOf } from './fault-steps';

export interface FaultPeriod {
  /** For a disk or clock, the step reduced to one setting and to nodes that recovered together. */
  readonly step: ResolvedFault;
  /** Undefined if the fault never ended. An incident, such as a restore, ends with its own step. */
  readonly endedBy: ResolvedFault | undefined;
}

/** Disk and clock settings that persist until a later step overrides them. */
const SETTINGS = ['slowTicks', 'slowSyncTicks', 'stallTicks', 'fails', 'full', 'driftPpm'];
/** Changes that add to earlier ones instead of overriding them. */
const CUMULATIVE = ['stepTicks', 'rot'];

/** @param steps the steps that the run has executed, in order */
export function faultTimeline(steps: readonly ResolvedFault[]): FaultPeriod[] {
  return steps.flatMap((step, i) => {
    if ('disk' in step || 'clock' in step) return splitBySetting(step, steps.slice(i + 1));
    if (!('link' in step || 'partition' in step))
      return machinesOf(step).length === 0 ? [] : { step, endedBy: step };
    const heals = (later: ResolvedFault) =>
      'heal' in later && (step.id === later.heal || step.id.startsWith(`${later.heal} #`));
    return { step, endedBy: steps.slice(i + 1).find(heals) };
  });
}

function splitBySetting(step: ResolvedFault, later: readonly ResolvedFault[]): FaultPeriod[] {
  const { id, at, rule } = step;
  const device = 'disk' in step ? 'disk' : 'clock';
  const all = machinesOf(step);
  return Object.entries(step).flatMap(([name, value]: [string, unknown]) => {
    const isFaulty = Boolean(Array.isArray(value) ? value.length : value);
    if (!isFaulty || ![...SETTINGS, ...CUMULATIVE].includes(name)) return [];
    const overrides = SETTINGS.includes(name) ? later.filter((each) => name in each) : [];
    const ends = all.map((node) => overrides.find((each) => machinesOf(each).includes(node)));
    return [...new Set(ends)].map((endedBy) => {
      const nodes = all.filter((_, i) => ends[i] === endedBy);
      const part = { id, at, rule, [device]: { nodes }, [name]: value };
      return { step: part as unknown as ResolvedFault, endedBy };
    });
  });
}
