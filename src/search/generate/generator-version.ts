/**
 * Identifies the mapping from seeds to generated scenarios. Increase it whenever that mapping
 * changes, so that saved searches never mix the seeds of two generators.
 */
export const GENERATOR_VERSION = 10;

/** The version if a plug-in has libraries, which change the explorer's budget, or TCP, which adds faults. */
export const LIBRARY_GENERATOR_VERSION = 11;
