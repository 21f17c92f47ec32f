/**
 * Delivers a message to its receiver, or drops it if the receiver is down or has restarted since
 * the send.
 */

import type { Address } from '../host/base/address';
import type { Service } from '../host/base/events';
import type { Message } from '../host/base/message';
import { unwrap } from './envelope';
import type { ExecutionContext } from './execution-context';
import type { MutationDetector } from './mutation-detector';
import type { World } from './simulated-host';

export class Delivery {
  /**
   * @param sent detects messages that are modified after being sent; undefined if that check is off
   */
  constructor(
    private readonly world: World,
    private readonly context: ExecutionContext,
    private readonly sent: MutationDetector | undefined,
  ) {}

  deliver(
    from: Address,
    to: Address,
    boot: number,
    type: number,
    sentId: number,
    message: Message,
  ): void {
    const { net } = this.world;
    net.leave(from, to);
    if (this.isRunning(to, boot)) this.handle(from, to, type, sentId, message);
    else net.drop('nobody there', from, to, type, sentId);
  }

  /**
   * Whether the boot to which a message was sent is running. A message sent before the receiver's
   * first start is delivered to any boot.
   */
  isRunning(to: Address, boot: number): boolean {
    const { reactors, boots } = this.world;
    const slot = this.world.slotOf(to);
    return reactors[slot] !== undefined && (boot === 0 || boots[slot] === boot);
  }

  /** Passes a message that has left the network to its receiver, which must be running. */
  handle(
    from: Address,
    to: Address,
    type: number,
    sentId: number,
    message: Message,
    service?: Service,
  ): void {
    const { net, reactors } = this.world;
    const reactor = reactors[this.world.slotOf(to)]!;
    const id = net.recordDelivery(from, to, type, sentId, service);
    this.context.enter(to, id);
    this.sent?.onDeliver(unwrap(message));
    const known = reactor.onMessage(from, message);
    this.context.exit();
    if (!known) net.drop('unknown kind', from, to, type, sentId);
  }
}
