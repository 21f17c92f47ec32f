/** Reconstructs node states and membership views at any point of a run by replaying its events. */

import { groups } from 'd3-array';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import { murmur3 } from '../../host/base/murmur3';
import type { EventColumns } from './event-columns';

export type NodeState = 'not started' | 'up' | 'down' | 'paused';

/** How many live nodes consider a node alive, suspect it, have not heard of it or have removed it. */
export interface PeerStatusCounts {
  readonly known: number;
  readonly suspected: number;
  readonly unknown: number;
  readonly removed: number;
}

const BELIEFS = ['unknown', 'alive', 'suspected', 'removed'] as const;
/** What an observer believes about a member. */
export type Belief = (typeof BELIEFS)[number];

const NOT_KNOWN = 0;
const KNOWN = 1;
const SUSPECTED = 2;
const REMOVED = 3;
const VIEW_KINDS = BELIEFS.length;

export const STATES: Readonly<Record<string, NodeState>> = {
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
  removed: REMOVED,
  left: REMOVED,
};

/**
 * Maximum number of cluster state snapshots. They let a backward seek replay from a snapshot
 * instead of from the start of the run.
 */
const SNAPSHOTS_MAX = 16;

/** The numbers that summarize each node's view and ring. */
const SUMMARY = { size: 0, hash: 1, ringChange: 2, length: 3 };

interface ClusterSnapshot {
  /** Number of state-changing events that had been applied when the snapshot was taken. */
  readonly done: number;
  readonly states: readonly NodeState[];
  readonly views: Uint8Array;
  readonly counts: Int32Array;
  readonly knewAll: readonly number[];
  readonly summaries: Int32Array;
}

function isMember(view: number): boolean {
  return view === KNOWN || view === SUSPECTED;
}

export class ClusterState {
  private states: NodeState[] = [];
  /**
   * A matrix of membership views: the status that each node (the observer) assigns to each member.
   * It is indexed by member and then by observer.
   */
  private readonly views: Uint8Array;
  /** For each member, how many live nodes hold each belief about it. */
  private readonly counts: Int32Array;
  /** For each node, the numbers in `SUMMARY`. `ringChange` is the ID of an event, or 0. */
  private readonly summaries: Int32Array;
  private readonly memberHashes: Int32Array;
  /** Nodes that started with a complete membership view instead of joining (`start: converged`). */
  private knewAll: number[] = [];
  /** Indexes of the events that change a node's state, its membership view or its ring. */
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
    this.summaries = new Int32Array((nodes + 1) * SUMMARY.length);
    this.memberHashes = Int32Array.from({ length: nodes + 1 }, (_, slot) => murmur3(String(slot)));
    const { kinds, kind } = columns;
    const isRelevant = kinds.map(
      (name) => name in STATES || name in VIEWS || name === 'knewAll' || name === 'ringChanged',
    );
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

  /** Differs between two points of the run unless their states are the same. */
  get version(): number {
    return this.done;
  }

  stateOf(node: number): NodeState {
    return this.states[this.slotOf(node)]!;
  }

  /** A paused node keeps its view and its data. */
  isRunning(node: number): boolean {
    const state = this.stateOf(node);
    return state === 'up' || state === 'paused';
  }

  beliefOf(observer: number, member: number): Belief {
    return BELIEFS[this.views[this.slotOf(member) * (this.nodes + 1) + this.slotOf(observer)]!]!;
  }

  isInView(observer: number, member: number): boolean {
    return isMember(BELIEFS.indexOf(this.beliefOf(observer, member)));
  }

  viewSizeOf(node: number): number {
    return this.summaries[this.slotOf(node) * SUMMARY.length + SUMMARY.size]!;
  }

  /** A hash of the set of members in a node's view. */
  viewHashOf(node: number): number {
    return this.summaries[this.slotOf(node) * SUMMARY.length + SUMMARY.hash]!;
  }

  /** The latest ring to which a node has switched, or undefined if it has the initial one. */
  ringChangeOf(node: number): RingChangedEvent | undefined {
    const id = this.summaries[this.slotOf(node) * SUMMARY.length + SUMMARY.ringChange]!;
    return this.columns.ringChanges.get(id - 1);
  }

  /**
   * The members of a node's view, in the order in which they entered its ring. The ring takes in the
   * changes of a tick together, so a member that leaves and returns within one keeps its place.
   */
  arrivalsAt(observer: number): number[] {
    const { at, node, peer } = this.columns;
    const own = this.changes.slice(0, this.done).filter((index) => node[index] === observer);
    const members = new Set<number>();
    for (const [, ofTick] of groups(own, (index) => Math.floor(at[index]!))) {
      const latest = new Map<number, number>();
      for (const index of ofTick) {
        const name = this.kindOf(index);
        if (name === 'started') members.clear();
        else if (name === 'knewAll')
          for (const slot of this.knewAll.toSorted((a, b) => a - b)) members.add(slot);
        else if (name in VIEWS) latest.set(peer[index]!, VIEWS[name]!);
      }
      for (const [member, view] of latest) {
        if (isMember(view)) members.add(member);
        else members.delete(member);
      }
    }
    return [...members];
  }

  peerStatus(node: number): PeerStatusCounts {
    const of = (view: number) => this.counts[this.slotOf(node) * VIEW_KINDS + view]!;
    return {
      known: of(KNOWN),
      suspected: of(SUSPECTED),
      unknown: of(NOT_KNOWN),
      removed: of(REMOVED),
    };
  }

  private takeSnapshot(): ClusterSnapshot {
    const { done, states, views, counts, knewAll } = this;
    return {
      done,
      states: [...states],
      views: views.slice(),
      counts: counts.slice(),
      knewAll: [...knewAll],
      summaries: this.summaries.slice(),
    };
  }

  private restore({ done, states, views, counts, knewAll, summaries }: ClusterSnapshot): void {
    this.done = done;
    this.states = [...states];
    this.views.set(views);
    this.counts.set(counts);
    this.summaries.set(summaries);
    this.knewAll = [...knewAll];
  }

  private kindOf(index: number): string {
    return this.columns.kinds[this.columns.kind[index]!]!;
  }

  private apply(index: number): void {
    const { columns, nodes } = this;
    const name = this.kindOf(index);
    const node = this.slotOf(columns.node[index]!);
    if (name === 'knewAll') {
      for (const other of this.knewAll) {
        this.setView(node, other, KNOWN);
        this.setView(other, node, KNOWN);
      }
      this.setView(node, node, KNOWN);
      this.knewAll.push(node);
    } else if (name === 'ringChanged')
      this.summaries[node * SUMMARY.length + SUMMARY.ringChange] = index + 1;
    else if (name in VIEWS) this.setView(node, this.slotOf(columns.peer[index]!), VIEWS[name]!);
    else {
      // A restarted node begins with an empty membership view.
      if (name === 'started' && this.states[node] !== 'not started') {
        for (let member = 1; member <= nodes; member++) this.setView(node, member, NOT_KNOWN);
        this.summaries[node * SUMMARY.length + SUMMARY.ringChange] = 0;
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
    const by = Number(isMember(view)) - Number(isMember(this.views[index]!));
    this.summaries[observer * SUMMARY.length + SUMMARY.size]! += by;
    this.summaries[observer * SUMMARY.length + SUMMARY.hash]! += by * this.memberHashes[member]!;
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
