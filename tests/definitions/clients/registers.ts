/** Relates the reads and writes of a run, with each key as a regular register. */

import type { EventOf } from '../../../src/history/event';
import type { Log } from '../definition';
import {
  eventsOf,
  firstClockFault,
  isAcknowledged,
  isDelete,
  type Operation,
  type Read,
  readsOf,
  writesOf,
} from './operations';

export class Registers {
  /** In the order of their responses. */
  readonly reads: Read[];
  private readonly writes: Operation[];
  private readonly attempts: EventOf<'invoked'>[];
  private readonly clockFault: number;
  /** The end of the first read that only this write explains. */
  private readonly proofs = new Map<Operation, number>();

  constructor(protected readonly log: Log) {
    this.reads = readsOf(log).sort((a, b) => a.end.id - b.end.id);
    this.writes = writesOf(log).filter(({ end }) => end?.outcome !== 'fail');
    this.attempts = eventsOf(log, 'invoked').filter(({ operation }) => operation !== 'read');
    this.clockFault = firstClockFault(log);
    for (const read of this.reads) {
      const before = this.acknowledgedBefore(read);
      const [source, other] = this.notSuperseded(this.explaining(read), before, read);
      if (source === undefined || other !== undefined || this.proofs.has(source)) continue;
      if (read.values.length > 0 || (isDelete(source) && before.length > 0))
        this.proofs.set(source, read.end.id);
    }
  }

  mayBeSkewed(event: number): boolean {
    return this.clockFault < event;
  }

  /** The writes that a read may have seen. */
  begunBy({ end }: Read): Operation[] {
    return this.writes.filter(({ start }) => start.key === end.key && start.id < end.id);
  }

  acknowledgedBefore(read: Read): Operation[] {
    return this.begunBy(read).filter((write) => acknowledgmentOf(write) < read.start.id);
  }

  /** The writes that leave a value or, without one, a missing key. */
  explaining(read: Read, value = read.values[0]): Operation[] {
    return this.begunBy(read).filter((write) =>
      value === undefined
        ? isDelete(write) || mayHaveExpired(write, read.end.time)
        : !isDelete(write) && write.start.value === value,
    );
  }

  /** Returns those `writes` after whose end none of `others` began. */
  notSuperseded(writes: Operation[], others: Operation[], read: Read): Operation[] {
    const lastStart = Math.max(...others.map(({ start }) => start.id));
    return writes.filter((write) => this.endOf(write, read) > lastStart);
  }

  /** A write ends when it is acknowledged, or when a read proves that it has taken effect. */
  private endOf(write: Operation, read: Read): number {
    const acknowledgment = acknowledgmentOf(write);
    const proof = this.proofs.get(write) ?? Infinity;
    const until = Math.min(acknowledgment, read.end.id);
    if (proof > until || this.mayBeSkewed(until)) return acknowledgment;
    const { key, value, id } = write.start;
    const attempts = this.attempts.filter(
      (each) => each.key === key && each.value === value && id <= each.id && each.id < until,
    );
    return attempts.length > 1 ? acknowledgment : proof;
  }
}

export function acknowledgmentOf(write: Operation): number {
  return isAcknowledged(write) ? write.end.id : Infinity;
}

export function mayHaveExpired({ start }: Operation, time: number): boolean {
  const ttl = start.options?.ttlTicks ?? 0;
  return ttl > 0 && start.time + ttl <= time;
}
