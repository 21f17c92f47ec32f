/** Compares large packages with Node.js. Nearly all of the time goes into compiling them. */

import { sweep } from '../../support/trials';
import { type Cases, compareWithNode } from './compare-with-node';

/** Each case is a program of its own. `make test-slow` also compiles it as a plug-in. */
export function comparePackages(prelude: string, cases: Cases): void {
  for (const [name, body] of Object.entries(cases))
    compareWithNode(prelude, { [name]: body }, sweep(['program'], ['plug-in']));
}
