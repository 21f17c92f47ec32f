/**
 * Tracks the nodes that start with each other already in their membership views. Each reports one
 * `knewAll` event instead of a `joined` event per member.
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

  /**
   * Records that `node` started with a full view, and returns the nodes that add `subject` to their
   * views as a result.
   */
  addTo(subject: Address, node: Address): Address[] {
    if (node === subject) return [...this.add(node), node];
    this.nodes.add(node);
    return this.nodes.has(subject) ? [node] : [];
  }
}
