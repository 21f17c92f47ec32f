/** Infers from a run's events which nodes are up, and when a running node could not serve requests. */

import { hasWal } from '../../hash-table/storage/storage-options';
import { type Address, isClient } from '../../host/base/address';
import type { StartupEvent } from '../../node/cluster/cluster-events';
import type { FaultEffect, EventSink, EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { Lifecycles } from './lifecycles';

/** A period in which a running node ignores some or all requests. */
export type Condition = {
  /** ID of the event that began the period. */
  readonly id: number;
  readonly time: number;
  /** ID of the event that ended the period; Infinity while it lasts. */
  endId: number;
  endTime: number;
} & ConditionKind;

type ConditionKind =
  /** The node has lost its data, and is streaming it from the other replicas. */
  | { readonly kind: 'rebuilding'; readonly cause: 'wiped' | 'restored' | 'corrupt' | 'outdated' }
  /** The node is replaying its WAL. */
  | { readonly kind: 'recovering' }
  /** The server has not passed its startup checks. `report` is its latest message about them. */
  | { readonly kind: 'starting'; readonly report: string | undefined };

/** The number of a node's newest periods that are kept. An older one is kept only while it lasts. */
const CONDITIONS_MAX = 64;

export class NodeConditions implements EventSink {
  readonly lifecycles = new Lifecycles();
  readonly kinds = [
    ...this.lifecycles.kinds,
    ...['startup', 'groupStarted', 'joinTried', 'recovered', 'storageDamaged', 'served', 'rebuilt'],
    'memoryFull',
  ] as const;
  /** Nodes that lost their storage and have not yet regained both their data and their vote. */
  private readonly voteless = new Set<Address>();
  private readonly fullDisks = new Set<Address>();
  /** Nodes that reached their memory limit, and have not restarted or stored a new value since. */
  private readonly fullMemories = new Set<Address>();
  /** A backup is partial if it was taken during a rebuild, which a restore then resumes. */
  private readonly backups = new Map<Address, 'complete' | 'partial'>();
  private readonly conditions = new Map<Address, Condition[]>();

  constructor(private readonly cluster: Scenario['cluster']) {}

  /** Whether a node is running and not paused. */
  isUp(node: Address): boolean {
    return !isClient(node) && this.lifecycles.stateOf(node) === 'up';
  }

  isPaused(node: Address): boolean {
    return this.lifecycles.stateOf(node) === 'paused';
  }

  /** Whether a node lost its Paxos state along with its data, and so cannot vote on ring changes. */
  hasLostVote(node: Address): boolean {
    return this.voteless.has(node);
  }

  hasFullDisk(node: Address): boolean {
    return this.fullDisks.has(node);
  }

  hasFullMemory(node: Address): boolean {
    return this.fullMemories.has(node);
  }

  /** Returns a node's conditions, oldest first, at an event or by default at the latest one. */
  of(node: Address, event = Number.MAX_SAFE_INTEGER): Condition[] {
    const all = this.conditions.get(node) ?? [];
    return all.filter(({ id, endId }) => id <= event && event < endId);
  }

  /** Whether a node had a condition in a tick, of any kind by default. */
  hasAny(node: Address, tick: number, only?: Condition['kind']): boolean {
    const all = this.conditions.get(node) ?? [];
    return all.some(
      ({ kind, time, endTime }) => time <= tick && tick <= endTime && kind === (only ?? kind),
    );
  }

  on(event: EventView): void {
    const { kind, node, data } = event;
    this.lifecycles.on(event);
    switch (kind) {
      case 'started':
        this.fullMemories.delete(node);
        this.onStarted(event);
        return;
      case 'crashed':
      case 'stopped':
        // A rebuild resumes after a restart, so it does not end here.
        this.end(event, 'recovering');
        this.end(event, 'starting');
        return;
      case 'changed':
        this.onFault(node, event.data);
        return;
      case 'startup':
        this.onStartup(event, data);
        return;
      case 'groupStarted':
      case 'joinTried':
        if (this.end(event, 'starting')) this.begin(event, { kind: 'recovering' });
        return;
      case 'recovered':
        this.end(event, 'recovering');
        return;
      case 'storageDamaged':
        this.begin(event, { kind: 'rebuilding', cause: 'corrupt' });
        return;
      case 'memoryFull':
        this.fullMemories.add(node);
        return;
      case 'served':
        if (data.reason === 'out of memory') this.fullMemories.add(node);
        else if (data.outcome === 'ok' && data.operation !== 'read' && data.operation !== 'delete')
          this.fullMemories.delete(node);
        // A node that waits to regain its vote serves requests before it reports `rebuilt`.
        if (this.voteless.has(node)) this.end(event, 'rebuilding');
        return;
      case 'rebuilt':
        this.endRebuild(event);
    }
  }

  private onStarted(event: EventView): void {
    const { preset, storage } = this.cluster;
    const { node, time } = event;
    const disk = this.lifecycles.hosts.diskAtStart(node);
    // A node that discards an outdated directory restarts at once, with an empty one.
    const isReset = this.of(node).some(
      (each) => each.kind === 'rebuilding' && each.cause === 'outdated' && each.time === time,
    );
    if (disk === 'restored' && this.backups.get(node) === 'complete') this.endRebuild(event);
    else if (disk !== undefined && !isReset) this.begin(event, { kind: 'rebuilding', cause: disk });
    if (preset !== undefined) this.begin(event, { kind: 'starting', report: undefined });
    else if (hasWal(storage)) this.begin(event, { kind: 'recovering' });
  }

  private onStartup(event: EventView, { step, text }: StartupEvent): void {
    // A backup includes the node's identity, so a node that joins again was wiped after its restore.
    if (step === 'joined' && this.backups.has(event.node) && !this.voteless.has(event.node))
      this.begin(event, { kind: 'rebuilding', cause: 'wiped' });
    if (step === 'reset') this.begin(event, { kind: 'rebuilding', cause: 'outdated' });
    else if (this.end(event, 'starting')) this.begin(event, { kind: 'starting', report: text });
  }

  private onFault(node: Address, change: FaultEffect): void {
    if (change.fault === 'disk' && change.full === true) this.fullDisks.add(node);
    else if (change.fault === 'disk' && change.full === false) this.fullDisks.delete(node);
    else if (change.fault === 'backup')
      this.backups.set(node, this.voteless.has(node) ? 'partial' : 'complete');
  }

  private endRebuild(event: EventView): void {
    this.voteless.delete(event.node);
    this.end(event, 'rebuilding');
  }

  private begin(event: EventView, condition: ConditionKind): void {
    const { id, time, node } = event;
    if (condition.kind === 'rebuilding') {
      // Under the `auto` ring policy, a node that has lost its data serves requests immediately.
      if (this.cluster.ring.policy === 'auto') return;
      this.voteless.add(node);
    }
    this.end(event, condition.kind);
    const earlier = (this.conditions.get(node) ?? []).filter(
      ({ endId }, i, all) => endId === Infinity || all.length - i < CONDITIONS_MAX,
    );
    this.conditions.set(node, [
      ...earlier,
      { ...condition, id, time, endId: Infinity, endTime: Infinity },
    ]);
  }

  /** Ends the node's condition of this kind. Returns false if it had none. */
  private end({ id, node, time }: EventView, kind: Condition['kind']): boolean {
    const condition = this.of(node).find((each) => each.kind === kind);
    if (condition !== undefined) Object.assign(condition, { endId: id, endTime: time });
    return condition !== undefined;
  }
}
