/**
 * Settings that must match on all nodes of a cluster, because otherwise quorums may not intersect.
 */

import type { NodeOptions } from '../node';
import type { RedisSettings } from './redis-settings';
import type { RingSettings } from '../../hash-table/ring/placement/ring-settings';

export interface NodeSettings extends Omit<NodeOptions, 'ring'> {
  readonly ring: RingSettings;
  /** Read by the node's host and its Redis layer. Nodes may differ in these settings. */
  readonly redis?: RedisSettings;
}

/** Setting values, keyed by their names in the configuration file. */
export type SharedSettings = Readonly<Record<string, string>>;

/**
 * The settings that cannot change once data is stored, because reads could then miss acknowledged
 * writes.
 */
const PERMANENT = [
  'replication.n',
  'replication.r',
  'replication.w',
  'replication.quorum',
  'ring.hash',
  'ring.tokens',
];

const CLOCK = 'replication.clock';

/** Returns the settings that cannot change after the cluster's first start. */
export function permanentSettings(shared: SharedSettings): SharedSettings {
  // The two clocks of last-write-wins store the same records, so only `vector` is permanent.
  const names = shared[CLOCK] === 'vector' ? [...PERMANENT, CLOCK] : PERMANENT;
  return Object.fromEntries(names.map((name) => [name, shared[name]!]));
}

/** Describes the first permanent setting in which node `id` differs from its data directory. */
export function describePermanentChange(
  shared: SharedSettings,
  recorded: SharedSettings,
  id: string,
): string | undefined {
  const own = { ...permanentSettings(shared), [CLOCK]: shared[CLOCK]! };
  const lastWriteWins = own[CLOCK] === 'vector' ? 'wall or hybrid' : own[CLOCK];
  const clock = recorded[CLOCK] === 'vector' ? 'vector' : lastWriteWins;
  return describeMismatch(own, { ...recorded, [CLOCK]: clock }, 'the data directory', id);
}

export function sharedSettings({ membership, store, ring }: NodeSettings): SharedSettings {
  const shared = {
    'membership.protocol': membership.protocol,
    'replication.n': store?.replicas,
    'replication.r': store?.readQuorum,
    'replication.w': store?.writeQuorum,
    'replication.quorum': store?.quorum,
    'replication.clock': store?.clock,
    'ring.hash': ring.hash,
    'ring.tokens': ring.tokens,
    'ring.pending': ring.pending,
    'ring.streamFrom': ring.streamFrom,
    'ring.epochCheck': ring.epochCheck ? 'on' : 'off',
  };
  return Object.fromEntries(Object.entries(shared).map(([name, value]) => [name, String(value)]));
}

/**
 * Describes the first setting that differs between two nodes. Settings that only one of the nodes
 * supports are ignored.
 */
export function describeMismatch(
  own: SharedSettings,
  other: SharedSettings,
  id: string,
  ownId: string,
): string | undefined {
  const name = Object.keys(own).find((each) => (other[each] ?? own[each]) !== own[each]);
  return name && `${id} has ${name} ${other[name]}, and ${ownId} has ${own[name]}`;
}
