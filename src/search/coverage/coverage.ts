/** Records which generated faults took effect in a run, and which protocol events occurred. */

import { hasWal } from '../../hash-table/storage/storage-options';
import { clockEvents } from '../../hash-table/clock/clock-messages';
import { clusterEvents } from '../../node/cluster/cluster-events';
import {
  type EventSink,
  type EventView,
  type EventName,
  eventNamesOf,
} from '../../host/base/events';
import { membershipEvents } from '../../membership/core/membership-events';
import { ringEvents } from '../../hash-table/ring/consensus/ring-events';
import { storageEvents } from '../../hash-table/storage/storage-events';
import { storeEvents } from '../../hash-table/messages/store-events';
import { hasPrograms, runsOnlyPlugin } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import type { Explored } from './explored';

/** A kind of fault or event, and the number of runs in which it occurred. */
export interface KindCount {
  readonly kind: string;
  readonly runs: number;
}

/** A fault at a line of a program, such as `crash after write` at `orders.js:20`. */
export interface CallCount extends KindCount {
  readonly line: string;
  /** The seed that aims at it. Later seeds may hit it too. */
  readonly seed: number;
}

/** Lists every kind that applies to the scenario, including those that never occurred. */
export interface Coverage {
  readonly faults: readonly KindCount[];
  readonly events: readonly KindCount[];
  /** Undefined unless the scenario has programs. Their `faults` have the names that users select. */
  readonly calls?: readonly CallCount[];
  /** The longest time for which a program was down, paused or cut off. */
  readonly outageTicks?: number;
  /** Whether a server reads the wall clock, which the search does not step. */
  readonly skipsClock?: boolean;
  /** The assumptions that ruled out a fault; undefined if none did. */
  readonly skipped?: readonly KindCount[];
  /** Undefined if the search ran no schedules. */
  readonly explored?: Explored;
}

/** A search of `apps` tests little unless these occur. */
const APP_EVENTS: EventName[] = ['appCalled', 'appReplied', 'appAsserted'];

export class EventCoverage implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly seen = new Set<string>();

  /** Watches the events of the components that the scenario's cluster runs, or of its `apps`. */
  constructor(scenario: Scenario) {
    const { cluster, apps } = scenario;
    const { store, customStore, storage, ring, preset, start } = cluster;
    const catalogs = [
      membershipEvents,
      ...(store === undefined || customStore !== undefined ? [] : [storeEvents]),
      ...(store !== undefined && ring.policy === 'operator' ? [ringEvents] : []),
      ...(hasWal(storage) ? [storageEvents] : []),
      ...(store?.clockGuard === true ? [clockEvents] : []),
      ...(preset === undefined ? [] : [clusterEvents]),
    ];
    const kinds: EventName[] = runsOnlyPlugin(cluster)
      ? ['started']
      : catalogs.flatMap(eventNamesOf);
    // A scenario cannot change its storage engine, so it never migrates. No fault may aim at
    // `workPending`, which disappears when the shrinker drops its check.
    const ignored: EventName[] = ['migrating', 'workPending'];
    if (start !== 'converged') ignored.push('knewAll');
    if (storage?.kind !== 'lsm') ignored.push('tableDamaged');
    const ofApps: EventName[] = hasPrograms(scenario) ? ['appStarted'] : APP_EVENTS;
    this.kinds = apps ? ofApps : kinds.filter((kind) => !ignored.includes(kind));
  }

  on({ kind }: EventView): void {
    this.seen.add(kind);
  }

  counts(): KindCount[] {
    return this.kinds.map((kind) => ({ kind, runs: Number(this.seen.has(kind)) }));
  }
}
