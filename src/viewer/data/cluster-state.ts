/** Reconstructs node states and membership views at any point of a run by replaying its events. */

import type { EventColumns } from './event-columns';

export type NodeState = 'not started' | 'up' | 'down' | 'paused';

/** How many live nodes consider a given node alive, suspect it, or do not have it in their view. */
export interface PeerStatusCounts {
  readonly known: number;
  readonly suspected: number;
  readonly unknown: number;
}

const NOT_KNOWN = 0;
const KNOWN = 1;
const SUSPECTED = 2;
const VIEW_KINDS = 3;

const STATES: Readonly<Record<string, NodeState>> = {
  started: 'up',
  resumed: 'up',
  crashed: 'down',
  stopped: 'down',
  storageNewer: 'down',
  diskFailed: 'down',
  paused: 'paused',
};
const VIEWS: Readonly<Record<string, number>> = {
  joined: KNOWN,
  returned: KNOWN,
  aliveAgain: KNOWN,
  suspected: SUSPECTED,
  removed: NOT_KNOWN,
  left: NOT_KNOWN,
};

/**
 * Maximum number of cluster state snapshots. They let a backward seek replay from a snapshot
 * instead of from the start of the run.
 */
const SNAPSHOTS_MAX = 16;

interface ClusterSnapshot {
  /** Number of state-changing events that had been applied when the snapshot was taken. */
  readonly done: number;
  readonly states: readonly NodeState[];
  readonly views: Uint8Array;
  readonly counts: Int32Array;
  readonly knewAll: readonly number[];
}

export class ClusterState {
  private states: NodeState[] = [];
  /**
   * A matrix of membership views: the status that each node (the observer) assigns to each member.
   * It is indexed by member and then by observer.
   */
  private readonly views: Uint8Array;
  /** For each member, how many live nodes consider it alive, suspected or unknown. */
  private readonly counts: Int32Array;
  /** Nodes that started with a complete membership view instead of joining (`start: converged`). */
  private knewAll: number[] = [];
  /** Indexes of the events that change a node's state or its membership view. */
  private readonly changes: number[] = [];
  /** Number of events in `changes` that have been applied so far. */
  private done = 0;
  /** Snapshots of the cluster state in event order, starting with the initial state. */
  private readonly snapshots: ClusterSnapshot[] = [];

  /** Maps a node's address to its index, from 1 to `nodes`, in the states and the views. */
  private readonly slotOf: (address: number) => number;

  /** @param addresses the nodes' addresses, unless they are 1 to `nodes` */
  constructor(
    private readonly columns: EventColumns,
    private readonly nodes: number,
    addresses?: readonly number[],
  ) {
    this.slotOf = (address) => (addresses === undefined ? address : addresses.indexOf(address) + 1);
    this.views = new Uint8Array((nodes + 1) ** 2);
    this.counts = new Int32Array((nodes + 1) * VIEW_KINDS);
    const { kinds, kind } = columns;
    const isRelevant = kinds.map((name) => name in STATES || name in VIEWS || name === 'knewAll');
    for (let i = 0; i < kind.length; i++) if (isRelevant[kind[i]!]) this.changes.push(i);
    for (let node = 0; node <= nodes; node++) this.states[node] = 'not started';
    this.snapshots.push(this.takeSnapshot());
  }

  /** Moves the reconstructed cluster state to just before the event at the given index. */
  goTo(index: number): void {
    const { changes, snapshots } = this;
    const isBefore = ({ done }: ClusterSnapshot) => done === 0 || changes[done - 1]! < index;
    if (this.done > 0 && changes[this.done - 1]! >= index)
      this.restore(snapshots.findLast(isBefore)!);
    const interval = Math.ceil(changes.length / SNAPSHOTS_MAX);
    while (this.done < changes.length && changes[this.done]! < index) {
      this.apply(changes[this.done]!);
      this.done++;
      if (this.done === snapshots.length * interval) snapshots.push(this.takeSnapshot());
    }
  }

  stateOf(node: number): NodeState {
    return this.states[this.slotOf(node)]!;
  }

  peerStatus(node: number): PeerStatusCounts {
    const of = (view: number) => this.counts[this.slotOf(node) * VIEW_KINDS + view]!;
    return { known: of(KNOWN), suspected: of(SUSPECTED), unknown: of(NOT_KNOWN) };
  }

  private takeSnapshot(): ClusterSnapshot {
    const { done, states, views, counts, knewAll } = this;
    return {
      done,
      states: [...states],
      views: views.slice(),
      counts: counts.slice(),
      knewAll: [...knewAll],
    };
  }

  private restore({ done, states, views, counts, knewAll }: ClusterSnapshot): void {
    this.done = done;
    this.states = [...states];
    this.views.set(views);
    this.counts.set(counts);
    this.knewAll = [...knewAll];
  }

  private apply(index: number): void {
    const { columns, nodes } = this;
    const name = columns.kinds[columns.kind[index]!]!;
    const node = this.slotOf(columns.node[index]!);
    if (name === 'knewAll') {
      for (const other of this.knewAll) {
        this.setView(node, other, KNOWN);
        this.setView(other, node, KNOWN);
      }
      this.knewAll.push(node);
    } else if (name in VIEWS) this.setView(node, this.slotOf(columns.peer[index]!), VIEWS[name]!);
    else {
      // A restarted node begins with an empty membership view.
      if (name === 'started' && this.states[node] !== 'not started') {
        for (let member = 1; member <= nodes; member++) this.setView(node, member, NOT_KNOWN);
      }
      this.setState(node, STATES[name]!);
    }
  }

  private setView(observer: number, member: number, view: number): void {
    const index = member * (this.nodes + 1) + observer;
    if (this.states[observer] === 'up' && observer !== member) {
      this.counts[member * VIEW_KINDS + this.views[index]!]!--;
      this.counts[member * VIEW_KINDS + view]!++;
    }
    this.views[index] = view;
  }

  /**
   * Sets a node's state. Also updates `counts`, because a node's view is counted only while the
   * node is up.
   */
  private setState(node: number, state: NodeState): void {
    const by = Number(state === 'up') - Number(this.states[node] === 'up');
    this.states[node] = state;
    if (by === 0) return;
    for (let member = 1; member <= this.nodes; member++) {
      if (member === node) continue;
      this.counts[member * VIEW_KINDS + this.views[member * (this.nodes + 1) + node]!]! += by;
    }
  }
}
