/** What a debugger needs to show a program's own files. */

import { pathToFileURL } from 'node:url';
import { PROGRAM_URL } from '../realm';
import { sha256 } from './disk-cache';

/** Debuggers step over the scripts in `node_modules`. */
export const RUNTIME_COMMENT = '\n//# sourceURL=ringsim:///node_modules/ringsim/runtime.js';

/**
 * `--inspect-brk` stops before any program is compiled, when a debugger cannot show its files yet.
 * With this statement, each program stops as well, before its first boot.
 */
export function breakOnStart(): string {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  return flags.includes('--inspect-brk') ? 'if ($sim.isFirstBoot()) debugger;' : '';
}

/**
 * Returns the comments that end a program's code.
 * @param isOwn whether a file is part of ringsim, which a debugger should step over
 */
export function debuggerComments(
  code: string,
  { paths, names, mappings }: { paths: string[]; names: string[]; mappings: string },
  isOwn: (path: string) => boolean,
): string {
  const sources = paths.map((path) => pathToFileURL(path).href);
  const ignoreList = paths.flatMap((path, i) => (isOwn(path) ? i : []));
  const map = JSON.stringify({ version: 3, sources, names, mappings, ignoreList });
  const directives = {
    // A breakpoint applies to every script with the same URL.
    sourceURL: `ringsim:///${sha256(code + paths.join()).slice(0, 12)}/${PROGRAM_URL}`,
    sourceMappingURL: `data:application/json;base64,${Buffer.from(map).toString('base64')}`,
  };
  // Test runners would take a literal directive for that of ringsim's own bundle.
  return Object.entries(directives)
    .map(([name, url]) => `\n//# ${name}=${url}`)
    .join('');
}
