/** A plug-in's pending timers, by the number that it cancels them with. */

import type { TimerId } from '../../host/host';

type Callback = () => unknown;

/**
 * One timer is kept in fields, so that a node with only a periodic timer allocates nothing. A map
 * for each node of a large cluster would cost more than the plug-in's own code.
 */
export class PendingTimers {
  callback: Callback | undefined;
  private number = 0;
  private id: TimerId = 0;
  private others: Map<number, { id: TimerId; callback: Callback }> | undefined;

  add(number: number, id: TimerId, callback: Callback): void {
    if (this.callback === undefined) {
      this.number = number;
      this.id = id;
      this.callback = callback;
    } else (this.others ??= new Map()).set(number, { id, callback });
  }

  /** Removes a timer. Returns undefined if it is not pending. */
  take(number: number): { id: TimerId; callback: Callback } | undefined {
    const { id, callback } = this;
    if (number === this.number && callback !== undefined) {
      this.callback = undefined;
      return { id, callback };
    }
    const other = this.others?.get(number);
    this.others?.delete(number);
    return other;
  }
}
