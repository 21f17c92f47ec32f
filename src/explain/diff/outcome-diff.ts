/** Compares the node, membership and operation events of two runs after the runs diverge. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { EventSink, EventView } from '../../host/base/events';
import { canonicalJson } from '../../history/canonical-json';

/** Maximum number of distinct events to compare. Further events are only counted by kind. */
const OUTCOMES_MAX = 200_000;

/** Identifies one of the two compared runs. */
export type Side = 'a' | 'b';

/** A group of events that are equal except for their id, time and cause. */
interface OutcomeGroup {
  readonly first: SimulationEvent;
  readonly times: Record<Side, number>;
}

export class OutcomeDiff {
  private readonly groups = new Map<string, OutcomeGroup>();
  private readonly kinds = new Map<string, Record<Side, number>>();
  /** Number of events that were not compared because `OUTCOMES_MAX` was reached. */
  leftOut = 0;

  /**
   * Returns the event listener for one of the two runs. It ignores events whose ID is below `from`.
   * The two runs must be replayed one after the other.
   */
  sinkFor(side: Side, from: number): EventSink {
    const kinds = EVENT_LEVELS.outcomes.filter((kind) => kind !== 'note');
    return {
      kinds,
      on: (view) => {
        if (view.id >= from) this.add(side, view);
      },
    };
  }

  /**
   * Returns the events that occurred more often in run `side` than in the other run, oldest first.
   */
  only(side: Side): SimulationEvent[] {
    const other = side === 'a' ? 'b' : 'a';
    const found = [...this.groups.values()].filter(({ times }) => times[side] > times[other]);
    return found.map(({ first }) => first).sort((x, y) => x.time - y.time || x.id - y.id);
  }

  /** Returns the event kinds whose counts differ between the runs, with both counts. */
  counts(): (readonly [kind: string, a: number, b: number])[] {
    return [...this.kinds]
      .filter(([, { a, b }]) => a !== b)
      .map(([kind, { a, b }]) => [kind, a, b] as const);
  }

  private add(side: Side, view: EventView): void {
    const { kind } = view;
    const ofKind = this.kinds.get(kind) ?? { a: 0, b: 0 };
    ofKind[side]++;
    this.kinds.set(kind, ofKind);
    const event = toSimulationEvent(view);
    const { id: _id, time: _time, cause: _cause, ...what } = event;
    const key = canonicalJson(what);
    const known = this.groups.get(key);
    if (known !== undefined) known.times[side]++;
    else if (this.groups.size >= OUTCOMES_MAX) this.leftOut++;
    else {
      const times = { a: 0, b: 0 };
      times[side] = 1;
      this.groups.set(key, { first: event, times });
    }
  }
}
