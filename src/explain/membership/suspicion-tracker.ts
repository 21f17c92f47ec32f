/**
 * Tracks how suspicions and refutations of one member spread under a SWIM-style protocol.
 * A node suspects a member either after its own probe fails or because of gossip.
 */

import { toSimulationEvent, type SimulationEvent, type SuspicionEvent } from '../../history/event';
import { type Address, type NodeName, nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { ProbeTrace } from './probe-trace';

/** One node's suspicion of the member, and its source. */
export interface SuspicionRecord {
  readonly event: SuspicionEvent;
  /** The node's own failed probe; undefined if the suspicion came from gossip. */
  readonly probe: ProbeTrace | undefined;
  /** The node that gossiped the suspicion, if any. */
  readonly informant: NodeName | undefined;
}

const REFUTATIONS_KEPT = 3;

export class SuspicionTracker {
  /** The observer's current suspicion of the member, if any. */
  own: SuspicionRecord | undefined;
  /**
   * The earliest suspicion raised by any node's failed probe that was still active when the
   * observer began suspecting the member.
   */
  first: SuspicionRecord | undefined;
  /**
   * The first few events in which other nodes learned that the member is alive, since the observer
   * began suspecting it.
   */
  readonly refutations: SimulationEvent[] = [];
  /** The active suspicion of each node whose own probe of the member failed, oldest first. */
  private readonly accusers = new Map<Address, SuspicionRecord>();
  /** Unanswered probes of the member, by probing node. */
  private readonly probes = new Map<Address, ProbeTrace>();
  /** The timer or message currently being handled. */
  private handled: { readonly id: number; readonly timer?: string; readonly from?: NodeName } = {
    id: 0,
  };

  constructor(
    private readonly observer: Address,
    private readonly member: Address,
  ) {}

  /** The sender of the message being handled; undefined while a timer is being handled. */
  get informant(): NodeName | undefined {
    return this.handled.from;
  }

  /** The earliest suspicion that was raised by a failed probe and is still active. */
  get firstAccuser(): SuspicionRecord | undefined {
    return [...this.accusers.values()][0];
  }

  on(event: EventView): void {
    const { kind, id, node } = event;
    if (kind === 'timer') this.handled = { id, timer: event.data };
    else if (kind === 'delivered') this.handled = { id, from: nodeName(event.from) };
    else if (kind === 'crashed' || kind === 'stopped') this.forget(node);
    else if (kind === 'sent' && this.beginsProbe(event)) {
      this.probes.delete(node);
      if (event.to === this.member) this.probes.set(node, new ProbeTrace(node, event.cause));
    } else if (hasKind(event, STATUS_KINDS)) this.onStatusChange(event);
    for (const probe of this.probes.values()) {
      probe.on(event);
      if (probe.isAnswered) this.probes.delete(probe.observer);
    }
    // A late message still arrives after its probe has failed.
    if (kind !== 'sent' && kind !== 'delivered' && kind !== 'lost' && kind !== 'dropped') return;
    for (const failed of new Set([...this.accusers.values(), this.first])) failed?.probe?.on(event);
  }

  private beginsProbe({ cause }: EventView): boolean {
    return cause === this.handled.id && this.handled.timer === 'probe';
  }

  private onStatusChange(event: EventView<(typeof STATUS_KINDS)[number]>): void {
    const { node, kind } = event;
    if (event.data.member !== this.member) return;
    if (kind === 'suspected') this.onSuspected(event);
    else {
      this.forget(node);
      const isOther = this.own !== undefined && node !== this.observer;
      if (isOther && kind === 'aliveAgain' && this.refutations.length < REFUTATIONS_KEPT) {
        this.refutations.push(toSimulationEvent(event));
      }
    }
  }

  private onSuspected(event: EventView<'suspected'>): void {
    const { node } = event;
    const { informant } = this;
    const probe = informant === undefined ? this.probes.get(node) : undefined;
    const suspicion = { event: toSimulationEvent(event), probe, informant };
    this.probes.delete(node);
    if (informant === undefined) this.accusers.set(node, suspicion);
    if (node !== this.observer) return;
    this.own = suspicion;
    this.first = this.firstAccuser;
    this.refutations.length = 0;
  }

  /**
   * Forgets that `node` suspected the member. Called when `node` learns that the member
   * is alive, or when `node` goes down.
   */
  private forget(node: Address): void {
    this.accusers.delete(node);
    if (node === this.observer) this.own = undefined;
  }
}

const STATUS_KINDS = ['suspected', 'aliveAgain', 'joined', 'returned'] as const;
