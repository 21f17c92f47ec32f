/**
 * Schedules TTL expiry and the end of the tombstone grace period if the records are in a table.
 * The table lists both kinds of deadline in time order, so each needs only a cursor and one timer.
 */

import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import type { DeadlineKind, DiskRecords } from '../storage/storage';
import type { StoredRecord } from '../../host/stored-record';
import { knob } from '../../host/knob';
import type { StoreClock } from '../clock/wall-clock';
import type { ExpiryListener } from './expiry';

export interface TableExpiryListener extends ExpiryListener {
  /** Whether tombstone GC can take more keys. */
  canCollect(): boolean;
  /** See `Retention.horizon`. */
  purgeHorizon(): number;
}

const KINDS = ['expiry', 'tombstone'] as const;
const SWEEP_KEYS = knob('tableSweepKeys', 250, 1);
/** The pause after a sweep that has caught up. It limits the number of table scans. */
const PAUSE_TICKS = 10;
const BACKOFF_MAX_TICKS = 1_000;

interface Sweep {
  /** The position of the first deadline that may still need handling. */
  from: string;
  timer: TimerId | undefined;
  /** When the timer fires, on the monotonic clock. */
  firesAt: number;
  /** The delay before the next attempt. It doubles while the sweep makes no progress. */
  backoffTicks: number;
}

export class TableExpiry {
  private readonly sweeps: Record<DeadlineKind, Sweep> = { expiry: idle(), tombstone: idle() };

  constructor(
    private readonly host: Host,
    private readonly clock: StoreClock,
    private readonly table: DiskRecords,
    private readonly listener: TableExpiryListener,
  ) {}

  /** Starts again at the earliest deadlines, including those that have been reported before. */
  restart(): void {
    for (const kind of KINDS) {
      this.sweeps[kind].from = '';
      this.wake(kind, 0);
    }
  }

  onStored(key: string, record: StoredRecord): void {
    const deadline = this.table.deadlineOf(key, record);
    if (deadline === undefined) return;
    const { kind, position, time } = deadline;
    const sweep = this.sweeps[kind];
    if (position < sweep.from) sweep.from = position;
    this.wake(kind, Math.max(PAUSE_TICKS, time - this.horizonOf(kind)));
  }

  /** Nothing needs to be canceled, because the deadline is removed with the record. */
  onRemoved(): void {
    return;
  }

  onClockTrusted(): void {
    for (const kind of KINDS) this.wake(kind, 0);
  }

  /** Timer that handles the deadlines of one kind. Its data is an index into `KINDS`. */
  private readonly sweepDue = new Timer('sweepTable', (data) => {
    const kind = KINDS[data]!;
    this.sweeps[kind].timer = undefined;
    this.sweeps[kind].firesAt = Infinity;
    if (this.clock.isTrusted()) this.sweep(kind);
  });

  private sweep(kind: DeadlineKind): void {
    const { listener, table } = this;
    const sweep = this.sweeps[kind];
    const horizon = this.horizonOf(kind);
    if (horizon === -Infinity) return;
    if (kind === 'expiry' ? listener.backlog() > 0 : !listener.canCollect()) {
      this.backOff(kind);
      return;
    }
    const due = table.deadlines(kind, sweep.from, horizon, SWEEP_KEYS.on(this.host));
    if (due.length === 0) {
      const [next] = table.deadlines(kind, sweep.from, Infinity, 1);
      if (next !== undefined) this.wake(kind, next.time - horizon);
      return;
    }
    // A value's deadline disappears once its tombstone is stored. That write can fail, so the
    // cursor stays at the start of the batch. A tombstone remains until GC purges it.
    const from = kind === 'expiry' ? due[0]!.position : `${due.at(-1)!.position}\0`;
    const hasAdvanced = from !== sweep.from;
    sweep.from = from;
    for (const { key } of due) {
      const record = listener.get(key);
      if (record?.deleted === true) listener.graceEnded(key);
      else if (record !== undefined) listener.expire(key, record);
    }
    if (hasAdvanced) sweep.backoffTicks = due.length < SWEEP_KEYS.on(this.host) ? PAUSE_TICKS : 1;
    this.backOff(kind);
  }

  private backOff(kind: DeadlineKind): void {
    const sweep = this.sweeps[kind];
    this.wake(kind, sweep.backoffTicks);
    sweep.backoffTicks = Math.min(2 * sweep.backoffTicks, BACKOFF_MAX_TICKS);
  }

  /** Makes sure that the next sweep starts within `delay` ticks. */
  wake(kind: DeadlineKind, delay: number): void {
    const sweep = this.sweeps[kind];
    const firesAt = this.host.monotonicNow() + delay;
    if (firesAt >= sweep.firesAt) return;
    if (sweep.timer !== undefined) this.host.cancel(sweep.timer);
    sweep.timer = this.host.setTimer(delay, this.sweepDue, KINDS.indexOf(kind));
    sweep.firesAt = firesAt;
  }

  /** The latest time of a deadline that is due now. */
  private horizonOf(kind: DeadlineKind): number {
    return kind === 'expiry' ? this.clock.now() : this.listener.purgeHorizon();
  }
}

function idle(): Sweep {
  return { from: '', timer: undefined, firesAt: Infinity, backoffTicks: 1 };
}
