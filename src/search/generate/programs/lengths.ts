/** Decides how long the faults of one run last, so that a correct client outlasts them. */

import { PAUSE_MS } from '../../../common/retry-pauses';
import { SHUTDOWN_TICKS } from '../../../scenario/model/app-events';
import { hasClient } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Stream } from '../../../simulation/random';
import { logUniform, oneOf } from '../random-choice';
import type { ProgramProbe } from './probe';
import { auditTickOf, mayHandleSigterm } from './redis-faults';

/** The timeouts from this length on are usually those of idle connections, and not of requests. */
const IDLE_TIMEOUT_TICKS = 4000;
const DEFAULT_TIMEOUT_TICKS = 1000;
/** The default of `eventually`. Any correct client is assumed to wait this long for a recovery. */
export const PATIENCE_TICKS = 30_000;
/** The rest of that time is left for the recovery, which may first sit out a backoff. */
const OUTAGE_SHARE = 2 / 3;
/** The share of that time for which all faults together, short ones included, may block a client. */
const BLOCKED_SHARE = 0.9;

/** The most of `span` that one outage takes. */
export const LONGEST_SHARE = 0.9;

const IMMEDIATE_TICKS_MAX = 31;

/** Returns a downtime that is too short for a timeout or a failure detector to notice. */
export const immediateTicks = (draw: Stream): number => logUniform(draw, 1, IMMEDIATE_TICKS_MAX);

export const outlasting = (timeout: number): number => Math.ceil(1.25 * timeout);

const patienceOf = ({ patience }: ProgramProbe): number =>
  Math.min(patience.during, Math.max(PATIENCE_TICKS, patience.after));

/**
 * Returns a time that outlasts the usual timeouts of the programs' requests. Every fault may last
 * that long, so this ignores timeouts that no outage may reach, such as the 300 s of `fetch`.
 */
export function lateTicksOf(probe: ProgramProbe): number {
  const timeout =
    probe.timeouts.findLast((each) => each < IDLE_TIMEOUT_TICKS) ??
    probe.timeouts.find((each) => each <= OUTAGE_SHARE * patienceOf(probe));
  return outlasting(timeout ?? DEFAULT_TIMEOUT_TICKS);
}

export class Lengths {
  readonly late: number;
  /** The time that the lengths of outages are shares of. */
  readonly span: number;
  /** The limit for a short fault, which leaves a client or an audit the time to finish. */
  private readonly shortMax: number;
  /** The limit for any one fault, if that is enough to outlast a timeout. */
  private readonly longest: number;
  /** What is left of the limit for all long faults together. */
  private left: number;
  /** How much longer faults may keep a client waiting, if they all fall on one of its operations. */
  patienceLeft: number;
  private hasAdmitted = false;

  constructor(
    private readonly scenario: Scenario,
    private readonly probe: ProgramProbe,
  ) {
    const { spareTicks, ticks } = probe;
    const spare = hasClient(scenario) ? spareTicks / 2 : Infinity;
    const waited = patienceOf(probe);
    this.late = lateTicksOf(probe);
    this.shortMax = Math.max(
      1,
      Math.ceil(hasClient(scenario) ? spare / 4 : auditTickOf(scenario) / 16),
    );
    this.patienceLeft = hasClient(scenario) ? BLOCKED_SHARE * waited : Infinity;
    // The last request of an outage may still have to time out.
    this.left = Math.max(1, Math.min(OUTAGE_SHARE * waited, spare, this.patienceLeft - this.late));
    this.longest = Math.max(this.late, Math.floor(this.left));
    this.span = Math.min(ticks, this.left / LONGEST_SHARE);
  }

  /** Shortens a time that is derived from the programs' timeouts, if the run has no room for it. */
  fit(ticks: number): number {
    return Math.min(ticks, this.shortMax);
  }

  /** Like `fit`, for a multiple of a timeout, which may be more than a client waits. */
  limit(ticks: number): number {
    return this.fit(Math.min(ticks, this.longest));
  }

  /** Returns a time that is near one of the programs' timeouts, or else anything up to that. */
  short(draw: Stream): number {
    const timeouts = this.probe.timeouts.filter((each) => each < this.late);
    const timeout = oneOf(draw, [this.late, ...timeouts]);
    const ticks =
      draw.below(3) === 0 ? logUniform(draw, 1, timeout) : draw.integer(timeout, 2 * timeout);
    return this.limit(ticks);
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

  /**
   * Returns whether the run has room for one more fault, and if so counts it. The first always fits.
   * @param steps the parts of the fault, which overlap
   */
  admit(steps: readonly object[]): boolean {
    // Even a momentary fault fails one attempt, after which the client pauses.
    const ticks = PAUSE_MS.longest + Math.max(...steps.map((step) => this.blockedTicksOf(step)));
    if (this.hasAdmitted && ticks > this.patienceLeft) return false;
    this.hasAdmitted = true;
    this.patienceLeft -= ticks;
    return true;
  }

  private blockedTicksOf(step: object): number {
    const ticksOf = (field: string) => Number(Reflect.get(step, field) ?? 0);
    // A power failure closes no connection, so a request may then have to time out.
    const timeout = 'unsynced' in step ? this.late : 0;
    // A disk is slow or full until a later step.
    const untilRepair = 'disk' in step ? ticksOf('after') : 0;
    // A server that shuts down gracefully may refuse requests until it exits.
    const isSigterm = 'upgrade' in step || Reflect.get(step, 'interrupt') === 'terminate';
    const shutdown = isSigterm && this.scenario.apps!.some(mayHandleSigterm) ? SHUTDOWN_TICKS : 0;
    const stated = ticksOf('for') + ticksOf('lastsTicks') + ticksOf('restartAfter');
    return stated + timeout + untilRepair + shutdown;
  }
}
