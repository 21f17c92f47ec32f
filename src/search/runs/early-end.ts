/**
 * Ends a long run of a plug-in once it has violated a safety check. The same bug often starts a storm of
 * messages, which would take minutes to reach the run's end or its limits.
 */

import type { Application } from '../../application/application';
import { advance, advanceTo, type Task } from '../../run/task';

/** A usual run has fewer events. The number then doubles, so all looks cost at most twice the last. */
const FIRST_LOOK_EVENTS = 50_000;

export class EarlyEnd {
  /** The first tick that is not run. */
  tick = Infinity;
  private nextLook = FIRST_LOOK_EVENTS;

  /** @param hasFailed whether the run has failed, if it ends before a tick */
  constructor(
    private readonly application: Application,
    private readonly hasFailed: (tick: number) => boolean,
  ) {}

  /** Processes all events before `tick`, unless the run ends earlier. */
  *advanceTo(tick: number): Task<void> {
    const { application } = this;
    const { log } = application.kernel;
    while (this.tick === Infinity) {
      if (yield* advance(application, Math.max(1, this.nextLook - log.count), tick)) return;
      const next = Math.min(tick, application.now + 1);
      yield* advanceTo(application, next);
      this.nextLook = 2 * log.count;
      if (this.hasFailed(next)) this.tick = next;
    }
  }
}
