/**
 * Replaces `crypto` in the bundles. seedrandom loads it only to seed itself from system entropy,
 * which a run never does, and loading it takes milliseconds.
 */
export {};
