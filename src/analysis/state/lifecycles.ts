/**
 * Records when each node and client was up, paused or down. It follows events instead of fault
 * steps, because hosts also stop by themselves and pauses can overlap.
 */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { Address } from '../../host/base/address';
import type { EventView, EventSink } from '../../host/base/events';
import { type DiskReplacement, Hosts, isRestore } from './hosts';

/** A period in which a node or client was down or paused. */
export interface Outage {
  /** The crash, stop or pause. */
  readonly start: SimulationEvent;
  /** The restart, the resumption, or the crash of a paused node; undefined while it lasts. */
  readonly end: SimulationEvent | undefined;
  /** Set if the node's data was replaced meanwhile. */
  readonly disk: DiskReplacement | undefined;
}

export type HostState = 'up' | 'paused' | 'down';

const STATE_AFTER = {
  started: 'up',
  clientStarted: 'up',
  resumed: 'up',
  paused: 'paused',
  crashed: 'down',
  clientCrashed: 'down',
  stopped: 'down',
} as const;
const LIFECYCLE_KINDS = Object.keys(STATE_AFTER) as (keyof typeof STATE_AFTER)[];
/** Maximum number of events kept per host. The oldest half is discarded at the limit. */
const EVENTS_MAX = 20_000;

/** Returns a host's state after an event, or undefined if the event does not change it. */
export function stateAfter({ kind }: { readonly kind: string }): HostState | undefined {
  return (STATE_AFTER as Readonly<Record<string, HostState>>)[kind];
}

export class Lifecycles implements EventSink {
  readonly kinds = [...LIFECYCLE_KINDS, 'changed'] as const;
  readonly hosts = new Hosts();
  private readonly events = new Map<Address, SimulationEvent[]>();
  /** How a node's data was replaced during an outage, by the event that began the outage. */
  private readonly disks = new WeakMap<SimulationEvent, Outage['disk']>();

  on(view: EventView): void {
    const { node } = view;
    this.hosts.on(view);
    if (isRestore(view)) this.disks.set(this.of(node).at(-1)!, 'restored');
    if (stateAfter(view) === undefined) return;
    const events = this.events.getOrInsert(node, []);
    if (view.kind === 'started' && this.hosts.diskAtStart(node) === 'wiped')
      this.disks.set(events.at(-1)!, 'wiped');
    if (events.push(toSimulationEvent(view)) > EVENTS_MAX) events.splice(0, EVENTS_MAX / 2);
  }

  /** Returns the events that changed a host's state, oldest first. */
  of(host: Address): readonly SimulationEvent[] {
    return this.events.get(host) ?? [];
  }

  /** Returns a host's state at the end of a tick, or by default after the latest event. */
  stateOf(host: Address, tick = Infinity): HostState {
    const events = this.of(host);
    const latest = events.findLast(({ time }) => time <= tick);
    if (latest !== undefined) return stateAfter(latest)!;
    // Earlier events may have been discarded, so infer the state from the next one.
    const [next] = events;
    if (next?.kind === 'resumed') return 'paused';
    return next === undefined || stateAfter(next) === 'up' ? 'down' : 'up';
  }

  /** Returns the outage that a host was in at an event. `stepOf` gives the step that began it. */
  outageAt(host: Address, event: number): Outage | undefined {
    const events = this.of(host);
    const i = events.findLastIndex(({ id }) => id <= event);
    const start = events[i];
    if (start === undefined || stateAfter(start) === 'up') return undefined;
    return { start, end: events[i + 1], disk: this.disks.get(start) };
  }

  /** Returns the outages that had not ended before a tick, oldest first. */
  outagesSince(since: number): Outage[] {
    return [...this.events.values()]
      .flatMap((all) =>
        all.map((start, i) => ({ start, end: all[i + 1], disk: this.disks.get(start) })),
      )
      .filter(({ start, end }) => stateAfter(start) !== 'up' && (end?.time ?? Infinity) >= since)
      .sort((a, b) => a.start.id - b.start.id);
  }
}
