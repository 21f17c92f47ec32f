/**
 * What a node holds of every member, and which update overrides which, by memberlist's rules (`state.go`): alive
 * overrides what is known of a smaller incarnation, suspect and dead what is known of the same one, too. So whoever
 * was taken for dead can return; in the paper (SWIM, 4.2) a confirmed death is final. Every change is gossiped,
 * recorded, and told to the listener.
 */

import type { Address } from '../../address';
import { invariant } from '../../invariant';
import { lifeOf } from '../incarnations';
import type { Gossip } from './gossip';
import { ALIVE, DEAD, isIncluded, LEFT, SUSPECT } from './members';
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
} from './updates';

export class MemberStates {
  /** How many members are taken for dead. */
  deadCount = 0;
  /** Undefined where nobody is suspected. */
  private suspicions: SuspicionTimer | undefined;

  constructor(
    private readonly node: SwimNode,
    private readonly gossip: Gossip,
  ) {}

  /** Takes over what a message says. */
  hear(from: Address, { words, start, end }: Updates): void {
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const [state, member] = [words[at + STATE]!, words[at + MEMBER]!];
      if (this.isOld(member, state, words[at + INCARNATION]!)) continue;
      this.update(from, updateAt(words, at));
    }
  }

  /**
   * Takes over a page of another's whole state. Those it takes for dead are suspected only, so that
   * they can refute, and by this node, for nobody knows who took them for dead.
   */
  merge(from: Address, { words, start, end }: Updates): void {
    const { self } = this.node.host;
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const state = words[at + STATE] === DEAD ? SUSPECT : words[at + STATE]!;
      if (this.isOld(words[at + MEMBER]!, state, words[at + INCARNATION]!)) continue;
      const said = updateAt(words, at);
      this.update(from, state === SUSPECT ? { ...said, state, accuser: self } : said);
    }
  }

  /** Another member lives. */
  alive(update: Update): void {
    const { members, listener } = this.node;
    const { member, incarnation } = update;
    const index = members.find(member);
    if (index < 0) {
      this.join(members.add(member, incarnation), update, true);
      return;
    }
    // A member that was suspected or taken for dead refutes that under a larger incarnation, never the same.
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
    if (!isIncluded(before)) {
      this.join(index, update, false);
      return;
    }
    this.gossip.add(index, update);
    if (before === SUSPECT) {
      this.node.record({ kind: 'aliveAgain', member });
      listener.aliveAgain(member);
    }
    if (lifeOf(incarnation) !== lifeOf(known)) {
      this.node.record({ kind: 'returned', member, incarnation });
      listener.returned(member, lifeOf(incarnation));
    }
  }

  /** Another member did not answer the accuser. */
  suspect(update: Update): void {
    const { members, listener } = this.node;
    const { member, incarnation, accuser } = update;
    const index = members.find(member);
    if (index < 0) return;
    // It has refuted that already.
    if (incarnation < members.incarnationAt(index)) return;
    const before = members.stateAt(index);
    if (before === SUSPECT) {
      this.confirm(index, update);
      return;
    }
    // It was removed before.
    if (before !== ALIVE) return;

    members.set(index, SUSPECT, incarnation);
    this.suspicions ??= new SuspicionTimer(this.node, this);
    this.suspicions.begin(member, accuser);
    this.gossip.add(index, update);
    this.node.record({ kind: 'suspected', member });
    listener.suspected(member);
  }

  /** Another member is dead, or has left. */
  dead(update: Update): void {
    const { members, listener } = this.node;
    const { state, member, incarnation } = update;
    const index = members.find(member);
    if (index < 0) return;
    // It has refuted that already, or was restarted.
    if (incarnation < members.incarnationAt(index)) return;
    // It was removed before.
    const before = members.stateAt(index);
    if (!isIncluded(before)) return;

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

  /** Suspects may not have refuted in time. */
  onSuspicionTimer(): void {
    this.suspicions?.onTimer();
  }

  /** True for most of what is heard: it was heard before. Who suspects a member may still count. */
  private isOld(member: Address, state: number, incarnation: number): boolean {
    const { host, options, members } = this.node;
    if (state === SUSPECT && options.suspicionMaxTimeoutMult > 1) return false;
    return member !== host.self && members.covers(member, state, incarnation);
  }

  private update(from: Address, update: Update): void {
    const { state, member } = update;
    if (member === this.node.host.self) refute(this.node, this.gossip, from, update);
    else if (state === ALIVE) this.alive(update);
    else if (state === SUSPECT) this.suspect(update);
    else this.dead(update);
  }

  /** A member is in the view that was not; a new one was never heard of. */
  private join(index: number, update: Update, isNew: boolean): void {
    const { member, incarnation } = update;
    this.gossip.add(index, update, isNew);
    this.node.record({ kind: 'joined', member, incarnation });
    this.node.listener.joined(member, lifeOf(incarnation));
    this.node.onJoined();
  }

  /** Another accuser of a suspect is news while that shortens the wait, and counts once. */
  private confirm(index: number, update: Update): void {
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
