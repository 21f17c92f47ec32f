/** Finds the outages that no view shows yet, but that a failure detector is about to notice. */

import type { Application } from '../../application/application';
import { type Address, nodeName } from '../../host/base/address';
import type { Catalog } from '../../host/base/message';
import type { View } from '../../membership/core/membership';
import { parameterOf } from '../../membership/core/parameters';
import { protocolOf } from '../../membership/protocols';
import { noticeTicksOf } from '../../scenario/model/cluster-plugins';
import { nodesIn } from '../../analysis/state/fault-steps';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { LastingFaults } from './lasting-faults';

/** The messages without which a built-in protocol takes a member for dead. */
const SIGNS_OF_LIFE = ['gossip', 'beat', 'ping', 'ack'];

interface Observer {
  readonly address: Address;
  readonly view: View;
}

export class Outages {
  /** Undefined for a built-in protocol, which shows its timeouts. */
  private readonly contacts: Contacts | undefined;
  private readonly isBlocked: (from: Address, to: Address) => boolean;
  /** The ID of an event that is no older than the last change of a link. */
  private lastLinkChange: number;

  constructor(
    private readonly application: Application,
    private readonly lasting: LastingFaults,
  ) {
    const { kernel, scenario } = application;
    const { membership } = scenario.cluster;
    const { messages } = protocolOf(membership);
    const kinds = messages.kinds().map(({ name }) => name);
    const isPlugin = lasting.isOfPlugin;
    const hasFallback = isPlugin || Number(parameterOf(membership, 'reliablePingTicks') ?? 0) > 0;
    const needed = hasFallback ? [] : kinds.filter((kind) => SIGNS_OF_LIFE.includes(kind));
    this.isBlocked = (from, to) => {
      const blocks = (kind: string) => kernel.net.isBlocked(from, to, kind);
      return needed.some(blocks) || (kinds.length === 0 ? blocks('') : kinds.every(blocks));
    };
    const hasChanged = application.faults.resolved.some((step) => hasEffect(step, 'links'));
    this.lastLinkChange = hasChanged ? kernel.log.count : 0;
    kernel.subscribe({
      kinds: ['changed'],
      on: ({ id, node }) => {
        if (node === 0) this.lastLinkChange = id;
      },
    });
    this.contacts = isPlugin ? new Contacts(application, messages) : undefined;
  }

  get isOfPlugin(): boolean {
    return this.contacts !== undefined;
  }

  /** Views still agree just after a partition has begun, but they will not for long. */
  *current(): Generator<string> {
    const [first, ...others] = this.application.kernel.upNodes();
    if (first === undefined) return;
    for (const isOutbound of [true, false]) {
      const reached = [first];
      const unreached = new Set(others);
      // The loop also visits the nodes that it appends.
      for (const node of reached)
        for (const other of unreached) {
          if (isOutbound ? this.isBlocked(node, other) : this.isBlocked(other, node)) continue;
          unreached.delete(other);
          reached.push(other);
        }
      for (const other of unreached) {
        const [from, to] = (isOutbound ? [first, other] : [other, first]).map(nodeName);
        yield `no message can get from ${from!} to ${to!}`;
      }
    }
  }

  /**
   * A timeout that began during an outage can expire after it.
   * @param observers all nodes that are up, each of which believes that the others are alive
   * @param isLast whether the wait would otherwise give up, so that only a likely suspicion counts
   */
  *recent(observers: readonly Observer[], isLast: boolean): Generator<string> {
    const { now, scenario } = this.application;
    const { contacts } = this;
    yield* this.lasting.unproven(isLast);
    const failTicks = Number(parameterOf(scenario.cluster.membership, 'failTicks') ?? 0);
    for (const { address: member } of observers) {
      const end = Math.max(this.lastOutageOf(member) ?? -1, contacts?.rejoinOf(member) ?? -1);
      if (end < 0) continue;
      // The nodes of a plug-in need not all talk to each other.
      if (contacts !== undefined && (isLast || now - end > noticeTicksOf(scenario))) continue;
      const allowed = Math.max(now - end, isLast ? failTicks / 2 : 0);
      for (const { address, view } of observers) {
        if (address === member) continue;
        const isOverdue =
          contacts === undefined
            ? (view.silenceOf?.(member) ?? 0) > allowed
            : contacts.lastAt(address, member) <= end;
        if (isOverdue)
          yield `${nodeName(address)} has not heard from ${nodeName(member)} since the last fault`;
      }
    }
  }

  /** A message that a faulty link has delayed, such as a suspicion, can still change a view. */
  delayedMessages(): string[] {
    const { kernel } = this.application;
    const found: string[] = [];
    if (this.lastLinkChange === 0) return found;
    kernel.net.forEachUndelivered((from, to, _, sentId = Infinity) => {
      if (sentId < this.lastLinkChange && kernel.isUp(to))
        found.push(`a delayed message from ${nodeName(from)} to ${nodeName(to)} is on its way`);
    });
    return found;
  }

  /** Returns the tick of the last step that may have changed whether a node can be heard. */
  private lastOutageOf(node: Address): number | undefined {
    const { faults, kernel } = this.application;
    return faults.resolved.findLast((step) =>
      'start' in step
        ? kernel.bootOf(node) > 1 && nodesIn(step.start).includes(node)
        : hasEffect(step, 'links', 'heal', 'resume') || 'lose' in step,
    )?.at;
  }
}

/** Records when each node last received a message of the membership protocol from each other node. */
class Contacts {
  private readonly times = new Map<string, number>();
  /** The highest incarnation of each member that any node has reported, and when the first did. */
  private readonly rejoins = new Map<Address, { incarnation: number; time: number }>();

  constructor({ kernel, faults }: Application, protocol: Catalog) {
    /** A message that was sent before the last step says nothing about its effect. */
    let barrier = { steps: 0, id: 0 };
    kernel.subscribe({
      kinds: ['delivered'],
      on: ({ id, cause, time, node, from, messages, messageType }) => {
        const steps = faults.resolved.length;
        if (steps !== barrier.steps) barrier = { steps, id };
        if (cause > barrier.id && protocol.has(messages!.nameOf(messageType)))
          this.times.set(`${node} ${from}`, time);
      },
    });
    kernel.subscribe({
      kinds: ['joined', 'returned'],
      on: ({ time, data: { member, incarnation } }) => {
        if (incarnation > (this.rejoins.get(member)?.incarnation ?? 0))
          this.rejoins.set(member, { incarnation, time });
      },
    });
  }

  rejoinOf(member: Address): number | undefined {
    return this.rejoins.get(member)?.time;
  }

  lastAt(receiver: Address, sender: Address): number {
    return this.times.get(`${receiver} ${sender}`) ?? 0;
  }
}
