/** Tracks the active `slow` and `surge` faults. Where they overlap, the largest factor applies. */

/** A node's CPU, or the clients of the workload. */
export interface Scalable {
  /** The number of messages or requests that it has begun. */
  readonly begun: number;
  scale(factor: number): void;
}

export class LoadFactors {
  private readonly active = new Map<string, { factor: number; targets: ReadonlySet<Scalable> }>();

  /** Begins a fault. Returns a function that tells whether its targets have begun any work since. */
  add(name: string, factor: number, targets: readonly Scalable[]): () => boolean {
    this.active.set(name, { factor, targets: new Set(targets) });
    this.update(targets);
    const before = targets.map(({ begun }) => begun);
    return () => targets.some(({ begun }, i) => begun > before[i]!);
  }

  /** Ends a fault. Returns false if none has this name. */
  remove(name: string): boolean {
    const fault = this.active.get(name);
    if (fault === undefined) return false;
    this.active.delete(name);
    this.update(fault.targets);
    return true;
  }

  private update(changed: Iterable<Scalable>): void {
    for (const target of changed) {
      let largest = 1;
      for (const { factor, targets } of this.active.values())
        if (targets.has(target)) largest = Math.max(largest, factor);
      target.scale(largest);
    }
  }
}
