/** Implements `KeyValueStore` with the commands of a node. */

import type { KeyValueStore } from '../node/redis/key-value-store';
import type { Ending } from '../node/redis/commands/error-replies';
import type { Result } from '../hash-table/requests/command';
import { nodeName, parseAddress } from '../host/base/address';
import { withNodeIds } from './admin/node-ids';
import { UNBLOCK_PURGE } from './admin/ring-advice';
import type { ServingNode } from './serving-node';

export function nodeStore(node: ServingNode): KeyValueStore {
  return {
    submit: (command, done) =>
      node.execute('submit', command, (result) => {
        if (result.reason === 'out of memory') done(withMemoryUse(result, node));
        else done(result.reason === 'no quorum' ? withDamage(result, node) : result);
      }),
    scan: (from, count, done) => {
      node.execute('scan', { from, count }, done);
    },
    count: (done) => {
      node.execute('count', undefined, done);
    },
    info: () => {
      const { keys, expiring, tombstones, tombstoneBytes, memory } = node.status().store!;
      return {
        Memory: {
          records_memory: memory.usedBytes,
          records_memory_max: memory.maxBytes ?? 0,
          tombstones,
          tombstones_memory: tombstoneBytes,
        },
        Keyspace: { db0: `keys=${keys},expires=${expiring},avg_ttl=0` },
      };
    },
  };
}

/** Without this detail, damaged replicas look like slow ones. */
function withDamage(result: Result, node: ServingNode): Result & Ending {
  const facts = node.ringFacts();
  const damaged = (facts.members ?? []).filter((each) =>
    facts.conditionsOf(each).includes('needsSalvage'),
  );
  if (damaged.length === 0) return result;
  const ids = withNodeIds(node, damaged.map(nodeName)).join(' and ');
  return { ...result, detail: `data on ${ids} is damaged or missing; RING STATUS shows the fix` };
}

/** The full replica may be another node, but the nodes of a cluster hold a similar mix of records. */
function withMemoryUse(result: Result, node: ServingNode): Result & Ending {
  const { store, ring } = node.status();
  const { keys, tombstones, tombstoneBytes, memory, purgeBlockedBy = [] } = store!;
  const down = ring!.owners.filter((name) => !node.isUp(parseAddress(name)!));
  const missing = withNodeIds(node, [...new Set([...purgeBlockedBy, ...down])]).join(' and ');
  const blocked =
    missing === '' || tombstones === 0
      ? ''
      : `, which cannot be purged without ${missing}; ${UNBLOCK_PURGE}`;
  const size = (bytes: number) => `${(bytes / 1_048_576).toFixed(1)} MiB`;
  const detail = `this node has ${keys} keys in ${size(memory.usedBytes - tombstoneBytes)} and ${tombstones} tombstones in ${size(tombstoneBytes)}${blocked}`;
  return { ...result, detail };
}
