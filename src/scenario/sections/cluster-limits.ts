/** Limits and defaults that the key declarations share with the builder and the validators. */

export const NODES_MAX = 1_000_000;
/**
 * Maximum replication factor. Each request to a replica lists the key's replicas, and that list
 * holds at most 255 entries.
 */
export const REPLICAS_MAX = 255;
/** The store's default operation timeout and re-replication retry interval, in ticks. */
export const COURSE_STORE = { operationTimeoutTicks: 10, offerRetryTicks: 5 };

/** The longest time in `cluster.cpu`. */
export const SERVICE_TICKS_MAX = 1_000_000;
/** The largest factor of a `slow` or `surge` step. */
export const LOAD_FACTOR_MAX = 10_000;
