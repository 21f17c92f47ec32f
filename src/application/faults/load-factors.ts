/** Tracks the active `slow` and `surge` faults. Where they overlap, the largest factor applies. */

/** A node's CPU, or the clients of the workload. */
export interface Scalable {
  /** The number of messages or requests that it has begun. */
  readonly begun: number;
  /** @param steps the faults that have this factor */
  scale(factor: number, steps: readonly string[]): void;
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
      const own = [...this.active].filter(([, { targets }]) => targets.has(target));
      const largest = own.reduce((most, [, { factor }]) => Math.max(most, factor), 1);
      target.scale(
        largest,
        own.flatMap(([name, { factor }]) => (factor === largest ? name : [])),
      );
    }
  }
}
