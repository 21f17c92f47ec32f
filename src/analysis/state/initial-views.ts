/**
 * Tracks the nodes that start with a prepopulated membership view. Such a node emits a single
 * `knewAll` event instead of one `joined` event per member.
 */

import type { Address } from '../../host/base/address';

export class InitialViews {
  private readonly nodes = new Set<Address>();

  /** Adds a node and returns the nodes that were added before it. */
  add(node: Address): Address[] {
    const before = [...this.nodes];
    this.nodes.add(node);
    return before;
  }

  /**
   * Records that `node` started with a prepopulated membership view. Returns the nodes whose views
   * gain `subject` because of this start.
   */
  addTo(subject: Address, node: Address): Address[] {
    if (node === subject) return [...this.add(node), node];
    this.nodes.add(node);
    return this.nodes.has(subject) ? [node] : [];
  }
}
