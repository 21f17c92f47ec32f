/**
 * Infers from a run's events when each node passed its health check, as `findHealthProblem` decides it.
 * No event marks a successful first comparison of clocks, so a node can be ready one round trip too early.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { NodeConditions } from './node-conditions';

interface NodeState {
  /** The other nodes in its membership view. */
  readonly peers: Set<Address>;
  /** When it had started and read its disk, and so began to compare clocks. */
  recoveredAt: number;
  /** Undefined until the node reports on its clock. */
  hasSkewedClock?: boolean;
  hasStalledDisk: boolean;
}

export class Readiness implements EventSink {
  readonly kinds = [
    'joined',
    'returned',
    'removed',
    'left',
    'clockSkewed',
    'clockRecovered',
    'diskStalled',
    'diskResumed',
  ] as const;
  /** The nodes that are running. */
  private readonly states = new Map<Address, NodeState>();
  /** The periods in which each node was ready, oldest first. */
  private readonly periods = new Map<Address, { readonly from: number; until: number }[]>();

  /**
   * @param conditions must see each event first, and this must see all events that it does
   * @param firstCheckTicks how long a starting node may wait for votes on its clock
   */
  constructor(
    private readonly conditions: NodeConditions,
    private readonly owners: () => readonly Address[],
    private readonly firstCheckTicks: number,
  ) {}

  on({ kind, node, time, data }: EventView): void {
    if (kind === 'started')
      this.states.set(node, { peers: new Set(), recoveredAt: time, hasStalledDisk: false });
    const state = this.states.get(node);
    if (state === undefined) return;
    if (kind === 'clockSkewed') this.onClockSkewed(node, state, time);
    if (kind === 'recovered') state.recoveredAt = time;
    else if (kind === 'crashed' || kind === 'stopped') this.states.delete(node);
    else if (kind === 'joined' || kind === 'returned') state.peers.add(data.member);
    else if (kind === 'removed' || kind === 'left') state.peers.delete(data.member);
    else if (kind === 'clockSkewed' || kind === 'clockRecovered')
      state.hasSkewedClock = kind === 'clockSkewed';
    else if (kind === 'diskStalled' || kind === 'diskResumed')
      state.hasStalledDisk = kind === 'diskStalled';
    const periods = this.periods.getOrInsert(node, []);
    const wasReady = periods.at(-1)?.until === Infinity;
    // This is the most frequent event, and it can only end a rebuild.
    if ((wasReady && kind === 'served') || wasReady === this.isReady(node)) return;
    if (wasReady) periods.at(-1)!.until = time;
    else periods.push({ from: time, until: Infinity });
  }

  /** Returns the first tick from `tick` on at which a node was ready, or Infinity. */
  readyAt(node: Address, tick: number): number {
    const period = this.periods.get(node)?.find(({ until }) => until > tick);
    return Math.max(tick, period?.from ?? Infinity);
  }

  /** A node whose first comparison of clocks fails has not been ready since it started. */
  private onClockSkewed(node: Address, state: NodeState, time: number): void {
    const { hasSkewedClock, recoveredAt } = state;
    if (hasSkewedClock !== undefined || time - recoveredAt > this.firstCheckTicks) return;
    const earlier = this.periods.get(node)!.filter(({ from }) => from < recoveredAt);
    this.periods.set(node, earlier);
  }

  private isReady(node: Address): boolean {
    const state = this.states.get(node);
    if (state === undefined || state.hasSkewedClock === true || state.hasStalledDisk) return false;
    if (this.conditions.of(node).length > 0) return false;
    const owners = this.owners();
    const reachable = owners.filter((owner) => owner === node || state.peers.has(owner));
    return owners.includes(node) && 2 * reachable.length > owners.length;
  }
}
