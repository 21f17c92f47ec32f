/** The zones of a scenario's nodes and clients. */

import type { NodeZone } from '../../hash-table/ring/placement/zones';
import { type Address, allNodes, clientNumber } from '../../host/base/address';
import { clientsOf, type ClientsOptions, type CoordinatorRole } from './clients';

/** The nodes of each zone, by the zone's name. */
export type Zones = Readonly<Record<string, readonly Address[]>>;

/** Numbered zones are named with the letters `a` to `z`. */
export const ZONE_COUNT_MAX = 26;

/**
 * Resolves a number of zones. The initial nodes are divided into blocks of consecutive nodes, and
 * those in `later` join the zones in turn.
 */
export function resolveZones(
  given: number | Zones | undefined,
  nodes: number,
  later: readonly Address[] = [],
): Zones | undefined {
  if (typeof given !== 'number') return given;
  const initial = allNodes(nodes).filter((node) => !later.includes(node));
  const blockStart = (zone: number) => Math.ceil((zone * initial.length) / given);
  return Object.fromEntries(
    Array.from({ length: given }, (_, zone) => [
      String.fromCharCode('a'.charCodeAt(0) + zone),
      [
        ...initial.slice(blockStart(zone), blockStart(zone + 1)),
        ...[...new Set(later)].filter((_, i) => i % given === zone),
      ],
    ]),
  );
}

/** The shared coordinator, c0, is in the zone of the first client. */
export function zoneOfClient(client: Address, zones: readonly string[] = []): string | undefined {
  return zones[Math.max(0, clientNumber(client) - 1) % zones.length];
}

/** Adds the workload's clients to the nodes of each zone. */
export function zonesWithClients(
  zones: Zones | undefined,
  coordinator: CoordinatorRole | undefined,
  clients: ClientsOptions | undefined,
): Zones {
  const all = clientsOf(coordinator ?? 'node', clients);
  const inZone = (name: string) =>
    all.filter((each) => zoneOfClient(each, clients?.zones) === name);
  return Object.fromEntries(
    Object.entries(zones ?? {}).map(([name, nodes]) => [name, [...nodes, ...inZone(name)]]),
  );
}

export function nodeZonesOf(zones: Zones = {}): NodeZone[] {
  return Object.entries(zones).flatMap(([zone, nodes]) => nodes.map((node) => ({ node, zone })));
}

export function zonesByName(all: readonly NodeZone[]): Zones {
  const zones = new Map<string, Address[]>();
  for (const { node, zone } of all) zones.getOrInsert(zone, []).push(node);
  return Object.fromEntries(zones);
}
