import type { RunRecord } from '../../history/run';

/** The run so far, for each error that has stopped a whole search. It may be a probe. */
export const stoppedRuns = new WeakMap<object, RunRecord>();
