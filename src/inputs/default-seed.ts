/** The seed used when none is given. */
export const DEFAULT_SEED = '1';
