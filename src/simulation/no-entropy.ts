/**
 * An empty stand-in for the `crypto` module in bundled builds, because the real module takes
 * milliseconds to load. seedrandom needs it only to seed itself from system entropy, which
 * simulations never do.
 */
export {};
