/**
 * The member state machine, with memberlist's precedence rules (`state.go`). An alive update needs
 * a higher incarnation to take effect; suspect and dead updates also apply at the same incarnation.
 * A dead member can therefore return, whereas death is final in the paper (SWIM, section 4.2).
 * Every change is gossiped, recorded and reported to the listener.
 */

import type { Address } from '../../host/base/address';
import { invariant } from '../../host/base/invariant';
import { baseIncarnation } from '../core/incarnations';
import type { Gossip } from './gossip';
import { ALIVE, DEAD, isInView, LEFT, SUSPECT } from './table/members';
import { refute } from './refutation';
import { SuspicionTimer } from './suspicion-timer';
import type { SwimNode } from './swim-node';
import {
  INCARNATION,
  MEMBER,
  STATE,
  type Update,
  UPDATE_WORDS,
  updateAt,
  type Updates,
} from './table/updates';

export class MemberStates {
  /** The number of members in state DEAD. */
  deadCount = 0;
  /** Tracks the timeout of each suspected member; undefined while there are none. */
  private suspicions: SuspicionTimer | undefined;

  constructor(
    private readonly node: SwimNode,
    private readonly gossip: Gossip,
  ) {}

  /** Applies the updates piggybacked on a message. */
  applyUpdates(from: Address, { words, start, end }: Updates): void {
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const state = words[at + STATE]!;
      const member = words[at + MEMBER]!;
      if (this.isStale(member, state, words[at + INCARNATION]!)) continue;
      this.applyUpdate(from, updateAt(words, at));
    }
  }

  /**
   * Merges one page of a peer's member table. A member that the peer lists as dead is only marked
   * as suspected, so that it has a chance to refute. The page does not say who raised a suspicion,
   * so this node names itself as the accuser.
   */
  mergeState(from: Address, { words, start, end }: Updates): void {
    const { self } = this.node.host;
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const state = words[at + STATE] === DEAD ? SUSPECT : words[at + STATE]!;
      if (this.isStale(words[at + MEMBER]!, state, words[at + INCARNATION]!)) continue;
      const reported = updateAt(words, at);
      this.applyUpdate(from, state === SUSPECT ? { ...reported, state, accuser: self } : reported);
    }
  }

  /** Applies an alive update about another member. */
  aliveNode(update: Update): void {
    const { members, listener } = this.node;
    const { member, incarnation } = update;
    const index = members.find(member);
    if (index < 0) {
      this.announceJoin(members.add(member, incarnation), update, true);
      return;
    }
    // Refuting a suspicion or death requires a strictly higher incarnation.
    const known = members.incarnationAt(index);
    if (incarnation <= known) return;

    const before = members.stateAt(index);
    members.set(index, ALIVE, incarnation);
    if (before === SUSPECT) this.endSuspicion(member);
    if (before === DEAD) {
      invariant(this.deadCount > 0, 'deadCount includes every dead member');
      this.deadCount--;
      this.gossip.onReturn(index);
    }
    if (!isInView(before)) {
      this.announceJoin(index, update, false);
      return;
    }
    this.gossip.add(index, update);
    if (before === SUSPECT) {
      this.node.record({ kind: 'aliveAgain', member });
      listener.aliveAgain(member);
    }
    if (baseIncarnation(incarnation) !== baseIncarnation(known)) {
      this.node.record({ kind: 'returned', member, incarnation });
      listener.returned(member, baseIncarnation(incarnation));
    }
  }

  /** Applies a suspect update about another member. */
  suspectNode(update: Update): void {
    const { members, listener } = this.node;
    const { member, incarnation, accuser } = update;
    const index = members.find(member);
    if (index < 0) return;
    // The member has already refuted this suspicion.
    if (incarnation < members.incarnationAt(index)) return;
    const before = members.stateAt(index);
    if (before === SUSPECT) {
      this.confirmSuspicion(index, update);
      return;
    }
    // The member is already dead or has left.
    if (before !== ALIVE) return;

    members.set(index, SUSPECT, incarnation);
    this.suspicions ??= new SuspicionTimer(this.node, this);
    this.suspicions.begin(member, accuser);
    this.gossip.add(index, update);
    this.node.record({ kind: 'suspected', member });
    listener.suspected(member);
  }

  /** Applies a dead or left update about another member. */
  deadNode(update: Update): void {
    const { members, listener } = this.node;
    const { state, member, incarnation } = update;
    const index = members.find(member);
    if (index < 0) return;
    // The member has since refuted this update or restarted.
    if (incarnation < members.incarnationAt(index)) return;
    // Ignore a member that is already dead or has left.
    const before = members.stateAt(index);
    if (!isInView(before)) return;

    members.set(index, state, incarnation);
    if (before === SUSPECT) this.endSuspicion(member);
    this.gossip.add(index, update);
    if (state === LEFT) {
      this.node.record({ kind: 'left', member, incarnation });
      listener.left(member);
    } else {
      this.deadCount++;
      this.gossip.onDeath(index);
      this.node.record({ kind: 'removed', member, incarnation });
      listener.removed(member);
    }
    this.node.onRemoved();
  }

  /** Declares dead every suspect whose deadline has passed. */
  onSuspicionTimer(): void {
    this.suspicions?.onTimer();
  }

  /**
   * Whether an update contains nothing new, which is the common case. With Lifeguard, a repeated
   * suspicion always counts as new, because it may be a confirmation from another node.
   */
  private isStale(member: Address, state: number, incarnation: number): boolean {
    const { host, options, members } = this.node;
    if (state === SUSPECT && options.suspicionMaxTimeoutMult > 1) return false;
    return member !== host.self && members.covers(member, state, incarnation);
  }

  private applyUpdate(from: Address, update: Update): void {
    const { state, member } = update;
    if (member === this.node.host.self) refute(this.node, this.gossip, from, update);
    else if (state === ALIVE) this.aliveNode(update);
    else if (state === SUSPECT) this.suspectNode(update);
    else this.deadNode(update);
  }

  /**
   * Gossips that a member has entered the view, and notifies the listener. `isNew` is true if the
   * member was previously unknown.
   */
  private announceJoin(index: number, update: Update, isNew: boolean): void {
    const { member, incarnation } = update;
    this.gossip.add(index, update, isNew);
    this.node.record({ kind: 'joined', member, incarnation });
    this.node.listener.joined(member, baseIncarnation(incarnation));
    this.node.onJoined();
  }

  /**
   * Handles a report that another node suspects the same member. If the report shortens the
   * suspicion timeout, gossips it further. Repeated reports from one node are ignored.
   */
  private confirmSuspicion(index: number, update: Update): void {
    if (!this.suspicions!.confirm(update.member, update.accuser)) return;
    this.node.members.set(index, SUSPECT, update.incarnation);
    this.gossip.add(index, update);
  }

  private endSuspicion(member: Address): void {
    const suspicions = this.suspicions!;
    suspicions.end(member);
    if (suspicions.isEmpty) this.suspicions = undefined;
  }
}
