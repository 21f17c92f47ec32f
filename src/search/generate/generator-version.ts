/**
 * Identifies the mapping from seeds to generated scenarios. Increase it whenever that mapping
 * changes, so that saved searches never mix the seeds of two generators.
 */
export const GENERATOR_VERSION = 10;

/** The version if a plug-in has libraries. The scenarios are the same, but not the explorer's budget. */
export const LIBRARY_GENERATOR_VERSION = 11;
