/** Counts how much the schedules of a search have explored. */

import { pluralize } from '../../common/pluralize';

export interface Explored {
  readonly schedules: number;
  /** How many of them ran in the simulator. */
  readonly simulated: number;
  readonly steps: number;
  /**
   * The smallest hashes of the states, in ascending order. Their density gives the number of all.
   * Only the explorer's guided runs record states.
   */
  readonly states: readonly number[];
  /** Kinds of message. */
  readonly neverArrived: readonly string[];
}

export const STATE_HASHES = 0x4000_0000;
/** The estimate has a standard error of 6%. */
const HASHES_KEPT = 256;

export const NOTHING_EXPLORED: Explored = {
  schedules: 0,
  simulated: 0,
  steps: 0,
  states: [],
  neverArrived: [],
};

export function mergeExplored(a: Explored, b: Explored): Explored {
  return {
    schedules: a.schedules + b.schedules,
    simulated: a.simulated + b.simulated,
    steps: a.steps + b.steps,
    states: [
      ...Int32Array.from(new Set([...a.states, ...b.states]))
        .sort()
        .subarray(0, HASHES_KEPT),
    ],
    neverArrived: b.neverArrived.filter(
      (kind) => a.schedules === 0 || a.neverArrived.includes(kind),
    ),
  };
}

export function distinctStatesOf({ states }: Explored): number {
  if (states.length < HASHES_KEPT) return states.length;
  return Number((((HASHES_KEPT - 1) * STATE_HASHES) / states.at(-1)!).toPrecision(2));
}

export function exploredLines(explored: Explored | undefined): string[] {
  if (explored === undefined) return [];
  const { schedules, simulated, steps, states, neverArrived } = explored;
  const about = states.length < HASHES_KEPT ? '' : 'about ';
  const distinct = `, ${about}${pluralize(distinctStatesOf(explored), 'distinct state')}`;
  const counts = `Explored: ${pluralize(schedules, 'schedule')} (${simulated} in the simulator), ${pluralize(steps, 'step')}${states.length > 0 ? distinct : ''}`;
  const missing = `Messages that never arrived in a schedule: ${neverArrived.join(', ')}`;
  return neverArrived.length > 0 ? [counts, missing] : [counts];
}
