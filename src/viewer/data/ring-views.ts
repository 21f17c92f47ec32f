/** Reconstructs the ring that each node uses, at the point of the run that a `ClusterState` is at. */

import { greatest, groups } from 'd3-array';
import { ownersOf, ringOfOwners } from '../../hash-table/ring/consensus/ring-state';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import type { TokenSpace } from '../../hash-table/ring/placement/token-space';
import type { Address } from '../../host/base/address';
import { addressesOf, ringPlan, type Scenario } from '../../scenario/model/scenario';
import type { ClusterState } from './cluster-state';

/** The ring that most running nodes use. */
export interface CommonRing {
  /** One of those nodes, or undefined if none is running. */
  readonly node: Address | undefined;
  readonly agreeing: number;
  readonly running: number;
}

export class RingViews {
  readonly space: TokenSpace;
  private readonly initial: TokenRing;
  private readonly nodes: readonly Address[];
  private readonly followsViews: boolean;
  /** A production node has no ring until it has found its cluster. */
  private readonly waitsForCluster: boolean;
  private cached: { readonly name: string; readonly ring: TokenRing } | undefined;

  constructor(
    cluster: Scenario['cluster'],
    private readonly state: ClusterState,
  ) {
    const { space, owners } = ringPlan(cluster);
    this.space = space;
    this.initial = ringOf(space, owners ?? []);
    this.nodes = addressesOf(cluster);
    this.followsViews = owners === undefined;
    this.waitsForCluster = cluster.preset !== undefined && cluster.recorded === undefined;
  }

  /** Returns the same object for as long as the ring stays the same. */
  ringOf(node: Address): TokenRing {
    const { state, space, initial } = this;
    const arrivals =
      this.followsViews && space.ties === 'arrival' ? state.arrivalsAt(node) : undefined;
    const name = arrivals?.join() ?? this.nameOf(node);
    if (name === this.cached?.name) return this.cached.ring;
    const change = state.ringChangeOf(node);
    const ring = this.isFromView(node)
      ? ringOf(space, arrivals ?? this.nodes.filter((member) => state.isInView(node, member)))
      : change && ringOfOwners(initial, ownersOf(initial, change));
    this.cached = { name, ring: ring ?? initial };
    return this.cached.ring;
  }

  common(): CommonRing {
    const { state } = this;
    const running = this.nodes.filter((node) => state.isRunning(node));
    const camps = groups(running, (node) => this.nameOf(node)).map(([, nodes]) => nodes);
    // Among equally large camps, prefer the newer ring or the fuller view.
    const rankOf = (node: Address) => state.ringChangeOf(node)?.epoch ?? state.viewSizeOf(node);
    const best = greatest(camps, (a, b) => a.length - b.length || rankOf(a[0]!) - rankOf(b[0]!));
    return { node: best?.[0], agreeing: best?.length ?? 0, running: running.length };
  }

  private isFromView(node: Address): boolean {
    const { state } = this;
    const isWaiting = state.viewSizeOf(node) === 0 && state.ringChangeOf(node) === undefined;
    return this.followsViews || (this.waitsForCluster && isWaiting);
  }

  /** Nodes whose rings have the same name agree on the owners. */
  private nameOf(node: Address): string {
    if (this.isFromView(node)) return String(this.state.viewHashOf(node));
    const change = this.state.ringChangeOf(node);
    return JSON.stringify([change?.added ?? [], change?.taken ?? [], change?.places ?? []]);
  }
}
