/** Decides what the ring shows at the current time, from one node's viewpoint or from outside. */

import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { type Address, isClient, nodeName } from '../../host/base/address';
import { addressesOf, type Scenario } from '../../scenario/model/scenario';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import type { ClusterState } from '../data/cluster-state';
import type { EventColumns } from '../data/event-columns';
import { RingViews } from '../data/ring-views';
import type { KeyRow } from '../worker/key-holdings';
import type { PlacementRule } from '../worker/key-placement';
import { holdsLatest, type KeyPlacement, placeKey } from './key-card';
import type { RingNode } from './node-marks';
import type { RingScene } from './ring-picture';

/** The number of keys that the ring shows, besides the selected one. */
export const KEYS_MAX = 200;

export interface Selection {
  readonly node: Address | undefined;
  /** Empty if no key is selected. */
  readonly key: string;
  /** The node whose ring and beliefs are shown, or undefined for the ring that most nodes use. */
  readonly viewpoint: Address | undefined;
}

export interface Composition {
  readonly scene: RingScene;
  readonly placement: KeyPlacement | undefined;
  /** Says whose ring this is. */
  readonly note: string;
}

export class SceneComposer {
  private readonly hasRing: boolean;
  private readonly rings: RingViews;
  private readonly tokens: ReadonlyMap<Address, number> | undefined;

  constructor(
    private readonly cluster: Scenario['cluster'],
    private readonly columns: EventColumns,
    private readonly state: ClusterState,
    private readonly rule: PlacementRule | undefined,
  ) {
    this.hasRing = rule === 'ring';
    this.rings = new RingViews(cluster, state);
    const { space } = this.rings;
    // A replacement takes over the token of the node that it replaces.
    const changes = [...columns.ringChanges.values()];
    const places = new Map(
      changes.flatMap(({ places }) => places.map(({ node, of }) => [node, of])),
    );
    const turnOf = (node: Address) => space.tokensOf(places.get(node) ?? node)[0]! / space.size;
    const hasTokens =
      this.hasRing || (cluster.customStore === undefined && !runsOnlyPlugin(cluster));
    if (hasTokens && cluster.ring.tokens === 1)
      this.tokens = new Map(addressesOf(cluster).map((node) => [node, turnOf(node)]));
  }

  /**
   * @param keyCount how many of the run's keys have been used so far
   * @param row the copies of the selected key, if they are known
   */
  compose(
    rows: readonly RingNode[],
    { node: selected, key, viewpoint }: Selection,
    keyCount: number,
    row: KeyRow | undefined,
  ): Composition {
    const { state, tokens, rings, columns } = this;
    const common = rings.common();
    const observer = viewpoint ?? common.node;
    const isRunning = observer !== undefined && state.isRunning(observer);
    const ring = this.hasRing && isRunning ? rings.ringOf(observer) : undefined;
    const placement = key === '' ? undefined : this.place(key, ring, row);
    const nodes = rows.map(({ node, zone, state: own, doubt }): RingNode => {
      const rank = placement?.replicas.indexOf(node) ?? -1;
      return {
        node,
        zone,
        state: own === 'up' && ring ? this.movementOf(node, observer!, ring) : own,
        doubt: viewpoint === undefined ? doubt : this.doubtOf(viewpoint, node),
        replica: rank < 0 ? undefined : { rank, holds: holdsLatest(placement!, node) },
      };
    });
    const { space } = rings;
    const names = [...columns.keys.slice(1, 1 + keyCount), ...(key === '' ? [] : [key])];
    const lastToken = placement?.walk?.tokens.at(-1)?.token;
    const keys = {
      keys: new Map(names.map((name) => [name, space.positionOf(name) / space.size])),
      selected: key,
      walkEnd: lastToken === undefined ? undefined : lastToken / space.size,
      connected: tokens === undefined ? (placement?.replicas ?? []) : [],
    };
    const hasKeys = this.hasRing && columns.keys.length > 1;
    const clients = columns.hosts.filter(isClient);
    const scene = { nodes, tokens, ring, selected, clients, keys: hasKeys ? keys : undefined };
    const { agreeing, running } = common;
    const agreement =
      agreeing < running ? `${agreeing} of ${running} running nodes use this ring` : '';
    const ofViewpoint = isRunning ? '' : `${nodeName(viewpoint ?? 0)} is not running`;
    const ofRing = viewpoint !== undefined ? ofViewpoint : ring ? agreement : '';
    const isOfOtherNode = viewpoint !== undefined && isRunning && row?.ownReplicas !== undefined;
    const note = isOfOtherNode ? 'The replicas are those of the most accurate view' : ofRing;
    return { scene, placement, note };
  }

  private place(
    key: string,
    ring: TokenRing | undefined,
    row: KeyRow | undefined,
  ): KeyPlacement | undefined {
    if (this.rule === 'own') return { replicas: row?.ownReplicas ?? [], holdings: row?.holdings };
    return ring && placeKey(ring, key, this.cluster.store!.replicas, row?.holdings);
  }

  private movementOf(node: Address, observer: Address, ring: TokenRing): RingNode['state'] {
    if (this.state.ringChangeOf(observer)?.moving.includes(node) !== true) return 'up';
    return ring.ownerOf(node) === undefined ? 'joining' : 'leaving';
  }

  private doubtOf(observer: Address, member: Address): string {
    if (observer === member || !this.state.isRunning(observer)) return '';
    const belief = this.state.beliefOf(observer, member);
    if (belief === 'alive' || this.state.stateOf(member) === 'not started') return '';
    return `${belief} ${belief === 'unknown' ? 'to' : 'by'} ${nodeName(observer)}`;
  }
}
