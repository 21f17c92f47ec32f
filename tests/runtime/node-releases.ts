/**
 * Finds the Node.js that a suite compares the simulator with. Releases differ in many details, but
 * the simulator must give the same results under all of them, so the one that runs it is no reference.
 */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

function findNode(release: string, accepts: (major: number) => boolean): string {
  const { RINGSIM_NODE = '', PATH = '' } = process.env;
  const onPath = PATH.split(delimiter).map((directory) => join(directory, 'node'));
  const majorOf = (path: string) =>
    parseInt(execFileSync(path, ['--version'], { encoding: 'utf8' }).slice(1));
  const found = [RINGSIM_NODE, process.execPath, ...onPath].find(
    (path) => existsSync(path) && accepts(majorOf(path)),
  );
  if (found) return found;
  throw new Error(
    `this suite compares with Node.js ${release}; add it to the end of PATH, or set RINGSIM_NODE to its path`,
  );
}

/** Returns the path of Node.js 20, the release that the simulator models. */
export const modeledNode = () => findNode('20', (major) => major === 20);

/** Returns the path of Node.js 24 or later, for cases that Node.js 20 cannot run. */
export const currentNode = () => findNode('24 or later', (major) => major >= 24);
