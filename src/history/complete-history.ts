/** Records every event of a run, or only its outcomes once that would take too much memory. */

import { InputError } from '../common/input-error';
import type { EventName, EventSink, EventView } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { EVENT_LEVELS, type EventLevel, History } from './history';

/** The limit on the estimated memory of the complete log, which is at most a million events. */
const BYTES_MAX = 128_000_000;
const EVENT_BYTES = 128;

const DETAILS: ReadonlySet<unknown> = new Set(EVENT_LEVELS.messages).difference(
  new Set(EVENT_LEVELS.outcomes),
);

export class CompleteHistory implements EventSink {
  readonly keepsLooks = true;
  /** Stored separately, so that a query for outcomes does not have to skip the messages. */
  private readonly outcomes: History;
  private all: History | undefined;
  private bytes = 0;

  constructor(
    scenario: Scenario,
    private readonly bytesMax = BYTES_MAX,
  ) {
    this.outcomes = new History('outcomes', undefined, scenario);
    this.all = new History('messages', undefined, scenario);
  }

  /** The kinds of which it has every event. */
  get kinds(): readonly EventName[] {
    return (this.all ?? this.outcomes).kinds;
  }

  get leftOut(): number {
    return this.outcomes.leftOut;
  }

  on(event: EventView): void {
    if (!DETAILS.has(event.kind)) this.outcomes.on(event);
    this.bytes += EVENT_BYTES + (event.kind === 'sent' ? event.bytes : 0);
    if (this.bytes > this.bytesMax) this.all = undefined;
    this.all?.on(event);
  }

  /**
   * Returns the history with the events of some kinds, or by default of all.
   * @throws InputError if they have been discarded
   */
  having(kinds?: readonly unknown[]): History {
    if (kinds?.some((kind) => DETAILS.has(kind)) === false) return this.outcomes;
    if (this.all !== undefined) return this.all;
    throw new InputError(
      'events',
      "the run is too large to keep its messages, timers and commands; select other kinds, as in where({ kind: 'removed' }), or pass events: 'messages' to keep up to 10 million events",
    );
  }
}

/** Returns what records a run for the library's option `events`. */
export function historyFor(level: EventLevel | undefined, scenario: Scenario) {
  return level === undefined
    ? new CompleteHistory(scenario)
    : new History(level, undefined, scenario);
}
