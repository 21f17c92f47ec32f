/** Finds the outcome events that differ between two runs after they diverge. */

import { type SimulationEvent, toSimulationEvent } from '../../../history/event';
import { EVENT_LEVELS } from '../../../history/history';
import type { EventSink, EventView } from '../../../node/events';
import { canonicalJson } from '../../../history/canonical-json';

/** Maximum number of distinct outcomes compared. Further outcomes are only counted by kind. */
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
  /** Number of events not compared because the limit was reached. */
  leftOut = 0;

  /**
   * Returns the event listener for one of the two runs, which ignores events before id `from`.
   * Replay the runs one at a time.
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

  /** Returns the events that occurred only in this run, or more often in it, oldest first. */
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
