/** Decides how long the faults of one run last, so that a correct client outlasts them. */

import { hasClient } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Stream } from '../../../simulation/random';
import { logUniform, oneOf } from '../random-choice';
import type { ProgramProbe } from './probe';
import { auditTickOf } from './redis-faults';

/** The timeouts from this length on are usually those of idle connections, and not of requests. */
const IDLE_TIMEOUT_TICKS = 4000;
const DEFAULT_TIMEOUT_TICKS = 1000;
/** The default of `eventually`. Any correct client is assumed to wait this long for a recovery. */
export const PATIENCE_TICKS = 30_000;
/** The rest of that time is left for the recovery, which may first sit out a backoff. */
const OUTAGE_SHARE = 2 / 3;

/** The most of `span` that one outage takes. */
export const LONGEST_SHARE = 0.9;

export const outlasting = (timeout: number): number => Math.ceil(1.25 * timeout);

/** Returns a time that outlasts the usual timeouts of the programs' requests. */
export function lateTicksOf({ timeouts }: ProgramProbe): number {
  const timeout = timeouts.findLast((each) => each < IDLE_TIMEOUT_TICKS) ?? timeouts[0];
  return outlasting(timeout ?? DEFAULT_TIMEOUT_TICKS);
}

export class Lengths {
  readonly late: number;
  /** The time that the lengths of outages are shares of. */
  readonly span: number;
  /** The limit for a short fault, which leaves a client or an audit the time to finish. */
  private readonly shortMax: number;
  /** What is left of the limit for all long faults together. */
  private left: number;

  constructor(
    private readonly scenario: Scenario,
    private readonly probe: ProgramProbe,
  ) {
    const { patience, spareTicks, ticks } = probe;
    const spare = hasClient(scenario) ? spareTicks / 2 : Infinity;
    const waited = Math.min(patience.during, Math.max(PATIENCE_TICKS, patience.after));
    this.late = lateTicksOf(probe);
    this.shortMax = Math.max(
      1,
      Math.ceil(hasClient(scenario) ? spare / 4 : auditTickOf(scenario) / 16),
    );
    this.left = Math.min(OUTAGE_SHARE * waited, spare);
    this.span = Math.min(ticks, this.left / LONGEST_SHARE);
  }

  /** Shortens a time that is derived from the programs' timeouts, if the run has no room for it. */
  fit(ticks: number): number {
    return Math.min(ticks, this.shortMax);
  }

  /** Returns a time that is near one of the programs' timeouts, or else anything up to that. */
  short(draw: Stream): number {
    const timeouts = this.probe.timeouts.filter((each) => each < this.late);
    const timeout = oneOf(draw, [this.late, ...timeouts]);
    return this.fit(
      draw.below(3) === 0 ? logUniform(draw, 1, timeout) : draw.integer(timeout, 2 * timeout),
    );
  }

  /**
   * Grants as much of a long time as the limits allow, but always enough to outlast a timeout.
   * @param at when the fault starts; by default, as late as faults may
   */
  long(wanted: number, at = this.probe.ticks): number {
    const untilEnd = hasClient(this.scenario) ? Infinity : this.probe.ticks - at;
    const granted = Math.max(0, Math.floor(Math.min(wanted, this.left, untilEnd)));
    this.left -= granted;
    return Math.max(granted, this.fit(this.late));
  }
}
