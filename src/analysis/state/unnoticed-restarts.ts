/**
 * Finds the restarts of which a store cannot know. A user's membership protocol need not report a
 * restart that is too quick for a removal, and the store on top of it then has no reason to send copies.
 */

import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { customProtocolOf } from '../../membership/protocols';
import type { Scenario } from '../../scenario/model/scenario';

export class UnnoticedRestarts {
  /** For each node that has restarted, the nodes that have added it to their views since. */
  private readonly noticedBy = new Map<Address, Set<Address>>();
  private readonly mayMissRestarts: boolean;

  constructor({ membership }: Scenario['cluster']) {
    this.mayMissRestarts = customProtocolOf(membership) !== undefined;
  }

  on(event: EventView): void {
    if (!this.mayMissRestarts) return;
    const { kind, node, data } = event;
    if (kind === 'started' && event.boot > 1) this.noticedBy.set(node, new Set());
    else if (kind === 'joined' || kind === 'returned') this.noticedBy.get(data.member)?.add(node);
  }

  /** Whether a node has restarted, and one of the observers has not noticed. */
  isUnnoticed(node: Address, observers: readonly Address[]): boolean {
    const noticedBy = this.noticedBy.get(node);
    return noticedBy !== undefined && observers.some((each) => !noticedBy.has(each));
  }
}
