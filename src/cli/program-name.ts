/** What to type to run this program, for every command that we print, and which one it is. */

import { posix, win32 } from 'node:path';
import { type Shell, shellWord } from './shell';
import { thisShell } from './this-shell';

declare const RINGSIM_VERSION: string | undefined;

/** The version of the program; in tests none. */
export const VERSION = typeof RINGSIM_VERSION === 'string' ? RINGSIM_VERSION : '0.0.0';

/** How the program was started. */
export interface Start {
  /** The path that node was started with. */
  readonly script: string;
  /** The working directory. */
  readonly here: string;
  /** The folders in which a shell looks for programs, as it has them. */
  readonly path: string;
  readonly platform: NodeJS.Platform;
  readonly shell: Shell;
}

export const PROGRAM = programName({
  script: process.argv[1] ?? '',
  here: workingFolder(),
  path: process.env['PATH'] ?? '',
  platform: process.platform,
  shell: thisShell(),
});

/** It may have been removed. */
function workingFolder(): string {
  try {
    return process.cwd();
  } catch {
    return '';
  }
}

/** The program as it was called: `ringsim`, `npx ringsim`, `./Application`, `node dist/ringsim.js`. */
export function programName({ script, here, path, platform, shell }: Start): string {
  const paths = platform === 'win32' ? win32 : posix;
  const { delimiter, sep } = paths;
  const isOnPath = (folder: string) => path.split(delimiter).includes(folder);
  const [project = '', installed] = script.split(`${sep}node_modules${sep}`);
  if (installed !== undefined) {
    // Windows starts a global program from there, by a file beside `node_modules`.
    if (platform === 'win32' && isOnPath(project)) return 'ringsim';
    const isHere = `${here}${sep}`.startsWith(`${project}${sep}`);
    // What npx has fetched is in a project of its own.
    if (isHere || project.includes('_npx')) return 'npx ringsim';
  }
  if (script.endsWith(`${sep}ringsim`) && isOnPath(paths.dirname(script))) return 'ringsim';
  const near = paths.relative(here, script);
  const shown = near.length < script.length ? near : script;
  if (platform === 'win32' || script.endsWith('.js')) return `node ${shellWord(shown, shell)}`;
  // Without a folder a shell would look for it on its path.
  return shellWord(shown.includes(sep) ? shown : `./${shown}`, shell);
}
