/** Measures the longest time for which a run had a program down, paused or cut off. */

import type { Address } from '../../../host/base/address';
import type { EventSink, EventView } from '../../../host/base/events';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';

export class Outages implements EventSink {
  readonly kinds = ['clientCrashed', 'paused', 'clientStarted', 'resumed'] as const;
  private readonly starts = new Map<Address, number>();
  private longest = 0;

  on({ kind, node, time }: EventView): void {
    const start = this.starts.get(node) ?? time;
    if (kind === 'clientCrashed' || kind === 'paused') this.starts.set(node, start);
    else if (this.starts.delete(node)) this.longest = Math.max(this.longest, time - start);
  }

  /** @param faults the steps of the run, which may have ended earlier than they were meant to */
  longestTicks(faults: readonly ResolvedFault[]): number {
    const partitions = faults.filter((step) => 'partition' in step);
    const lengths = partitions.map(({ id, at }) => {
      const heal = faults.find((step) => 'heal' in step && step.heal === id);
      return (heal?.at ?? at) - at;
    });
    return Math.max(this.longest, ...lengths);
  }
}
