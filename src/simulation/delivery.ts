/**
 * Delivers a message to its receiver, or drops it if the receiver is down or has restarted since
 * the send.
 */

import type { Address } from '../host/base/address';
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
    const { net, reactors, boots } = this.world;
    const slot = this.world.slotOf(to);
    const reactor = reactors[slot];
    // Drop a message if the receiver has restarted since it was sent. A message sent before the
    // receiver's first start is still delivered.
    const isStale = boot !== 0 && boots[slot] !== boot;
    if (reactor === undefined || isStale) {
      net.purge(from, to, type, sentId, 'nobody there');
      return;
    }
    const id = net.arrive(from, to, type, sentId);
    this.context.enter(to, id);
    this.sent?.onDeliver(unwrap(message));
    const known = reactor.onMessage(from, message);
    this.context.exit();
    if (!known) net.dropUnknown(from, to, type, sentId);
  }
}
