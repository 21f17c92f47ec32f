/**
 * Tracks the deadline by which each suspect must refute or be declared dead. A large simulation can
 * have many suspicions at once, so they are stored in parallel arrays and share one timer.
 */

import type { Address } from '../../host/base/address';
import type { TimerId, TimerKind } from '../../host/host';
import { invariant } from '../../host/base/invariant';
import { DEAD } from './table/members';
import { minSuspicionTicks, Suspicion } from './suspicion';
import type { SwimNode } from './swim-node';
import type { Update } from './table/updates';

/** Timer that checks for expired suspicions. It fires no later than the earliest deadline. */
export const SUSPICION: TimerKind = { name: 'suspicion', layer: 'membership' };

const NEVER = -1;

export class SuspicionTimer {
  /** The suspected members, oldest suspicion first. `deadlines[i]` belongs to `suspects[i]`. */
  private readonly suspects: Address[] = [];
  private readonly deadlines: number[] = [];
  /**
   * The Lifeguard suspicions, whose timeout shrinks as other nodes confirm them, keyed by suspect.
   */
  private confirmable: Map<Address, Suspicion> | undefined;
  private timer: TimerId = 0;
  /** When the timer fires, or NEVER if it is not set. Never later than the earliest deadline. */
  private due = NEVER;

  /** @param states its `deadNode` method is called when a suspicion expires, and must call `end` */
  constructor(
    private readonly node: SwimNode,
    private readonly states: { deadNode(update: Update): void },
  ) {}

  get isEmpty(): boolean {
    return this.suspects.length === 0;
  }

  begin(suspect: Address, accuser: Address): void {
    const { host, options, members } = this.node;
    const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalTicks } = options;
    const size = members.viewSize;
    const now = host.monotonicNow();
    const min = minSuspicionTicks(suspicionMult, size, probeIntervalTicks);
    const max = suspicionMaxTimeoutMult * min;
    // Expect no confirmations if Lifeguard is off or the cluster is too small to provide them.
    const wanted = suspicionMaxTimeoutMult === 1 ? 0 : suspicionMult - 2;
    const expected = size - 2 < wanted ? 0 : Math.max(0, wanted);
    let deadline = now + min;
    if (expected > 0) {
      const suspicion = new Suspicion(accuser, now, min, max, expected);
      this.confirmable ??= new Map();
      this.confirmable.set(suspect, suspicion);
      deadline = suspicion.deadline;
    }
    this.suspects.push(suspect);
    this.deadlines.push(deadline);
    this.setTimer(deadline);
  }

  /** Counts another node's confirmation of a suspicion. Returns false if it has no effect. */
  confirm(suspect: Address, accuser: Address): boolean {
    const suspicion = this.confirmable?.get(suspect);
    if (suspicion?.confirm(accuser) !== true) return false;
    const { deadline } = suspicion;
    this.deadlines[this.suspects.indexOf(suspect)] = deadline;
    this.setTimer(deadline);
    return true;
  }

  /** Stops tracking a suspect, because it has refuted the suspicion or has been removed. */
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

  /** Declares expired suspects dead, oldest suspicion first. */
  onTimer(): void {
    this.due = NEVER;
    const { host, members } = this.node;
    const now = host.monotonicNow();
    const isDue = (deadline: number) => deadline <= now;
    for (let at = this.deadlines.findIndex(isDue); at >= 0; at = this.deadlines.findIndex(isDue)) {
      const member = this.suspects[at]!;
      const incarnation = members.incarnationAt(members.find(member));
      this.states.deadNode({ state: DEAD, member, incarnation, accuser: host.self });
    }
    if (!this.isEmpty) this.setTimer(this.firstDeadline);
  }

  private get firstDeadline(): number {
    let first = Infinity;
    for (const deadline of this.deadlines) if (deadline < first) first = deadline;
    return first;
  }

  /** Ensures that the timer fires no later than `deadline`. If it fires early, it is set again. */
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
