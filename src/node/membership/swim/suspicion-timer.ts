/**
 * The members that a node suspects, each with the time by which it has to refute: whoever has not is dead. There may
 * be many at once, in many nodes, so that they are lists of numbers, and one timer serves them all.
 */

import type { Address } from '../../address';
import type { TimerId, TimerKind } from '../../host';
import { invariant } from '../../invariant';
import { DEAD } from './members';
import { leastSuspicionTicks, Suspicion } from './refutation-time';
import type { SwimNode } from './swim-node';
import type { Update } from './updates';

/** Ends the wait for the refutation of those whose time is up. */
export const SUSPICION: TimerKind = { name: 'suspicion', layer: 'membership' };

const NEVER = -1;

export class SuspicionTimer {
  /** In the order in which they came to be suspected. */
  private readonly suspects: Address[] = [];
  private readonly deadlines: number[] = [];
  /** Those whose time is shorter if others suspect them too; undefined where there is none. */
  private confirmable: Map<Address, Suspicion> | undefined;
  private timer: TimerId = 0;
  /** When the timer is due; NEVER where none is set. */
  private due = NEVER;

  /** @param states is told who has not refuted in time, and ends the suspicion */
  constructor(
    private readonly node: SwimNode,
    private readonly states: { dead(update: Update): void },
  ) {}

  get isEmpty(): boolean {
    return this.suspects.length === 0;
  }

  begin(suspect: Address, accuser: Address): void {
    const { host, options, members } = this.node;
    const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalTicks } = options;
    const size = members.included;
    const now = host.monotonicNow();
    const least = leastSuspicionTicks(suspicionMult, size, probeIntervalTicks);
    const most = suspicionMaxTimeoutMult * least;
    // Without enough members to confirm it, or without Lifeguard, none is waited for.
    const wanted = suspicionMaxTimeoutMult === 1 ? 0 : suspicionMult - 2;
    const expected = size - 2 < wanted ? 0 : Math.max(0, wanted);
    let deadline = now + least;
    if (expected > 0) {
      const suspicion = new Suspicion(accuser, now, least, most, expected);
      this.confirmable ??= new Map();
      this.confirmable.set(suspect, suspicion);
      deadline = suspicion.deadline;
    }
    this.suspects.push(suspect);
    this.deadlines.push(deadline);
    this.setTimer(deadline);
  }

  /** Another suspects it, too; returns false where that changes nothing. */
  confirm(suspect: Address, accuser: Address): boolean {
    const suspicion = this.confirmable?.get(suspect);
    if (suspicion?.confirm(accuser) !== true) return false;
    const { deadline } = suspicion;
    this.deadlines[this.suspects.indexOf(suspect)] = deadline;
    this.setTimer(deadline);
    return true;
  }

  /** A suspect has refuted, or was removed. */
  end(suspect: Address): void {
    const at = this.suspects.indexOf(suspect);
    invariant(at >= 0, 'every suspected member has a deadline');
    this.suspects.splice(at, 1);
    this.deadlines.splice(at, 1);
    this.confirmable?.delete(suspect);
    if (!this.isEmpty) return;
    this.node.host.cancel(this.timer);
    this.due = NEVER;
  }

  /** Whoever has not refuted in time is dead, and the one first that was suspected first. */
  onTimer(): void {
    this.due = NEVER;
    const { host, members } = this.node;
    const now = host.monotonicNow();
    const isDue = (deadline: number) => deadline <= now;
    for (let at = this.deadlines.findIndex(isDue); at >= 0; at = this.deadlines.findIndex(isDue)) {
      const member = this.suspects[at]!;
      const incarnation = members.incarnationAt(members.find(member));
      this.states.dead({ state: DEAD, member, incarnation, accuser: host.self });
    }
    if (!this.isEmpty) this.setTimer(this.firstDeadline);
  }

  private get firstDeadline(): number {
    let first = Infinity;
    for (const deadline of this.deadlines) if (deadline < first) first = deadline;
    return first;
  }

  /** Makes sure that the timer is there by a deadline. It may come early: then it is set again. */
  private setTimer(deadline: number): void {
    const { host } = this.node;
    if (this.due !== NEVER) {
      if (this.due <= deadline) return;
      host.cancel(this.timer);
    }
    this.timer = host.setTimer(Math.max(0, deadline - host.monotonicNow()), SUSPICION);
    this.due = deadline;
  }
}
