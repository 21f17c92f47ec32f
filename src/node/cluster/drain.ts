/** The graceful shutdown of a node. */

/** How long a stopping node or proxy waits for the requests of its clients and peers. */
export const DRAIN_TICKS = 10_000;
