/** A sliding window of one member's heartbeat intervals, with their mean and standard deviation. */

const FIRST_CAPACITY = 16;

export class ArrivalWindow {
  private window: Int32Array;
  /** Number of intervals in the window; never more than `size`. */
  private count = 0;
  private next = 0;
  private sum = 0;
  private sumOfSquares = 0;

  /**
   * @param guesses one or more initial estimates in ticks, which real samples eventually evict
   * @param size the window's capacity; at least `guesses.length`
   */
  constructor(
    guesses: readonly number[],
    private readonly size: number,
  ) {
    this.window = new Int32Array(Math.min(FIRST_CAPACITY, size));
    for (const guess of guesses) this.add(guess);
  }

  /** Adds an interval in ticks, evicting the oldest if the window is full. */
  add(interval: number): void {
    if (this.count === this.window.length && this.count < this.size) this.grow();
    if (this.count < this.window.length) this.count++;
    else this.evict(this.window[this.next]!);
    this.window[this.next] = interval;
    this.next = (this.next + 1) % this.window.length;
    this.sum += interval;
    this.sumOfSquares += interval * interval;
  }

  get length(): number {
    return this.count;
  }

  get mean(): number {
    return this.sum / this.count;
  }

  get deviation(): number {
    const { mean } = this;
    return Math.sqrt(Math.max(0, this.sumOfSquares / this.count - mean * mean));
  }

  private evict(interval: number): void {
    this.sum -= interval;
    this.sumOfSquares -= interval * interval;
  }

  private grow(): void {
    const larger = new Int32Array(Math.min(this.size, 2 * this.window.length));
    larger.set(this.window);
    this.next = this.window.length;
    this.window = larger;
  }
}
