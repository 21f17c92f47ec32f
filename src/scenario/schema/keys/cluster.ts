/** The `cluster` section of a scenario file. */

import type { Protocols } from '../../../node/membership/protocols';
import { NODES_MAX } from '../../builder/cluster';
import { count, duration, node, word } from '../core/scalar-kinds';
import { list, map } from '../core/container-kinds';
import { membership } from './membership';
import { replication } from './replication';
import { ring } from './ring';
import { storage } from './storage';

const nodes = count('Number of nodes, named n1, n2 and so on.', { min: 1, max: NODES_MAX });

const commonKeys = {
  preset: word(
    '`production` simulates `serve`: its default settings (other keys override them), bootstrap, peer admission and request routing.',
    ['production'],
    { implicitDefault: 'none' },
  ),
  replication,
  storage,
  start: word(
    '`converged` skips joining: all nodes except those in `later` start with complete views (swim and lifeguard only).',
    ['joining', 'converged'],
    { builderDefault: 'joining' },
  ),
  starts: map(
    'Rate at which nodes start, n1 first.',
    {
      nodes: count('Nodes started per interval.', { min: 1, max: NODES_MAX }),
      in: duration('Length of the interval.', { field: 'ticks' }),
    },
    {},
    { builderDefault: '4 per tick, or faster to finish in 40 ticks' },
  ),
  later: list('Nodes that stay down until a `start` step.', node('A node that starts later.')),
  ring,
  coordinator: word(
    'Where operations are coordinated: on the contacted node, in each client, or on one shared server outside the cluster.',
    ['node', 'client', 'server'],
    { implicitDefault: 'node' },
  ),
  order: word(
    'Order in which nodes run within a tick: by arrival, or highest node first (`falling`).',
    ['arrival', 'falling'],
    { builderDefault: 'arrival', field: 'nodeOrder' },
  ),
};

export const CLUSTER_KEYS = ['nodes', 'membership', ...Object.keys(commonKeys)];

/** The keys that do not depend on the available membership protocols. */
export const cluster = map('Nodes and their settings.', {}, commonKeys);

/** Returns the complete `cluster` section, whose `membership` key accepts the given protocols. */
export function clusterWith(protocols: Protocols) {
  return map(cluster.description, { nodes }, { membership: membership(protocols), ...commonKeys });
}
