/** Counts the work of all virtual processes. Unlike CPU time, it is the same on every machine. */
export const workMeter = {
  /** The steps of the turns that have ended; see `spend`. */
  steps: 0,
  /** The size of the code that boots have evaluated. */
  bootBytes: 0,
};
