/** A binary heap of the active timers, by due time and then by order of scheduling. */

export interface Scheduled<Timer> {
  readonly timer: Timer;
  readonly dueMs: number;
  readonly order: number;
  index: number;
}

export class TimerHeap<Timer> {
  readonly entries: Scheduled<Timer>[] = [];
  private added = 0;

  add(timer: Timer, dueMs: number): Scheduled<Timer> {
    const entry = { timer, dueMs, order: this.added++, index: 0 };
    this.place(entry, this.entries.length);
    return entry;
  }

  remove(entry: Scheduled<Timer>): void {
    const last = this.entries.pop()!;
    if (last !== entry) this.place(last, entry.index);
  }

  /** Moves a hole up or down until the entry fits into it. */
  private place(entry: Scheduled<Timer>, hole: number): void {
    const { entries } = this;
    for (;;) {
      const parent = hole === 0 ? undefined : entries[(hole - 1) >> 1];
      const left = entries[2 * hole + 1];
      const right = entries[2 * hole + 2];
      const child = isBefore(right, left) ? right : left;
      const moved = isBefore(entry, parent) ? parent! : isBefore(child, entry) ? child! : entry;
      entries[hole] = moved;
      [hole, moved.index] = [moved.index, hole];
      if (moved === entry) return;
    }
  }
}

function isBefore(a: Scheduled<unknown> | undefined, b: Scheduled<unknown> | undefined): boolean {
  return a !== undefined && b !== undefined && (a.dueMs - b.dueMs || a.order - b.order) < 0;
}
