/**
 * The command that runs an installed package's executable. Yarn's Plug'n'Play has no `node_modules`,
 * so `npx` would download whichever package has that name.
 */
export const PACKAGE_RUNNER = process.versions['pnp'] === undefined ? 'npx' : 'yarn';
