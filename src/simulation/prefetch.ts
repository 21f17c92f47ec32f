/**
 * Prefetches the memory that the next few events will read. The reads are independent, so their
 * cache misses overlap instead of occurring one after another. This matters in clusters of about a
 * million nodes.
 */

import type { Scheduler } from './scheduler';
import type { SimulatedHost, World } from './simulated-host';

/**
 * The number of events to prefetch at once: roughly the number of outstanding cache misses that a
 * CPU supports.
 */
const EVENTS = 16;
/**
 * Prefetching is skipped with fewer pending events than this, because the working set then fits in
 * the CPU cache.
 */
const PENDING_MIN = 5_000;

export class Prefetcher {
  /**
   * The sum of the last prefetched values. It exists only so that the compiler cannot optimize the
   * reads away.
   */
  seen = 0;
  private readonly entries = new Int32Array(EVENTS);
  private untilNext = 0;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly world: World,
    private readonly hosts: readonly (SimulatedHost | undefined)[],
  ) {}

  /**
   * Call this before each event. It periodically prefetches the memory for the next batch of
   * events.
   */
  step(): void {
    if (--this.untilNext > 0 || this.scheduler.pending < PENDING_MIN) return;
    const { scheduler, hosts, entries } = this;
    const { reactors, boots } = this.world;
    const count = scheduler.peek(entries);
    // A short batch ends a list, such as one node's deliveries. The next list needs its own batch.
    this.untilNext = count < EVENTS ? count + 1 : EVENTS;
    // An event that is alone in its list is usually a timer, which may send many messages.
    let seen = count === 0 ? scheduler.prefetchFree(EVENTS) : 0;
    for (let i = 0; i < count; i++) {
      const entry = entries[i]!;
      const node = scheduler.node(entry);
      // `typeof` reads the object's header, which loads it into the CPU cache.
      if (typeof scheduler.refOf(entry) === 'object') seen++;
      if (typeof reactors[node] === 'object') seen++;
      if (hosts[node]?.self === node) seen += boots[node]!;
    }
    for (let i = 0; i < count; i++) {
      seen += reactors[scheduler.node(entries[i]!)]?.prefetch?.() ?? 0;
    }
    this.seen = seen;
  }
}
