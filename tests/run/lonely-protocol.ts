/** A protocol that fails `viewsAgree` with two or more nodes, for tests that insert their own code. */

import type { TempDirectory } from '../support/cli-program';

export const ENDLESS_LOOP = 'for (;;);';
export const SCENARIO = 'duration: 3s\ncluster: { nodes: 4 }\nexpect: [viewsAgree]\n';

/**
 * Returns the definition's source. At tick 1000, n1 runs `onTimer`, in which `peers` is the number
 * of other nodes. It is 3 in the scenario as written, and less in a shrink candidate.
 */
export function lonelyProtocol(onTimer: string): string {
  return `{
    name: 'lonely', messages: { hello: { fields: {} } }, noticeTicks: () => 500,
    create(host) {
      let peers = 0;
      if (host.self === 1) host.setTimer(1000, () => { ${onTimer} });
      else host.send(1, { kind: 'hello' });
      return { onMessage() { peers++; }, inspect: () => peers };
    },
  }`;
}

/** Writes the protocol as `p.js`, and its scenario as `x.yaml`. */
export function writeProtocol(here: TempDirectory, onTimer: string): void {
  here.write('p.js', `module.exports = ${lonelyProtocol(onTimer)};`);
  here.write('x.yaml', `protocol: ./p.js\n${SCENARIO}`);
}
