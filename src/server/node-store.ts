/** Implements `KeyValueStore` with the commands of a node. */

import type { KeyValueStore } from '../node/redis/key-value-store';
import type { ServingNode } from './serving-node';

export function nodeStore(node: ServingNode): KeyValueStore {
  return {
    submit: (command, done) => node.execute('submit', command, done),
    scan: (from, count, done) => {
      node.execute('scan', { from, count }, done);
    },
    count: (done) => {
      node.execute('count', undefined, done);
    },
    info: () => {
      const { keys, expiring } = node.status().store!;
      return { Keyspace: { db0: `keys=${keys},expires=${expiring},avg_ttl=0` } };
    },
  };
}
