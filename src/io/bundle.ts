/** The package version, which the bundler defines at build time. */
declare const RINGSIM_VERSION: string | undefined;

/** True when running from a bundle in `dist`; false when running from source, as tests do. */
export const IS_BUNDLE = typeof RINGSIM_VERSION === 'string';
