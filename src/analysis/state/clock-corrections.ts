/** Recognizes the exception "At most once across a large clock correction" of the manual. */

import { KEYS_PER_GENERATION } from '../../hash-table/replica/purged-versions';
import type { Address } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';

export class ClockCorrections implements EventSink {
  readonly kinds = ['changed', 'purged', 'crashed', 'stopped', 'ringChanged'] as const;
  /** For each node or key, these maps have the ID of its latest such event. */
  private readonly setBack = new Map<Address, number>();
  private readonly stopped = new Map<Address, number>();
  private readonly purged = new Map<string, number>();
  /** The ID of the latest ring change that moved keys. */
  private moved = 0;

  private constructor(private readonly cluster: Scenario['cluster']) {}

  /** Returns undefined if the exception cannot apply to the scenario. */
  static of({ cluster, faults }: Scenario): ClockCorrections | undefined {
    const isPossible = faults.some((step) => 'clock' in step && isLarge(step.stepTicks, cluster));
    return cluster.store?.atomic === true && isPossible ? new ClockCorrections(cluster) : undefined;
  }

  on(event: EventView): void {
    const { kind, node, id, data } = event;
    if (kind === 'purged') this.purged.set(data.key, id);
    else if (kind === 'crashed' || kind === 'stopped') this.stopped.set(node, id);
    else if (kind === 'ringChanged' && data.moving.length > 0) this.moved = id;
    else if (kind === 'changed') {
      const change = event.data;
      if (change.fault === 'clock' && isLarge(change.stepTicks, this.cluster))
        this.setBack.set(node, id);
    }
  }

  /** Whether a write that has been in transit since an event may now be applied a second time. */
  mayRepeat(key: string, since: number): boolean {
    if ((this.purged.get(key) ?? 0) < since) return false;
    const { store, knobs } = this.cluster;
    const later = (events: Map<unknown, number>) =>
      [...events.values()].filter((id) => id > since).length;
    const isMost = (nodes: Map<Address, number>) => 2 * later(nodes) > store!.replicas;
    const isEvicted = later(this.purged) > KEYS_PER_GENERATION.on({ knobs });
    return isMost(this.setBack) && (isMost(this.stopped) || this.moved > since || isEvicted);
  }
}

function isLarge(stepTicks: number | undefined, { store }: Scenario['cluster']): boolean {
  return -(stepTicks ?? 0) > 2 * (store?.maxClockOffsetTicks ?? Infinity);
}
