/** Tracks when a plug-in's eventual properties are due. Faults and actions restart the wait. */

import { isClient } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { PluginKind } from '../../scenario/builder/plugins';
import { eventualTimesOf, type TimedCluster } from '../../scenario/model/cluster-plugins';

const FAULTS = [
  'started',
  'crashed',
  'stopped',
  'paused',
  'resumed',
  'changed',
  'appInterrupted',
] as const;

/** The events by which clients act on a plug-in, and the kind of plug-in that each reaches. */
const ACTIONS = { invoked: 'store', completed: 'store', acted: 'protocol' } as const;
type Action = keyof typeof ACTIONS;

export class Deadlines implements EventSink {
  readonly kinds = [...FAULTS, ...(Object.keys(ACTIONS) as Action[])];
  lastFault = 0;
  readonly lastAction: Record<PluginKind, number> = { protocol: 0, store: 0 };
  readonly times;

  constructor(scenario: TimedCluster) {
    this.times = eventualTimesOf(scenario);
  }

  on({ kind, time, node }: EventView): void {
    if (kind in ACTIONS) this.lastAction[ACTIONS[kind as Action]] = time;
    else if (!isClient(node)) this.lastFault = time;
  }

  /** Returns the deadline that follows a tick. The properties are sampled at every deadline. */
  after(tick: number): number {
    const { settleTicks, sampleTicks } = this.times;
    return Math.ceil((tick + settleTicks) / sampleTicks) * sampleTicks;
  }

  of(plugin: PluginKind): number {
    return this.after(Math.max(this.lastFault, this.lastAction[plugin]));
  }
}
