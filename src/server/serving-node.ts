/** The client services' access to an active node: commands to change it and queries to read it. */

import type { NodeRequests } from '../node/cluster/boundary';
import type { NodeQueries } from '../node/cluster/queries';

export interface ServingNode extends NodeQueries {
  /** Executes a command. Calls `done` once and asynchronously, unless the node stops first. */
  readonly execute: NodeRequests['execute'];
}

export function servingNode(queries: NodeQueries, requests: NodeRequests): ServingNode {
  return {
    ...queries,
    execute: (name, argument, done) => {
      let isSynchronous = true;
      const cancel = requests.execute(name, argument, (reply) => {
        if (isSynchronous) setImmediate(done, reply);
        else done(reply);
      });
      isSynchronous = false;
      return cancel;
    },
  };
}
