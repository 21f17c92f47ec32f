/** Tracks the fault steps that have had no effect, and why. */

import type { Action, FaultStep } from '../../scenario/model/fault-plan';
import { hasEffect, hasTargets, kindOf } from '../../scenario/model/fault-traits';

/** The reason why a fault step had no effect, or did not finish. */
export type IdleReason =
  | 'it never came to it'
  | 'no node to act on'
  | 'it would break an assumption'
  | 'no such message'
  | 'no such call'
  | 'no timer was due'
  | 'the disk was not stalled'
  | 'nothing to heal'
  | 'no message was sent over its links'
  | 'nothing was due meanwhile'
  | 'no disk operation followed'
  | Progress;

/** How far a rolling restart has come, and what it is waiting for. */
export type Progress = `${number} of ${number} restarted; ${string}`;

/** A fault step that had no effect in a run, or that did not finish. */
export interface IdleStep {
  readonly id: string;
  readonly why: IdleReason;
  /** Set for a `rollingRestart` that began but did not finish. */
  readonly isUnfinished?: true;
}

/** A temporary fault, and whether it has affected any message, timer or disk operation. */
interface Change {
  readonly step: FaultStep;
  readonly wasEncountered: () => boolean;
}

export class IdleSteps {
  private readonly reasons = new Map<FaultStep, IdleReason>();
  /**
   * The pauses, link faults and disk faults that are not yet known to have affected any message,
   * timer or disk operation.
   */
  private readonly unencountered = new Map<string, Change>();

  add(step: FaultStep): void {
    this.reasons.set(step, 'it never came to it');
  }

  delete(step: FaultStep): void {
    this.reasons.delete(step);
  }

  /**
   * Notes the outcome of an execution. A repeating step stops being idle as soon as one has an effect.
   * @param why undefined if it has had one
   */
  update(step: FaultStep, why: IdleReason | undefined): void {
    if (why === undefined) this.reasons.delete(step);
    else if (this.reasons.has(step)) this.reasons.set(step, why);
  }

  /** Watches a temporary fault, to find out whether it affects any message, timer or disk operation. */
  watch(id: string, step: FaultStep, wasEncountered: () => boolean): void {
    if (this.reasons.has(step)) this.unencountered.set(id, { step, wasEncountered });
  }

  /** Must be called before the evidence of a watched fault is discarded. */
  poll(id: string): void {
    const change = this.unencountered.get(id);
    if (change?.wasEncountered() !== true) return;
    this.reasons.delete(change.step);
    this.unencountered.delete(id);
  }

  /** Polls a fault for the last time. */
  unwatch(id: string): void {
    this.poll(id);
    this.unencountered.delete(id);
  }

  list(): [FaultStep, IdleReason][] {
    for (const id of this.unencountered.keys()) this.poll(id);
    return [...this.reasons];
  }
}

/**
 * Returns the reason why a fault action has had no effect yet, or undefined if it has had one.
 * Some take effect only when a message, call, timer or disk operation runs into them.
 * @param action the resolved action; undefined for a heal with nothing to heal
 */
export function idleReasonOf(action: Action | undefined): IdleReason | undefined {
  if (action === undefined) return 'nothing to heal';
  if (!hasTargets(action)) return 'no node to act on';
  if (hasEffect(action, 'links')) return 'no message was sent over its links';
  if (hasEffect(action, 'pause', 'load')) return 'nothing was due meanwhile';
  if (hasEffect(action, 'down', 'up', 'resume', 'heal', 'ring', 'admin', 'data')) return undefined;
  if ('lose' in action) return 'no such message';
  if ('interrupt' in action) return 'no such call';
  if ('disk' in action) return action.rot === undefined ? 'no disk operation followed' : undefined;
  kindOf(action) satisfies 'clock' | 'burst' | 'act';
  return undefined;
}
