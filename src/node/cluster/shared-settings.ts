/** The settings that all nodes of a cluster have to share: where they differ, quorums may not meet. */

import type { NodeOptions } from '../node';
import type { RingSettings } from '../ring/ring-settings';

export interface NodeSettings extends Omit<NodeOptions, 'ring'> {
  readonly ring: RingSettings;
}

/** By their names in settings files. */
export type SharedSettings = Readonly<Record<string, string>>;

/** What is stored depends on these: with others, reads would miss what was acknowledged. */
const PERMANENT = [
  'replication.n',
  'replication.r',
  'replication.w',
  'replication.quorum',
  'ring.hash',
  'ring.tokens',
];

/** Those that a cluster keeps from its first start on. */
export function permanentSettings(shared: SharedSettings): SharedSettings {
  return Object.fromEntries(PERMANENT.map((name) => [name, shared[name]!]));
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

/** Describes the first setting that differs. A setting that only one version knows is not a difference. */
export function differenceOf(
  own: SharedSettings,
  other: SharedSettings,
  id: string,
  ownId: string,
): string | undefined {
  const name = Object.keys(own).find((each) => (other[each] ?? own[each]) !== own[each]);
  return name && `${id} has ${name} ${other[name]}, and ${ownId} has ${own[name]}`;
}
