/**
 * Finds the Node.js that a suite compares the simulator with. Releases differ in many details, and
 * simulated programs get those of Node.js 20, so the one that runs the simulator is no reference.
 */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Returns the path of Node.js 20, the release that the simulator models. */
export function modeledNode(): string {
  const { RINGSIM_NODE = '', PATH = '' } = process.env;
  const onPath = PATH.split(delimiter).map((directory) => join(directory, 'node'));
  const isModeled = (path: string) =>
    existsSync(path) && execFileSync(path, ['--version'], { encoding: 'utf8' }).startsWith('v20.');
  const found = [RINGSIM_NODE, ...onPath].find(isModeled);
  if (found) return found;
  throw new Error(
    'this suite compares with Node.js 20; add it to the end of PATH, or set RINGSIM_NODE to its path',
  );
}
