/** Which nodes `cluster` starts, by what earlier starts have left in its folder. */

import { join } from 'node:path';
import { InputError } from '../scenario/input-error';

/** Where all of them listen. */
export const HOST = 'localhost';
/** Each is a process of its own. */
export const NODES_MAX = 20;

export interface PlannedNode {
  readonly id: string;
  readonly port: number;
  readonly folder: string;
  /** Ports of all nodes. */
  readonly join: readonly number[];
}

/**
 * @param first the port of the first node; the others follow
 * @throws InputError where the folder has more nodes
 */
export async function plannedNodes(
  dataDir: string,
  count: number,
  first: number,
): Promise<PlannedNode[]> {
  const { readIdentity } = await import('../server/identity.js');
  const folders = Array.from({ length: NODES_MAX }, (_, i) => join(dataDir, String(i + 1)));
  const stored = folders.map(readIdentity);
  const known = stored.findLastIndex((identity) => identity !== undefined) + 1;
  if (count < known) {
    const why = `${dataDir} has ${known} nodes, which keep each other's copies: start all of them`;
    throw new InputError('cluster', `cannot be of ${count}: ${why}`);
  }
  const ports = Array.from({ length: count }, (_, i) => first + i);
  return ports.map((port, i) => ({
    id: stored[i]?.id ?? `node${i + 1}`,
    port,
    folder: folders[i]!,
    join: ports,
  }));
}
