/** Records the code that a process runs, for the coverage of a search. */

import { host, program } from './current-realm';
import { execution, indexOf } from './execution';

export const hits = host.hitsOf?.(program);

if (hits?.sites !== undefined) {
  const { sites, branches } = hits;
  execution.onBranch = (branch) => (branches[branch] = 1);
  execution.onLine = (next) => {
    // A process that has stopped still unwinds through the probes of `catch` and `finally` blocks.
    if (next !== undefined && execution.stop === undefined) sites[indexOf(next)] = 1;
  };
}
