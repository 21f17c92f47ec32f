/**
 * Holds a plug-in's messages, timers and syncs when they become due, until a schedule releases them.
 * No event runs early, so every order amounts to delays, losses, pauses and slow disks.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { Message } from '../../host/base/message';
import { isAutomatic, isSegment, messageName } from '../../host/base/segment';
import { customProtocolOf, protocolOf } from '../../membership/protocols';
import { linksOf } from '../../scenario/model/cluster-plugins';
import { pluginMessagesOf, type Scenario } from '../../scenario/model/scenario';
import type { Schedule } from '../../scenario/sections/schedule';
import type { StorageOperation } from '../../simulation/disk';
import type { Kernel } from '../../simulation/kernel';
import type { Deferred } from '../../simulation/machine';
import { ENTRY, LANE } from '../../simulation/simulated-host';

export interface HeldMessage {
  readonly kind: string;
  readonly from: Address;
  readonly to: Address;
  readonly sentAt: number;
  readonly event: Deferred;
}

interface NodeState {
  /** The latest tick in which the node ran. */
  awakeAt: number;
  /** The events that have become due since then. */
  readonly due: Deferred[];
  /** The disk operations from a stalled sync on; undefined unless the disk is stalled. */
  stalled?: Deferred[] | undefined;
}

export class HeldEvents implements EventSink {
  readonly kinds = ['sent', 'command', 'acted', 'started', 'resumed', 'crashed'] as const;
  /** The waiting messages, in the order in which they became due. */
  readonly messages: HeldMessage[] = [];
  private readonly nodes = new Map<Address, NodeState>();
  private readonly pluginKinds: readonly string[];
  /** The messages of a built-in membership protocol, which is never held or paused. */
  private readonly builtIn;
  /** The send times of the messages to hold, by the IDs of their `sent` events. */
  private readonly sentAt = new Map<number, number>();
  /** How many copies of each message are on their way back to `intercept`. */
  private readonly released = new Map<number, number>();
  private readonly links;

  constructor(
    private readonly kernel: Kernel,
    { cluster }: Scenario,
    private readonly schedule: Schedule,
  ) {
    const { membership, nodes } = cluster;
    this.pluginKinds = pluginMessagesOf(cluster);
    this.builtIn = customProtocolOf(membership) ? undefined : protocolOf(membership).messages;
    this.links = linksOf(cluster);
    kernel.subscribe(this);
    kernel.at(schedule.from, 'faults', () => {
      for (let node = 1; node <= nodes; node++) this.nodes.set(node, { awakeAt: -1, due: [] });
      kernel.intercept = this.intercept.bind(this);
    });
  }

  on(event: ViewFor<HeldEvents>): void {
    const { kind, id, node, time } = event;
    const state = this.nodes.get(node);
    if (state === undefined) return;
    if (event.kind === 'sent') {
      const message = event.data!;
      if (isSegment(message) && isAutomatic(message)) return;
      if (this.pluginKinds.includes(message.kind)) this.sentAt.set(id, time);
    } else if (kind === 'crashed') state.stalled = undefined;
    else this.wake(node);
  }

  hasDueTimers(node: Address): boolean {
    return this.nodes.get(node)!.due.length > 0;
  }

  isStalled(node: Address): boolean {
    return this.nodes.get(node)!.stalled !== undefined;
  }

  /**
   * Lets a node run for the rest of this tick. As after any pause, its overdue timers follow its
   * messages at once, so a node never works on while a timer is overdue.
   */
  wake(node: Address): void {
    const { kernel } = this;
    const state = this.nodes.get(node);
    if (state === undefined || state.awakeAt === kernel.now) return;
    state.awakeAt = kernel.now;
    // Removing a step must not change the random numbers of later steps.
    kernel.reseed(node);
    kernel.requeue(node, state.due.splice(0));
  }

  /** On a FIFO link, the messages ahead of this one arrive first. */
  deliver(message: HeldMessage, keepsCopy = false): void {
    const { from, to, event } = message;
    const { fifo } = this.links;
    for (const ahead of fifo ? this.messages.slice(0, this.messages.indexOf(message)) : [])
      if (ahead.from === from && ahead.to === to) this.deliver(ahead);
    if (keepsCopy && !isSegment(event.ref as Message)) this.kernel.net.countDuplicate(from, to);
    else this.messages.splice(this.messages.indexOf(message), 1);
    // Of two copies in one tick, the second waits again, unless that would break the link's order.
    this.released.set(event.cause, 1 + (fifo ? (this.released.get(event.cause) ?? 0) : 0));
    this.wake(to);
    // Any boot of the receiver accepts a message for boot 0.
    this.kernel.requeue(to, [{ ...event, boot: 0 }]);
  }

  stall(node: Address): void {
    this.nodes.get(node)!.stalled ??= [];
  }

  sync(node: Address): void {
    const state = this.nodes.get(node)!;
    this.wake(node);
    this.kernel.requeue(node, state.stalled ?? []);
    state.stalled = undefined;
  }

  /** Lets the run continue normally. Waiting messages are lost, unless they are certain to arrive. */
  end(): void {
    const { kernel, nodes, schedule } = this;
    for (const node of nodes.keys()) this.sync(node);
    nodes.clear();
    const isBounded = schedule.maxDelayTicks !== undefined;
    if (isBounded ? this.links.fifo : this.links.reliable)
      for (const message of [...this.messages]) this.deliver(message);
    if (isBounded) return;
    for (const { from, to, event } of this.messages.splice(0))
      kernel.net.purge(from, to, event.data, event.cause, 'cut');
  }

  private intercept(node: Address, event: Deferred): boolean {
    const { kernel, builtIn } = this;
    const { tag, lane, ref } = event;
    const state = this.nodes.get(node);
    if (state === undefined || (builtIn && lane === LANE.membership)) return false;
    if (tag === ENTRY.delivery) {
      if (builtIn?.has((ref as Message).kind)) return false;
      if (this.holdMessage(node, event)) return true;
    } else if (tag === ENTRY.disk && state.stalled !== undefined) {
      if (state.stalled.length > 0 || (ref as StorageOperation).kind === 'fsync') {
        state.stalled.push(event);
        return true;
      }
    }
    if (state.awakeAt === kernel.now) return false;
    state.due.push(event);
    // By that lane, this tick's timers have queued up behind the overdue ones.
    if (tag !== ENTRY.timer || this.schedule.pause !== true)
      kernel.at(kernel.now, 'faults', this.wake.bind(this, node));
    return true;
  }

  private holdMessage(to: Address, event: Deferred): boolean {
    const { kernel, messages } = this;
    const { x: from, cause, ref } = event;
    const sentAt = this.sentAt.get(cause);
    if (sentAt === undefined || from === to) return false;
    const copies = this.released.get(cause) ?? 0;
    this.released.set(cause, Math.max(0, copies - 1));
    if (copies > 0) return false;
    const message = { kind: messageName(ref as Message), from, to, sentAt, event };
    messages.push(message);
    const { maxDelayTicks } = this.schedule;
    if (maxDelayTicks !== undefined) {
      kernel.at(Math.max(kernel.now, sentAt + maxDelayTicks), 'faults', () => {
        if (messages.includes(message)) this.deliver(message);
      });
    }
    return true;
  }
}
