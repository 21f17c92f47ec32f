/** Determines why a fault step had no effect. */

import type { Action } from '../../scenario/model/fault-plan';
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
