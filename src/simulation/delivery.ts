/**
 * Delivers a message to its receiver, or drops it if the receiver is down or has restarted since
 * the send.
 */

import type { Address } from '../node/address';
import type { Message } from '../node/message';
import type { AtWork } from './at-work';
import type { SentMessages } from './sent-messages';
import type { World } from './simulated-host';

export class Delivery {
  /** @param sent present if messages are checked for mutation */
  constructor(
    private readonly world: World,
    private readonly atWork: AtWork,
    private readonly sent: SentMessages | undefined,
  ) {}

  deliver(
    from: Address,
    to: Address,
    boot: number,
    type: number,
    sentId: number,
    message: Message,
  ): void {
    const { net, programs, boots } = this.world;
    const slot = this.world.slotOf(to);
    const program = programs[slot];
    // As in the course, a message sent before the node's first start can reach its first boot.
    const isStale = boot !== 0 && boots[slot] !== boot;
    if (program === undefined || isStale) {
      net.purge(from, to, type, sentId, 'nobody there');
      return;
    }
    const id = net.arrive(from, to, type, sentId);
    this.atWork.enter(to, id);
    this.sent?.give(message);
    const known = program.onMessage(from, message);
    this.atWork.exit();
    if (!known) net.dropUnknown(from, to, type, sentId);
  }
}
