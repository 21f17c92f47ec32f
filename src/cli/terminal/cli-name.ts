/** The CLI's name in the command lines that ringsim prints. */

import { posix, win32 } from 'node:path';
import { type Shell, quoteShellArg } from '../../shell/shell-quote';
import { detectShell } from '../../shell/detect-shell';
import { PACKAGE_RUNNER } from '../../shell/package-runner';

/** How the CLI was started. */
export interface Invocation {
  /** The script path that was passed to node. */
  readonly script: string;
  /** The working directory. */
  readonly here: string;
  /** The value of the PATH environment variable. */
  readonly path: string;
  readonly platform: NodeJS.Platform;
  readonly shell: Shell;
}

export const CLI_NAME = cliName({
  script: process.argv[1] ?? '',
  here: workingDirectory(),
  path: process.env['PATH'] ?? '',
  platform: process.platform,
  shell: detectShell(),
});

/** Returns the working directory, or an empty string if it has been deleted. */
function workingDirectory(): string {
  try {
    return process.cwd();
  } catch {
    return '';
  }
}

/**
 * Returns the name the user invoked: `ringsim`, `npx ringsim`, `./Application` or `node
 * dist/ringsim.js`.
 */
export function cliName({ script, here, path, platform, shell }: Invocation): string {
  const paths = platform === 'win32' ? win32 : posix;
  const { delimiter, sep } = paths;
  const isOnPath = (directory: string) => path.split(delimiter).includes(directory);
  const [project = '', installed] = script.split(`${sep}node_modules${sep}`);
  if (installed !== undefined) {
    if (PACKAGE_RUNNER === 'yarn') return 'yarn ringsim';
    // On Windows, a global install is launched by a shim next to `node_modules`.
    if (platform === 'win32' && isOnPath(project)) return 'ringsim';
    const isHere = `${here}${sep}`.startsWith(`${project}${sep}`);
    // npx installs fetched packages in a separate `_npx` project.
    if (isHere || project.includes('_npx')) return 'npx ringsim';
  }
  if (script.endsWith(`${sep}ringsim`) && isOnPath(paths.dirname(script))) return 'ringsim';
  const near = paths.relative(here, script);
  const shown = near.length < script.length ? near : script;
  if (platform === 'win32' || script.endsWith('.js')) return `node ${quoteShellArg(shown, shell)}`;
  // Without a directory part, the shell would search PATH for the script.
  return quoteShellArg(shown.includes(sep) ? shown : `./${shown}`, shell);
}
