/** Removes nodes from a scenario, and renumbers the rest from n1. */

import { type Address, isClient } from '../../host/base/address';
import { InputError } from '../../common/input-error';
import type { NodeZone } from '../../hash-table/ring/placement/zones';
import type { ClientsOptions } from '../../scenario/sections/clients';
import type { Scenario } from '../../scenario/model/scenario';
import { nodeZonesOf, zonesByName } from '../../scenario/sections/zones';

/** Scenario fields that hold an address or a list of addresses. */
const ADDRESS_FIELDS = [
  'nodes',
  'from',
  'to',
  'node',
  'member',
  'addOwner',
  'removeOwner',
  'replaces',
  'by',
  'coordinator',
  'except',
  'introducers',
  'later',
];

/**
 * Returns the scenario with only the given nodes, renumbered from n1.
 * @param kept the remaining nodes, in ascending order
 * @throws InputError if a step needs a removed node, or fewer than N nodes remain
 */
export function withNodes(scenario: Scenario, kept: readonly Address[]): Scenario {
  const { cluster, workload, faults, expect, expectFailure } = scenario;
  const { store, nodes, membership, later } = cluster;
  if (store !== undefined && kept.length < Math.min(nodes, store.replicas)) {
    throw new InputError('nodes', 'fewer than replicas');
  }
  const names = new Map(kept.map((node, i) => [node, i + 1]));
  const { introducers } = membership;
  const zones = nodeZonesOf(cluster.zones).flatMap(({ node, zone }) =>
    names.has(node) ? { node: names.get(node)!, zone } : [],
  );
  return {
    ...scenario,
    cluster: {
      ...cluster,
      nodes: kept.length,
      later: later.flatMap((node) => names.get(node) ?? []),
      ...(cluster.zones && { zones: zonesByName(zones) }),
      membership: { ...membership, ...renamed({ introducers }, names) },
    },
    network: betweenZones(scenario.network, zones),
    workload:
      'operations' in workload
        ? {
            ...workload,
            operations: renamed(workload.operations, names),
            ...(workload.clients && { clients: withinZones(workload.clients, zones) }),
          }
        : workload,
    faults: renamed(faults, names),
    expect: renamed(expect, names),
    expectFailure: renamed(expectFailure, names),
  };
}

/** Drops the latencies of zones that have lost all their nodes. */
function betweenZones(
  network: Scenario['network'],
  left: readonly NodeZone[],
): Scenario['network'] {
  const { zoneDelay } = network;
  if (zoneDelay === undefined || 'distribution' in zoneDelay) return network;
  const zones = new Set(left.map(({ zone }) => zone));
  const links = zoneDelay.filter(({ from, to }) => zones.has(from) && zones.has(to));
  return { ...network, zoneDelay: links };
}

/** Moves the clients of zones that have lost all their nodes to the other zones. */
function withinZones(clients: ClientsOptions, left: readonly NodeZone[]): ClientsOptions {
  const zones = clients.zones?.filter((name) => left.some(({ zone }) => zone === name));
  return zones === undefined ? clients : { ...clients, zones };
}

type Names = ReadonlyMap<Address, Address>;

/**
 * Replaces every node address in a value with its new number, and drops removed nodes from lists.
 */
function renamed<T>(value: T, names: Names): T {
  if (Array.isArray(value)) return value.map((each: unknown) => renamed(each, names)) as T;
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([name, field]: [string, unknown]) => {
    return [
      name,
      ADDRESS_FIELDS.includes(name) ? newAddresses(field, names) : renamed(field, names),
    ];
  });
  return Object.fromEntries(fields) as T;
}

function newAddresses(field: unknown, names: Names): unknown {
  const nameOf = (address: Address) => (isClient(address) ? address : names.get(address));
  if (typeof field === 'number') {
    const name = nameOf(field);
    if (name === undefined) throw new InputError('nodes', 'a required node was removed');
    return name;
  }
  // The field is a fault target object, such as `{ nodes: [1, 2] }`.
  if (!Array.isArray(field)) return renamed(field, names);
  const left = (field as Address[]).map(nameOf).filter((name) => name !== undefined);
  if (left.length === 0 && field.length > 0)
    throw new InputError('nodes', 'all nodes of a target were removed');
  return left;
}
