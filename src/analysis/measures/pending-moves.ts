/** Tracks the nodes that were still waiting to join or leave the ring when the run ended. */

import type { Address } from '../../node/address';
import type { RingChangedEvent } from '../../node/ring/ring-events';
import type { EventSink, EventView } from '../../node/events';

export class PendingMoves implements EventSink {
  readonly kinds = ['ringChanged'];
  /**
   * The nodes waiting to join or leave, according to the newest ring version that any node used.
   * The node whose change is in progress comes first.
   */
  all: readonly Address[] = [];
  private epoch = 0;

  on({ data }: EventView): void {
    const { epoch, moving } = data as RingChangedEvent;
    if (epoch < this.epoch) return;
    this.epoch = epoch;
    this.all = moving;
  }
}
