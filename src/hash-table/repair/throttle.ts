/**
 * Limits the rate at which a node sends records for streams, rebuilds, repair and hints, like
 * Cassandra's `stream_throughput_outbound`. The senders take turns, one record at a time, so that
 * each peer sees steady progress.
 */

import type { Host, TimerId } from '../../host/host';
import type { StoredRecord } from '../../host/stored-record';
import { Timer } from '../../host/timer';
import { keyField, recordField } from '../data/record';

/** Unused time is saved for this long, so that a late timer does not lower the rate. */
const BURST_TICKS = 10;

type Resume = () => void;

export class Throttle {
  /** When the records sent so far will have been paid for. */
  private freeAt = -Infinity;
  /** In the order of their turns. */
  private readonly waiting = new Set<Resume>();
  private turn: Resume | undefined;
  private timer: TimerId | undefined;

  /** @param rate bytes per 1,000 ticks; undefined for no limit */
  constructor(
    private readonly host: Host,
    private readonly rate: number | undefined,
  ) {}

  /** Whether a sender may send one record now. If not, `resume` is called at its turn. */
  admits(resume: Resume): boolean {
    if (this.rate === undefined) return true;
    if (this.turn === resume) {
      this.turn = undefined;
      return true;
    }
    if (this.waiting.size === 0 && this.ticksLeft <= 0) return true;
    this.waiting.add(resume);
    this.timer ??= this.setTimer();
    return false;
  }

  isWaiting(resume: Resume): boolean {
    return this.waiting.has(resume);
  }

  onSent(key: string, record: StoredRecord): void {
    if (this.rate === undefined) return;
    const ticks = (1_000 * (keyField.size(key) + recordField.size(record))) / this.rate;
    this.freeAt = Math.max(this.freeAt, this.host.monotonicNow() - BURST_TICKS) + ticks;
  }

  private get ticksLeft(): number {
    return this.freeAt - this.host.monotonicNow();
  }

  private setTimer(): TimerId {
    return this.host.setTimer(Math.max(0, Math.ceil(this.ticksLeft)), this.turnDue);
  }

  private readonly turnDue = new Timer('throttle', () => {
    // A sender that has more records waits again, and this loop then reaches it after the others.
    for (const resume of this.waiting) {
      if (this.ticksLeft > 0) break;
      this.waiting.delete(resume);
      this.turn = resume;
      resume();
      this.turn = undefined;
    }
    this.timer = this.waiting.size > 0 ? this.setTimer() : undefined;
  });
}
