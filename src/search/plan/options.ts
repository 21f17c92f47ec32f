/** Validates the options that select the faults and the length of a search. */

import { type FaultKindName, requireFaultKinds } from '../../common/fault-kinds';
import { InputError } from '../../common/input-error';
import { kindOf } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { parseTime } from '../../common/quantities';

/**
 * Which faults a search injects: `none`, only those that the cluster's settings tolerate
 * (`survivable`), any fault (`beyond`), or the listed kinds.
 */
export type FaultMode = 'none' | 'survivable' | 'beyond' | readonly FaultKindName[];

/** The number of seeds in the search of a test, or of a plug-in's module. */
export const DEFAULT_SEEDS = 100;

/** Options that add generated faults, and the checks that the scenario's settings guarantee. */
export interface FaultOptions {
  /**
   * `true` generates the faults that the cluster should tolerate, like `--faults`. A list generates
   * only those kinds, tolerated or not, like `--fault-kinds`. Default: true for a search of a scenario
   * that has no faults of its own, and otherwise false.
   */
  readonly faults?: boolean | readonly FaultKindName[];
  /** Also generates faults that the cluster need not tolerate, like `--beyond`. Default: false. */
  readonly beyond?: boolean;
}

/** The steps that are a scenario's work, and no fault. */
const WORK_STEPS: readonly string[] = ['act', 'burst', 'start'];

/** Returns the faults of a search that has not been told which to generate. */
export function defaultFaultMode({ faults, schedule, rubric }: Scenario): 'none' | 'survivable' {
  const hasOwn =
    schedule !== undefined || faults.some((step) => !WORK_STEPS.includes(kindOf(step)));
  return hasOwn || rubric !== undefined ? 'none' : 'survivable';
}

/** @throws InputError if the options are invalid, or the scenario cannot have generated faults */
export function faultModeOf(
  { faults = false, beyond = false }: FaultOptions,
  { rubric }: Scenario,
): FaultMode {
  if (typeof beyond !== 'boolean') throw new InputError('beyond', 'must be true or false');
  if (faults === false && !beyond) return 'none';
  if (rubric !== undefined)
    throw new InputError('faults', 'cannot be generated for a .conf scenario; use a .yaml file');
  if (typeof faults === 'boolean') return beyond ? 'beyond' : 'survivable';
  const kinds = requireFaultKinds('faults', faults);
  if (kinds.length === 0) throw new InputError('faults', 'the list is empty; name a kind of fault');
  if (beyond) throw new InputError('beyond', 'cannot be combined with a list of faults');
  return kinds;
}

/**
 * Converts a time budget to milliseconds, which are infinite if none is given.
 * @throws InputError unless it is a positive duration
 */
export function parseMaxTime(place: string, given: unknown): number {
  if (given === undefined) return Infinity;
  const time = typeof given === 'string' ? parseTime(given) : undefined;
  if (time !== undefined && 'micros' in time && time.micros > 0) return time.micros / 1000;
  throw new InputError(place, 'must be a positive duration with a unit, such as 30s or 5min');
}
