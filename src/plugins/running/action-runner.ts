/** Passes a protocol's actions to its nodes, and numbers them. All nodes of a run share one runner. */

import type { Address } from '../../host/base/address';
import type { EventData } from '../../host/base/events';

type Action = EventData['acted'];

export class ActionRunner {
  /** Performs an action, on each node that is up and has recovered its records. */
  readonly ready = new Map<Address, (action: Action) => void>();
  private highest = 0;

  /** The default value exceeds all earlier ones, so that the effects of actions can be told apart. */
  next(name: string, value = this.highest + 1): Action {
    this.highest = Math.max(this.highest, value);
    return { name, value };
  }
}
