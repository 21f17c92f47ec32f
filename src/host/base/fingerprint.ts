/**
 * The fingerprint of a run: a rolling 64-bit hash of all events in order. Periodic checkpoints
 * allow a binary search for the point at which two runs diverge.
 */

/** A local reference to `Math.imul`, because looking up a global is slow in Jest's sandbox. */
const { imul } = Math;

/** The value of a run's fingerprint after a given number of events. */
export interface FingerprintCheckpoint {
  /** The number of events hashed so far. */
  readonly events: number;
  /** The tick of the last hashed event. */
  readonly time: number;
  /** The fingerprint as 16 hexadecimal digits. */
  readonly fingerprint: string;
}

/**
 * The maximum number of stored checkpoints. When it is reached, every second checkpoint is dropped
 * and the interval between checkpoints doubles.
 */
const CHECKPOINTS_MAX = 128;
const FIRST_INTERVAL = 1024;

export class Fingerprint {
  private low = 0x243f6a88;
  private high = 0x85a308d3 | 0;
  private added = 0;
  private untilCheckpoint = FIRST_INTERVAL;
  private interval = FIRST_INTERVAL;
  private points: FingerprintCheckpoint[] = [];

  /**
   * Hashes one event into the fingerprint. The result depends on the order of the events.
   * `digestLow` and `digestHigh` go into separate sums, so that they cannot cancel each other out.
   */
  add(
    kindAndNode: number,
    time: number,
    cause: number,
    a: number,
    b: number,
    c: number,
    digestLow: number,
    digestHigh: number,
  ): void {
    const first =
      imul(kindAndNode, 0x2c1b3c6d) +
      imul(time, 0x297a2d39) +
      imul(cause, 0x1b56c4e9) +
      imul(digestLow, 0x344a8fb1);
    const second =
      imul(a, 0x5bd1e995) +
      imul(b, 0x7feb352d) +
      imul(c, 0x68e31da5) +
      imul(digestHigh, 0x6c8e944b);
    const low = imul(this.low ^ first, 0x1e35a7bd);
    const high = imul(this.high ^ second, 0x3c6ef373);
    this.low = (low ^ (high >>> 15)) | 0;
    this.high = (high ^ (low >>> 13)) | 0;
    this.added++;
    if (--this.untilCheckpoint === 0) this.checkPoint(time);
  }

  /** The number of events hashed so far. */
  get events(): number {
    return this.added;
  }

  /** The low 32 bits of the fingerprint, for a cheap comparison after every event. */
  get low32(): number {
    return this.low;
  }

  /** Formats the fingerprint as 16 hexadecimal digits. */
  toString(): string {
    return hex(this.high) + hex(this.low);
  }

  checkPoints(): readonly FingerprintCheckpoint[] {
    return this.points;
  }

  private checkPoint(time: number): void {
    this.points.push({ events: this.added, time, fingerprint: this.toString() });
    if (this.points.length === CHECKPOINTS_MAX) {
      this.points = this.points.filter((_, index) => index % 2 === 1);
      this.interval *= 2;
    }
    this.untilCheckpoint = this.interval;
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
