/** Counts how much the schedules of a search have explored. */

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
