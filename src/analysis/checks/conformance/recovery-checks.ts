/** Checks of how the other nodes treat one that is running again. */

import { formatTime } from '../../../common/time-format';
import { pass, type RawVerdict, reportProblem } from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';

/**
 * Checks that a node which is back in time from a restart or a pause stays in the views. Unlike
 * `noFalseRemovals`, it can assume that nothing keeps the node from reaching its peers at once.
 */
export class KeptOnReturn implements EventSink {
  readonly kinds = [
    'started',
    'resumed',
    'crashed',
    'stopped',
    'paused',
    'removed',
    'left',
  ] as const;
  private returnedAt = Infinity;
  /** Only the first removal in an outage counts, because the others may follow from it. */
  private wasRemoved = false;
  private readonly removals: { readonly id: number; readonly description: string }[] = [];

  /** @param allowed how many of its returns may end in a removal */
  constructor(
    private readonly subject: Address,
    private readonly newsTicks: number,
    private readonly allowed: number,
    private readonly tickMicros: number | undefined,
  ) {}

  on(event: ViewFor<KeptOnReturn>): void {
    const { kind, node, time } = event;
    if (kind === 'removed' || kind === 'left') {
      if (event.data.member === this.subject) this.onRemoval(event);
    } else if (node === this.subject) {
      const isBack = kind === 'started' || kind === 'resumed';
      this.returnedAt = isBack ? time : Infinity;
      this.wasRemoved &&= isBack;
    }
  }

  verdict(): RawVerdict {
    if (this.removals.length <= this.allowed) return pass('keptOnReturn', 'the node stayed');
    const { id, description } = this.removals[0]!;
    return reportProblem('keptOnReturn', 'fail', 'removedAfterReturn', description, [id]);
  }

  private onRemoval({ id, node, time }: EventView): void {
    const { subject, returnedAt, tickMicros } = this;
    if (!this.wasRemoved && time - returnedAt > this.newsTicks) {
      const description = `${nodeName(node)} removed ${nodeName(subject)} at ${formatTime(time, tickMicros)}, although it had been back since ${formatTime(returnedAt, tickMicros)}`;
      this.removals.push({ id, description });
    }
    this.wasRemoved = true;
  }
}

interface Suspicion {
  readonly observer: Address;
  readonly member: Address;
  readonly time: number;
  readonly id: number;
}

/** Checks that every suspicion ends. `viewsAgree` counts a suspected node as a member. */
export class SuspicionsEnd implements EventSink {
  readonly kinds = [
    'suspected',
    'aliveAgain',
    'joined',
    'returned',
    'removed',
    'left',
    'crashed',
    'stopped',
  ] as const;
  /** Oldest first. */
  private open: Suspicion[] = [];

  constructor(private readonly tickMicros: number | undefined) {}

  on({ kind, id, node, time, data }: ViewFor<SuspicionsEnd>): void {
    if (kind === 'suspected') this.open.push({ observer: node, member: data.member, time, id });
    else if (kind === 'crashed' || kind === 'stopped')
      this.open = this.open.filter(({ observer }) => observer !== node);
    else
      this.open = this.open.filter(
        ({ observer, member }) => observer !== node || member !== data.member,
      );
  }

  /** @param lastDue the last tick of a suspicion that must have ended by now */
  verdict(lastDue: number): RawVerdict {
    const [oldest] = this.open;
    if (oldest === undefined || oldest.time > lastDue)
      return pass('suspicionsEnd', 'every suspicion ended');
    const problem = `${nodeName(oldest.observer)} has suspected ${nodeName(oldest.member)} since ${formatTime(oldest.time, this.tickMicros)}`;
    return reportProblem('suspicionsEnd', 'fail', 'stillSuspected', problem, [oldest.id]);
  }
}
