/** `cluster`: the nodes and what they run. */

import type { Protocols } from '../../node/membership/protocols';
import { NODES_MAX } from '../cluster';
import { count, duration, node, word } from './kinds';
import { list, map } from './map';
import { membership } from './membership';
import { replication } from './replication';
import { ring } from './ring';
import { storage } from './storage';

const nodes = count('Nodes n1, n2, ...', { min: 1, max: NODES_MAX });

const others = {
  preset: word(
    '`production` runs the nodes as `serve` does: with its default settings, which other keys override, and with bootstrap, peer admission and request routing.',
    ['production'],
    { without: 'none' },
  ),
  replication,
  storage,
  start: word(
    'Whether nodes join, or start `converged`: all but those of `later` are up and know each other (swim and lifeguard).',
    ['joining', 'converged'],
    { usually: 'joining' },
  ),
  starts: map(
    'How fast nodes start.',
    {
      nodes: count('This many nodes start ...', { min: 1, max: NODES_MAX }),
      in: duration('... in so long, n1 first.', { becomes: 'ticks' }),
    },
    {},
    { usually: 'four a tick, or all in 40 ticks' },
  ),
  later: list(
    'Nodes that do not start by themselves; `start` steps bring them up.',
    node('A node that does not start by itself.'),
  ),
  ring,
  coordinator: word(
    'Who coordinates operations: the node that a client asks, each client itself (`client`), or a server that all clients ask (`server`). Neither client nor server is a member of the cluster.',
    ['node', 'client', 'server'],
    { without: 'node' },
  ),
  order: word(
    'Order within a tick: first come, first served, or the highest node first.',
    ['arrival', 'falling'],
    { usually: 'arrival', becomes: 'nodeOrder' },
  ),
};

/** All keys, by their names. */
export const CLUSTER_KEYS = ['nodes', 'membership', ...Object.keys(others)];

/** What there is with any protocol of membership. */
export const cluster = map('The nodes and what they run.', {}, others);

/** @param protocols those that a file may name */
export function clusterWith(protocols: Protocols) {
  return map(cluster.is, { nodes }, { membership: membership(protocols), ...others });
}
