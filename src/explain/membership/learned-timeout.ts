/** Rebuilds the heartbeat intervals from which a phi accrual detector derives its timeout. */

import { pluralize } from '../../common/pluralize';
import { type Address, nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import {
  type AccrualOptions,
  initialWindow,
  isSample,
  suspicionTimeout,
} from '../../membership/phi/accrual';
import type { ArrivalWindow } from '../../membership/phi/arrival-window';
import type { BeatMessage } from '../../membership/phi/phi-messages';
import { durationOf } from '../format/times';
import type { ExplainContext } from '../model/types';

const STATUS_KINDS = ['joined', 'returned', 'suspected', 'aliveAgain'] as const;

export class LearnedTimeout {
  /** Undefined until the observer has added the member. */
  private intervals: ArrivalWindow | undefined;
  /** The member's heartbeats to the observer, by the ID of their `sent` event. */
  private readonly inFlight = new Map<number, BeatMessage>();
  private newest = { incarnation: -1, sequence: 0 };
  /** Number of intervals measured since the observer added the member. */
  private measured = 0;
  private heardAt = 0;
  private isSuspected = false;

  constructor(
    private readonly observer: Address,
    private readonly member: Address,
    private readonly options: AccrualOptions,
  ) {}

  on(event: EventView): void {
    if (event.kind === 'sent' && event.node === this.member && event.to === this.observer) {
      if (event.data?.kind === 'beat') this.inFlight.set(event.id, event.data as BeatMessage);
    }
    if (event.node !== this.observer) return;
    if (event.kind === 'delivered') {
      const beat = this.inFlight.get(event.cause);
      if (this.inFlight.delete(event.cause)) this.onBeat(beat!, event.time);
    } else if (hasKind(event, STATUS_KINDS) && event.data.member === this.member) {
      this.isSuspected = event.kind === 'suspected';
      if (event.kind !== 'joined' && event.kind !== 'returned') return;
      this.intervals = initialWindow(this.options);
      this.measured = 0;
      this.heardAt = event.time;
    }
  }

  describe(context: ExplainContext): string[] {
    const { intervals, options } = this;
    if (intervals === undefined) return [];
    const timeout = durationOf(suspicionTimeout(options)(intervals), context);
    const format = (ticks: number) => durationOf(Math.round(ticks), context);
    const deviation =
      options.distribution === 'normal'
        ? ` and a standard deviation of ${format(intervals.deviation)}`
        : '';
    const observer = nodeName(this.observer);
    const member = nodeName(this.member);
    const basis = `a mean heartbeat interval of ${format(intervals.mean)}${deviation}`;
    if (this.measured === 0)
      return [
        `${observer} had not measured a heartbeat interval of ${member}, so it assumed ${basis}, which gives a timeout of ${timeout}.`,
      ];
    const measured = Math.min(this.measured, intervals.length);
    const assumed =
      measured < intervals.length ? ` and ${intervals.length - measured} assumed at the start` : '';
    return [
      `${observer} had learned a timeout of ${timeout} for ${member}, from ${basis} (${pluralize(measured, 'interval')} measured${assumed}).`,
    ];
  }

  private onBeat(beat: BeatMessage, time: number): void {
    const { incarnation, sequence } = this.newest;
    if ((beat.incarnation - incarnation || beat.sequence - sequence) <= 0) return;
    const interval = time - this.heardAt;
    if (isSample(this.options, interval, this.isSuspected)) {
      this.intervals?.add(interval);
      this.measured++;
    }
    this.newest = beat;
    this.heardAt = time;
  }
}
