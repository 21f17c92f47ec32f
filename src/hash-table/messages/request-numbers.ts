/**
 * Allocates request numbers. Replicas and coordinators detect duplicate requests by client id and
 * request number. A client loses its counter when it restarts, so each boot uses a new, higher
 * block of numbers.
 */

/**
 * Plus a node's number, the client ID of the commands that have none. Lower IDs are left for clients
 * that choose their own.
 */
export const FIRST_ROUTER_ID = 0x100_0000;
/** Plus a node's number, the client ID of the quorum calls that have no client. */
export const FIRST_INTERNAL_CLIENT = 0x8000_0000;

/** Plus a key's number, the request of client 0 that preloads it in a simulation. */
export const FIRST_PRELOAD_REQUEST = 1_000_000_000;

/** Plus its number, the request of client 0 that stands for a `plant` step. */
export const FIRST_PLANT_REQUEST = 2_000_000_000;

const REQUESTS_PER_BOOT = 0x1_0000_0000;

/** Whether a request preloads or plants a key. It is a write like any other, but no part of the load. */
export function isPreload({ client, request = 0 }: { client?: number; request?: number }): boolean {
  return client === 0 && request >= FIRST_PRELOAD_REQUEST;
}

export function isPlanted({ client, request = 0 }: { client?: number; request?: number }): boolean {
  return client === 0 && request >= FIRST_PLANT_REQUEST;
}

/** Returns the first number of the requests that a simulated client's cache makes on its own. */
export function firstCacheRequestOf(boot: number): number {
  return firstRequestOf(boot) + REQUESTS_PER_BOOT / 2;
}

/** Returns the first request number that a client uses in the given boot. */
export function firstRequestOf(boot: number): number {
  // Return a literal for the first boot, because V8 would compute the general formula as a slower
  // floating-point number.
  return boot === 1 ? 1 : (boot - 1) * REQUESTS_PER_BOOT + 1;
}
