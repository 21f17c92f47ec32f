/**
 * Identifies the mapping from seeds to generated scenarios. Increase it whenever that mapping
 * changes, so that saved searches never mix the seeds of two generators.
 */
export const GENERATOR_VERSION = 27;
