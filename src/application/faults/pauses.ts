/** Tracks overlapping pauses. A node resumes when its last pause ends. */

import type { Address } from '../../host/base/address';

/**
 * Returns the ID of the resume step that is scheduled automatically for a pause with a duration.
 */
export function endOf(pause: string): string {
  return `${pause} resume`;
}

export class Pauses {
  /** The ids of the active pauses of each paused node. */
  private readonly holding = new Map<Address, Set<string>>();
  private readonly byResumeId = new Map<string, string>();

  /** @param onChange called with a node whose active pauses may have changed */
  constructor(private readonly onChange: (node: Address) => void) {}

  /** Starts a pause on the given nodes, and returns those that were not already paused. */
  begin(pause: string, nodes: readonly Address[]): Address[] {
    this.byResumeId.set(endOf(pause), pause);
    const fresh = nodes.filter((node) => !this.holding.has(node));
    for (const node of nodes) {
      this.holding.getOrInsert(node, new Set()).add(pause);
      this.onChange(node);
    }
    return fresh;
  }

  /**
   * Given the ID of a resume step, returns the ID of the pause that it ends, or undefined if it
   * ends all pauses.
   */
  endedBy(step: string): string | undefined {
    return this.byResumeId.get(step);
  }

  of(node: Address): Iterable<string> {
    return this.holding.get(node) ?? [];
  }

  /** Whether the given pause is active on the node. If `pause` is undefined, any pause counts. */
  holds(node: Address, pause: string | undefined): boolean {
    const all = this.holding.get(node);
    return all !== undefined && (pause === undefined || all.has(pause));
  }

  /** Ends the given pause, or all pauses if undefined. Returns the nodes that resume. */
  end(nodes: readonly Address[], pause: string | undefined): Address[] {
    return nodes.filter((node) => {
      const all = this.holding.get(node);
      if (pause === undefined) all?.clear();
      else all?.delete(pause);
      this.onChange(node);
      return all?.size === 0 && this.holding.delete(node);
    });
  }

  /** Ends all pauses of a node, because it has crashed. */
  forget(node: Address): void {
    this.holding.delete(node);
    this.onChange(node);
  }
}
