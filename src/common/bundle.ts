import { resolve } from 'node:path';

/** The package version, which the bundler defines at build time. */
declare const RINGSIM_VERSION: string | undefined;

/** True when running from a bundle in `dist`; false when running from source, as tests do. */
export const IS_BUNDLE = typeof RINGSIM_VERSION === 'string';

/** The package version, or `0.0.0` when running from source. */
export const VERSION = typeof RINGSIM_VERSION === 'string' ? RINGSIM_VERSION : '0.0.0';

/**
 * The package's root directory. It is the parent of `dist` in a bundle, and the parent of `src`
 * when running from source.
 */
export const PACKAGE_ROOT = resolve(__dirname, IS_BUNDLE ? '..' : '../..');

/** The directory of the code that is running. */
export const OWN_DIRECTORY = resolve(PACKAGE_ROOT, IS_BUNDLE ? 'dist' : 'src');
