/**
 * Validates operator commands and applies them to a ring state. Only one node joins or leaves at a
 * time; further changes wait in a queue.
 */

import type { Address } from '../../../host/base/address';
import type { RingRejectionReason } from './ring-events';
import type { RingCommand } from './ring-messages';
import {
  finalState,
  forcedLeavers,
  isOwner,
  countOwners,
  type RingState,
  withoutUnusedZones,
} from './ring-state';

/** A node that cannot be added or removed, and the reason. */
export interface RejectedChange {
  readonly member: Address;
  readonly reason: RingRejectionReason;
}

export interface ChangeQueueResult {
  /** The resulting ring state. It is the same object as the input if nothing changed. */
  readonly state: RingState;
  readonly refused: readonly RejectedChange[];
}

export type QueuedCommand = RingCommand & {
  /** The entry of `RingState.zones` that a joining member needs, if any. */
  readonly zone?: string | undefined;
  /** Whether a new node asks to be added, which it repeats until its join begins. */
  readonly isOwnRequest?: boolean;
};

export class ChangeQueue {
  /**
   * @param replicas the replication factor, which is also the minimum number of owners
   * @param fits whether a state is small enough to send and persist
   */
  constructor(
    private readonly replicas: number,
    private readonly fits: (state: RingState) => boolean,
  ) {}

  applyCommand(state: RingState, command: QueuedCommand): ChangeQueueResult {
    const { kind, member } = command;
    if (state.moving.includes(member)) {
      const isOpposite = isOwner(state, member) !== (kind === 'removeOwner');
      return isOpposite ? this.cancelChange(state, member) : { state, refused: [] };
    }
    const refused = this.validateCommand(state, command);
    if (refused !== undefined) return { state, refused: [refused] };
    const next = enqueueCommand(readmitNode(state, member), command);
    if (this.fits(next)) return { state: next, refused: [] };
    return { state, refused: [{ member, reason: 'the ring would not fit a message' }] };
  }

  /** Cancels a member's queued change, and rejects any other queued changes that depended on it. */
  cancelChange(state: RingState, member: Address): ChangeQueueResult {
    const others = state.moving.filter((each) => each !== member);
    const none: ChangeQueueResult = { state: { ...state, moving: [], replacing: [] }, refused: [] };
    return others.reduce((before, each) => {
      const { state: next, refused } = this.applyCommand(before.state, commandFor(state, each));
      return { state: next, refused: [...before.refused, ...refused] };
    }, none);
  }

  /**
   * Checks an operator's command against the ring as it will be after all queued changes. Returns
   * the reason for rejecting the command, if there is one.
   */
  private validateCommand(state: RingState, command: RingCommand): RejectedChange | undefined {
    const { kind, member } = command;
    const last = finalState(state);
    if (forcedLeavers(state).length > 0 || state.replacing.some(({ of }) => of === member)) {
      return { member, reason: 'a movement is under way' };
    }
    if (kind !== 'removeOwner' && isOwner(last, member)) {
      return { member, reason: 'it is on the ring' };
    }
    const leaving = kind === 'replaceOwner' ? command.replaced : member;
    if (kind !== 'addOwner' && !isOwner(last, leaving)) {
      const reason = isOwner(state, leaving) ? 'it is already leaving' : 'it is not on the ring';
      return { member: leaving, reason };
    }
    const isTooFew = kind === 'removeOwner' && countOwners(last) <= this.replicas;
    return isTooFew ? { member, reason: 'too few owners would be left' } : undefined;
  }
}

/** Clears a node's force-removed status, so that it can be added again like any joining node. */
function readmitNode(state: RingState, member: Address): RingState {
  if (state.forced === undefined) return state;
  const removed = state.forced.removed.filter((node) => node !== member);
  return { ...state, forced: { ...state.forced, removed } };
}

function enqueueCommand(before: RingState, command: QueuedCommand): RingState {
  const { member, zone } = command;
  let state = withoutUnusedZones(before);
  if (command.kind !== 'removeOwner' && zone !== undefined)
    state = { ...state, zones: [...(state.zones ?? []), { node: member, zone }] };
  const moving = [...state.moving, member];
  if (command.kind !== 'replaceOwner') return { ...state, moving };
  const replacing = [...state.replacing, { node: member, of: command.replaced }];
  return { ...state, moving, replacing };
}

/**
 * Returns the operator command (add, remove or replace) that corresponds to a member's queued ring
 * change.
 */
function commandFor(state: RingState, member: Address): QueuedCommand {
  if (isOwner(state, member)) return { kind: 'removeOwner', member };
  const replaced = state.replacing.find(({ node }) => node === member)?.of;
  const zone = state.zones?.find(({ node }) => node === member)?.zone;
  if (replaced === undefined) return { kind: 'addOwner', member, zone };
  return { kind: 'replaceOwner', member, replaced, zone };
}
