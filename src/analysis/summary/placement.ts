/** Reports which nodes of a ring store the given keys. */

import { formatIdAndPort, nodeName, type NodeName } from '../../host/base/address';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';

/**
 * A key, its ring position, and the addresses of its first three replicas, such as `3:0`. If the
 * key has fewer than three replicas, the remaining fields are null.
 */
export interface Placement {
  readonly key: string;
  readonly position: number;
  readonly primary: string | null;
  readonly secondary: string | null;
  readonly tertiary: string | null;
  /** The names of all replicas, such as `n3`, primary first. */
  readonly replicas: readonly NodeName[];
  /** The zones of all replicas, primary first; null for no zone. Only if the ring has zones. */
  readonly zones?: readonly (string | null)[];
}

/**
 * Returns the ring position and the replicas of each key.
 * @param replicas the replication factor
 */
export function placements(
  keys: readonly string[],
  ring: TokenRing,
  replicas: number,
): Placement[] {
  return keys.map((key) => {
    const list = ring.preferenceList(key, replicas);
    const [primary = null, secondary = null, tertiary = null] = list.map(({ address }) =>
      formatIdAndPort(address),
    );
    const zones = ring.hasZones && { zones: list.map(({ zone }) => zone ?? null) };
    const names = list.map(({ address }) => nodeName(address));
    const position = ring.positionOf(key);
    return { key, position, primary, secondary, tertiary, replicas: names, ...zones };
  });
}
