/**
 * Relates the clocks of different machines. A message arrives after it was sent, so each message
 * gives an upper bound on what the receiver's clock read when the sender's read a given time.
 */

import type { Clock } from './boots';
import { binarySearch } from '../../common/binary-search';

/** The largest assumed difference between the rates of two clocks. NTP corrects up to 0.05% each. */
const DRIFT_MAX = 0.001;
/** Covers rounding, and the error of `RecordingHeader.clockOriginMicros`. */
const MARGIN_MICROS = 20;
/** Only the fastest message of each such period is kept. */
const PERIOD_MICROS = 250_000;

interface Sample {
  readonly sentAt: number;
  /** The receiver's local time of arrival minus `sentAt`. */
  delay: number;
}

export class ClockBounds {
  private readonly samples = new Map<Clock, Map<Clock, Sample[]>>();

  addMessage(from: Clock, sentAt: number, to: Clock, arrivedAt: number): void {
    if (from === to) return;
    const links = this.samples.getOrInsertComputed(from, () => new Map());
    const samples = links.getOrInsert(to, []);
    const delay = arrivedAt - sentAt;
    const last = samples.at(-1);
    const period = Math.floor(sentAt / PERIOD_MICROS);
    if (last === undefined || Math.floor(last.sentAt / PERIOD_MICROS) < period)
      samples.push({ sentAt, delay });
    else if (delay < last.delay && sentAt >= last.sentAt)
      samples[samples.length - 1] = { sentAt, delay };
  }

  /** Tightens each sample with the others, so that `delayAt` needs only the two nearest. */
  finish(): void {
    for (const links of this.samples.values()) {
      for (const samples of links.values()) {
        for (const order of [samples, samples.toReversed()]) {
          for (const [i, sample] of order.entries())
            sample.delay = Math.min(sample.delay, delayFrom(order[i - 1], sample.sentAt));
        }
      }
    }
  }

  /**
   * Returns a local time of `to` that is certainly later than the local time `time` of `from`, or
   * undefined if no message went that way.
   */
  certainlyAfter(from: Clock, time: number, to: Clock): number | undefined {
    const delay = this.delayAt(from, time, to);
    return delay === undefined ? undefined : time + delay + MARGIN_MICROS;
  }

  /**
   * Estimates what to add to each clock to get a common time, assuming equal latency in both
   * directions. Each group of clocks that exchanged messages follows the wall clock of its first.
   */
  estimateOffsets(clocks: readonly Clock[]): Map<Clock, number> {
    const offsets = new Map<Clock, number>();
    const visit = (clock: Clock, offset: number) => {
      offsets.set(clock, offset);
      for (const [other, [first]] of this.samples.get(clock) ?? []) {
        const { sentAt, delay } = first!;
        const back = this.delayAt(other, sentAt + delay, clock);
        if (back !== undefined && !offsets.has(other)) visit(other, offset - (delay - back) / 2);
      }
    };
    for (const clock of clocks) if (!offsets.has(clock)) visit(clock, clock.wallOffset);
    return offsets;
  }

  private delayAt(from: Clock, time: number, to: Clock): number | undefined {
    const samples = this.samples.get(from)?.get(to);
    if (samples === undefined) return undefined;
    const next = binarySearch(0, samples.length, (i) => samples[i]!.sentAt > time);
    return Math.min(delayFrom(samples[next - 1], time), delayFrom(samples[next], time));
  }
}

function delayFrom(sample: Sample | undefined, time: number): number {
  if (sample === undefined) return Infinity;
  return sample.delay + DRIFT_MAX * Math.abs(time - sample.sentAt);
}
