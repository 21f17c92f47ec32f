/** Relates each write to the values that it had seen. */

import { isDelete, type Operation, type Read } from './operations';
import { acknowledgmentOf, mayHaveExpired, Registers } from './registers';

export class Siblings extends Registers {
  /** The acknowledged values that a read lacks, although nothing has taken their place. */
  lostIn(read: Read): Operation[] {
    const all = this.begunBy(read);
    return this.acknowledgedBefore(read).filter((write) => {
      const { key, value, id } = write.start;
      if (read.values.includes(value)) return false;
      if (all.some((other) => acknowledgmentOf(other) < read.end.id && this.replaces(other, write)))
        return false;
      const without = this.reads.filter(
        ({ end, values }) =>
          end.key === key && id < end.id && end.id <= read.end.id && !values.includes(value),
      );
      return ![write, ...all.filter((other) => this.hasSeen(other, write))].some(
        (cause) =>
          isDelete(cause) ||
          mayHaveExpired(cause, read.end.time) ||
          without.some(
            ({ values, end }) => cause.start.id < end.id && values.includes(cause.start.value),
          ),
      );
    });
  }

  /** After a clock fault, any TTL may have ended, and any earlier read shows a write's effect. */
  isExcused(lost: Operation, read: Read): boolean {
    const causes = this.begunBy(read).filter((other) => this.hasSeen(other, lost));
    const returned = this.reads
      .filter(({ end }) => end.key === read.end.key && end.id < read.end.id)
      .flatMap(({ values }) => values);
    return (
      this.mayBeSkewed(read.end.id) &&
      ([lost, ...causes].some((write) => mayHaveExpired(write, Infinity)) ||
        causes.some(({ start }) => returned.includes(start.value)))
    );
  }

  /** Whether a read returned a replaced value that a delete, or else a write, had seen or followed. */
  returnsReplaced(read: Read, byDelete: boolean): boolean {
    const before = this.acknowledgedBefore(read);
    const isReplaced = (source: Operation) =>
      before.includes(source) &&
      before.some((write) => this.replaces(write, source)) &&
      before.some(
        (write) =>
          isDelete(write) === byDelete &&
          (this.replaces(write, source) || acknowledgmentOf(source) < write.start.id),
      );
    return read.values
      .map((value) => this.explaining(read, value))
      .some((sources) => sources.length > 0 && sources.every(isReplaced));
  }

  private hasSeen(write: Operation, other: Operation): boolean {
    return (
      write !== other && (this.contextHas(write, other) ?? acknowledgmentOf(write) > other.start.id)
    );
  }

  private replaces(write: Operation, other: Operation): boolean {
    return this.contextHas(write, other) ?? acknowledgmentOf(other) < write.start.id;
  }

  /** Whether the read on which a write is based returned `other`; undefined without a context. */
  private contextHas({ start }: Operation, other: Operation): boolean | undefined {
    if (start.options?.context === undefined) return undefined;
    const steps = this.log.run.plan.operations;
    const basis = this.reads.findLast(
      ({ end }) =>
        end.client === start.client &&
        end.key === start.key &&
        end.id < start.id &&
        (start.client > 0 || steps[end.request - 1]!.id === steps[start.request - 1]!.basedOn),
    );
    return (
      basis !== undefined &&
      other.start.id < basis.end.id &&
      basis.values.includes(other.start.value)
    );
  }
}
