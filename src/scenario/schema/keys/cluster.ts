/** The `cluster` section of a scenario file. */

import type { Protocols } from '../../../membership/protocols';
import { NODES_MAX } from '../../sections/cluster-limits';
import { count, duration, node, word } from '../core/scalar-kinds';
import { list, map } from '../core/container-kinds';
import { cpu } from './cpu';
import { knobs } from './knobs';
import { membership } from './membership';
import { redis } from './redis';
import { replication } from './replication';
import { ring } from './ring';
import { storage } from './storage';
import { storeParameters } from './store-parameters';
import { zones } from './zones';
import type { AdaptedStore } from '../../../plugins/running/attached-store';

const nodes = count('Number of nodes, named n1, n2 and so on.', { min: 1, max: NODES_MAX });

const commonKeys = {
  preset: word(
    'With `production`, nodes behave as if started with `serve`, whose defaults apply.',
    ['production'],
    { implicitDefault: 'none' },
  ),
  replication,
  storage,
  redis,
  cpu,
  knobs,
  start: word(
    'Whether the initial nodes join through an introducer, or already know each other (`converged`; swim and lifeguard only).',
    ['joining', 'converged'],
    { builderDefault: 'joining' },
  ),
  starts: map(
    'Rate at which the initial nodes start, in order from n1, as in `{ nodes: 2, in: 1s }`.',
    {
      nodes: count('Number of nodes to start in each interval.', { min: 1, max: NODES_MAX }),
      in: duration('Length of the interval.', {
        field: 'ticks',
      }),
    },
    {},
    { builderDefault: '4 per tick, or faster to finish in 40 ticks' },
  ),
  later: list(
    'Nodes that stay down until a `start` fault step starts them.',
    node('A node that starts later.'),
  ),
  zones,
  ring,
  coordinator: word(
    'Host that sends an operation to the replicas and waits for a quorum: a cluster `node`, the `client` itself, or one `server` outside the cluster that all clients share.',
    ['node', 'client', 'server'],
    { implicitDefault: 'node' },
  ),
  order: word(
    'Order of nodes within a tick: as their events were scheduled (`arrival`), or by descending number (`falling`).',
    ['arrival', 'falling'],
    { builderDefault: 'arrival', field: 'nodeOrder' },
  ),
};

export const CLUSTER_KEYS = ['nodes', 'membership', 'parameters', ...Object.keys(commonKeys)];

/** The keys that do not depend on the available membership protocols. */
export const cluster = map(
  'The built-in nodes and their settings. Required unless `apps` has a server or a client.',
  {},
  commonKeys,
);

/** Returns the complete `cluster` section, whose `membership` key accepts the given protocols. */
export function clusterWith(protocols: Protocols, store?: AdaptedStore) {
  const ofPlugins = { membership: membership(protocols), parameters: storeParameters(store) };
  return map(cluster.description, { nodes }, { ...ofPlugins, ...commonKeys });
}
