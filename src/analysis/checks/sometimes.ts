/** Coverage check: records whether an event that should occur in some runs occurred in this one. */

import type { EventSink, EventView, EventName } from '../../host/base/events';
import {
  type EventPattern,
  kindsOfPattern,
  matchesPattern,
} from '../../scenario/model/event-pattern';
import { type RawVerdict, pass } from '../../history/verdict';

export class Sometimes implements EventSink {
  readonly kinds: readonly EventName[];
  /** ID of the first matching event. */
  private first: number | undefined;

  constructor(private readonly pattern: EventPattern) {
    this.kinds = kindsOfPattern(pattern);
  }

  on(event: EventView): void {
    if (this.first === undefined && matchesPattern(event, this.pattern)) this.first = event.id;
  }

  /**
   * Returns a passing verdict whether or not the event occurred. If it did occur, the verdict cites
   * its first occurrence as evidence.
   */
  verdict(): RawVerdict {
    const { first, pattern } = this;
    const passed = pass(
      'sometimes',
      `${pattern.kind} ${first === undefined ? 'never ' : ''}happened`,
    );
    return first === undefined ? passed : { ...passed, evidence: [first] };
  }
}
