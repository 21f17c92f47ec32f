/** Records the outages and ring changes of a run, to look up those that overlap an interval. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { Address } from '../../node/base/address';
import type { EventView } from '../../node/base/events';

/** A period in which a node or client was down or paused. */
export interface Outage {
  /** The crash, stop or pause. */
  readonly start: SimulationEvent;
  /** The restart, the resumption, or the crash of a paused node; undefined while it lasts. */
  end?: SimulationEvent;
  /** Set if the node's data was replaced meanwhile. */
  disk?: 'wiped' | 'restored';
}

/** Maximum number of outages kept. The oldest half is discarded when the limit is reached. */
const OUTAGES_MAX = 20_000;
const STARTS = ['crashed', 'stopped', 'paused', 'clientCrashed'];
const ENDS = ['started', 'resumed', 'clientStarted'];

export function isRestore({ kind, data }: EventView): boolean {
  return kind === 'changed' && (data as { readonly text: string }).text === 'backup restored';
}

export class DisruptionLog {
  private outages: Outage[] = [];
  private readonly open = new Map<Address, Outage>();
  private readonly storageIds = new Map<Address, number>();
  /** The first adoption of each ring epoch. */
  private readonly epochs = new Map<number, SimulationEvent>();

  on(view: EventView): void {
    if (view.kind === 'ringChanged') {
      const { epoch } = view.data as { readonly epoch: number };
      if (!this.epochs.has(epoch)) this.epochs.set(epoch, toSimulationEvent(view));
    } else if (ENDS.includes(view.kind)) this.end(view);
    else if (STARTS.includes(view.kind)) this.begin(view);
    else if (isRestore(view) && this.open.has(view.node))
      this.open.get(view.node)!.disk = 'restored';
  }

  /** Returns the outages that had not ended before a tick, oldest first. */
  outagesSince(since: number): Outage[] {
    return this.outages.filter(({ end }) => end === undefined || end.time >= since);
  }

  ringChangesSince(since: number): SimulationEvent[] {
    return [...this.epochs.values()].filter(({ time }) => time >= since);
  }

  private begin(view: EventView): void {
    this.end(view);
    const outage = { start: toSimulationEvent(view) };
    this.open.set(view.node, outage);
    if (this.outages.push(outage) > OUTAGES_MAX) this.outages = this.outages.slice(OUTAGES_MAX / 2);
  }

  private end(view: EventView): void {
    const { kind, node, b: storageId } = view;
    const outage = this.open.get(node);
    if (outage !== undefined) {
      outage.end = toSimulationEvent(view);
      if (kind === 'started' && this.storageIds.get(node) !== storageId) outage.disk ??= 'wiped';
      this.open.delete(node);
    }
    if (kind === 'started') this.storageIds.set(node, storageId);
  }
}
