/** Evaluates a custom store's invariants. All nodes of a run share one monitor. */

import { type Address, nodeName, type NodeName } from '../base/address';
import type { EventSink, EventView } from '../base/events';
import type { RecordedViolation } from './custom-store-events';
import type { Invariant } from './store-api';

export class InvariantMonitor implements EventSink {
  readonly kinds = ['crashed', 'stopped'] as const;
  /** A node's state changes only in its own handlers, so the other nodes need no new `inspect`. */
  private readonly states = new Map<NodeName, unknown>();
  /** The invariants that have held so far. Only the first violation of each is reported. */
  private readonly holding: Map<string, Invariant>;

  constructor(invariants: Readonly<Record<string, Invariant>>) {
    this.holding = new Map(Object.entries(invariants));
  }

  on({ node }: EventView): void {
    this.states.delete(nodeName(node));
  }

  /** Returns the invariants that a node's new state violates. */
  update(node: Address, state: unknown): RecordedViolation[] {
    this.states.set(nodeName(node), state);
    const violations: RecordedViolation[] = [];
    for (const [name, invariant] of this.holding) {
      const result: unknown = invariant(this.states);
      if (result === true) continue;
      if (result !== false && typeof result !== 'string')
        throw new TypeError(`the invariant ${name} must return true, false or a description`);
      this.holding.delete(name);
      violations.push({ kind: 'invariantViolated', name, detail: result === false ? '' : result });
    }
    return violations;
  }
}
