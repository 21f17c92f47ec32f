/** Finds the reasons why a cluster that uses zones may not survive the loss of one. */

import type { Address } from '../../host/base/address';
import {
  finalState,
  forcedLeavers,
  isMoving,
  isOwner,
  participantsOf,
  ringOfOwners,
  stateAfterMovement,
  zoneIn,
} from './consensus/ring-state';
import { type RingFacts, unavailableFraction, unavailableNodes } from './diagnosis';
import type { TokenRing } from './placement/token-ring';
import type { NodeZone } from './placement/zones';
import { type ZoneLoad, zoneLoadsOf } from './zone-loads';

export interface ZoneWarning {
  readonly cause: 'noZone' | 'similarNames' | 'holdsQuorum' | 'holdsMajority' | 'outage';
  readonly nodes: readonly Address[];
  readonly zones: readonly string[];
  /** Whether the warning applies only once the pending ring changes have finished. */
  readonly isPending?: boolean;
}

/** A cluster without zones, or within one zone, is not meant to survive the loss of a zone. */
export function spansZones(facts: RingFacts): boolean {
  return new Set(memberZones(facts).values()).size > 1;
}

export function zoneWarnings(facts: RingFacts): ZoneWarning[] {
  if (!spansZones(facts)) return [];
  const zones = memberZones(facts);
  const names = [...new Set(zones.values())].filter((zone) => zone !== undefined).sort();
  const similar = names.filter((a) =>
    names.some((b) => a !== b && a.toLowerCase() === b.toLowerCase()),
  );
  const nodesIn = (some: readonly (string | undefined)[]) =>
    [...zones.keys()].filter((node) => some.includes(zones.get(node)));
  const warnings: ZoneWarning[] = [
    ...outageWarnings(facts),
    { cause: 'noZone', nodes: nodesIn([undefined]), zones: [] },
    { cause: 'similarNames', nodes: nodesIn(similar), zones: similar },
    ...layoutWarnings(facts),
  ];
  return warnings.filter(({ nodes }) => nodes.length > 0);
}

/** Returns the zone of each node that holds replicas, and of each other member that is up. */
function memberZones(facts: RingFacts): Map<Address, string | undefined> {
  const { state, initial, members = [], isUp, zoneOf } = facts;
  return new Map([
    ...members.filter(isUp).map((node) => [node, zoneOf?.(node)] as const),
    ...participantsOf(state).map((node) => [node, zoneIn(initial, state, node)] as const),
  ]);
}

/** Returns the members that have a zone and are not owners. */
export function spareZones(facts: RingFacts): NodeZone[] {
  return [...memberZones(facts)].flatMap(([node, zone]) =>
    zone === undefined || isOwner(facts.state, node) ? [] : { node, zone },
  );
}

/** Returns what the loss of each zone would cost now, with the nodes that are already unavailable. */
export function liveZoneLoads(facts: RingFacts): ZoneLoad[] {
  const { state, initial, ring, replicas } = facts;
  const next = isMoving(state) ? ringOfOwners(initial, stateAfterMovement(state)) : undefined;
  const unavailable = [...unavailableNodes(facts), ...forcedLeavers(state)];
  return zoneLoadsOf(ring, replicas, quorumOf(facts), unavailable, next);
}

/** Warns about the zones that the cluster cannot lose once all ring changes have finished. */
export function layoutWarnings(facts: RingFacts): ZoneWarning[] {
  const { state, initial, ring } = facts;
  const now = criticalZones(facts, ring);
  if (!isMoving(state)) return now;
  return criticalZones(facts, ringOfOwners(initial, finalState(state))).map((later) => ({
    ...later,
    isPending: !now.some(
      ({ cause, zones }) => cause === later.cause && zones[0] === later.zones[0],
    ),
  }));
}

function criticalZones(facts: RingFacts, ring: TokenRing): ZoneWarning[] {
  const owners = ring.owners.length;
  // If a quorum needs every replica, no layout helps.
  if (quorumOf(facts) >= Math.min(facts.replicas, owners)) return [];
  return zoneLoadsOf(ring, facts.replicas, quorumOf(facts))
    .filter(({ nodes, withoutQuorum }) => withoutQuorum > 0 || 2 * nodes.length >= owners)
    .map(({ zone, nodes, withoutQuorum }) => ({
      cause: withoutQuorum > 0 ? 'holdsQuorum' : 'holdsMajority',
      nodes,
      zones: [zone],
    }));
}

function outageWarnings(facts: RingFacts): ZoneWarning[] {
  const nodes = unavailableNodes(facts);
  if (nodes.length === 0) return [];
  // No zone can preserve a quorum that is already lost.
  const lost = unavailableFraction(facts);
  const zones = liveZoneLoads(facts)
    .filter((load) => load.withoutQuorum > lost && load.nodes.some((node) => !nodes.includes(node)))
    .map(({ zone }) => zone);
  return zones.length === 0 ? [] : [{ cause: 'outage', nodes, zones }];
}

function quorumOf({ readQuorum, writeQuorum }: RingFacts): number {
  return Math.max(readQuorum, writeQuorum);
}
