/**
 * Tracks the nodes that started with each other in their views, as reported by `knewAll` events.
 */

import type { Address } from '../../../node/address';

export class InitialViews {
  private readonly nodes = new Set<Address>();

  /** Adds a node and returns the nodes that were added before it. */
  add(node: Address): Address[] {
    const before = [...this.nodes];
    this.nodes.add(node);
    return before;
  }

  /** Adds `node` and returns the nodes whose views gain `subject` as a result. */
  addTo(subject: Address, node: Address): Address[] {
    if (node === subject) return [...this.add(node), node];
    this.nodes.add(node);
    return this.nodes.has(subject) ? [node] : [];
  }
}
