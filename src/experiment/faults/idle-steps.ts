/** Determines why a fault step had no effect. */

import type { Action, Target } from '../../scenario/model/fault-plan';

/** The reason why a fault step had no effect. */
export type IdleReason =
  | 'it never came to it'
  | 'no node to act on'
  | 'no such message'
  | 'no such call'
  | 'nothing to heal'
  | 'no message was sent over its links'
  | 'nothing was due meanwhile'
  | 'no disk operation followed';

/** A fault step that had no effect in a run. */
export interface IdleStep {
  readonly id: string;
  readonly why: IdleReason;
}

/**
 * Returns the reason why a fault action had no effect, or undefined if it had one.
 * @param action the resolved action; undefined for a heal with nothing to heal
 */
export function idleReasonOf(action: Action | undefined): IdleReason | undefined {
  if (action === undefined) return 'nothing to heal';
  const isMove = 'addOwner' in action || 'removeOwner' in action || 'forceRemove' in action;
  if (isMove && action.by === undefined) return 'no node to act on';
  return hasTargets(action) ? undefined : 'no node to act on';
}

/**
 * Link faults, pauses and disk faults take effect only when a message, timer or disk operation runs
 * into them. Returns the reason to report if that never happens, or undefined for other faults.
 */
export function unencounteredReasonOf(action: Action): IdleReason | undefined {
  if ('partition' in action || 'link' in action) return 'no message was sent over its links';
  if ('interrupt' in action) return 'no such call';
  if ('pause' in action) return 'nothing was due meanwhile';
  return 'disk' in action && action.rot === undefined ? 'no disk operation followed' : undefined;
}

function hasTargets(action: Action): boolean {
  if ('partition' in action) {
    const [first, ...others] = action.partition.map((group) => !isEmptyTarget(group));
    const sides = others.filter((isSide) => isSide).length;
    return action.oneWay === true ? first === true && sides > 0 : sides > (first === true ? 0 : 1);
  }
  return !Object.values(action).some(isEmptyTarget);
}

/** Whether a field of a fault action is a node selector that matched no nodes. */
function isEmptyTarget(field: unknown): boolean {
  const { nodes } = Object(field) as Partial<Extract<Target, { readonly nodes: unknown }>>;
  return nodes?.length === 0;
}
