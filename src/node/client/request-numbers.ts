/**
 * Replicas and coordinators identify a request by its client id and number. A client loses its
 * counter when it restarts, so each boot uses its own block of numbers, above those of all earlier
 * boots.
 */

const REQUESTS_PER_BOOT = 0x1_0000_0000;

/** The number of a client's first request in a boot. */
export function firstRequestOf(boot: number): number {
  // Special-case the first boot: V8 represents the product as a double even when it is 0.
  return boot === 1 ? 1 : (boot - 1) * REQUESTS_PER_BOOT + 1;
}
