/** Finds the first event at which two runs differ, within an interval between two checkpoints. */

import { EVENT_LEVELS } from '../../history/history';
import type { EventSink, EventView } from '../../host/base/events';
import type { Fingerprint } from '../../host/base/fingerprint';

/** Maximum number of events compared. Checkpoints are never further apart than this. */
const COMPARED_MAX = 20_000_000;
const PAGE = 1 << 16;

/** Records the run's fingerprint after each event of an interval, using eight bytes per event. */
export class FingerprintTrail implements EventSink {
  readonly kinds = EVENT_LEVELS.messages;
  /** Number of events seen so far. */
  count = 0;
  private readonly pages: Uint32Array[] = [];

  /**
   * @param fingerprint the running fingerprint of the observed run
   * @param after id of the last event before the interval
   * @param upTo id of the last event in the interval
   */
  constructor(
    private readonly fingerprint: Fingerprint,
    private readonly after: number,
    private readonly upTo: number,
  ) {}

  on({ id }: EventView): void {
    this.count = id;
    const index = id - this.after - 1;
    if (index < 0 || id > this.upTo || index >= COMPARED_MAX) return;
    const page = (this.pages[index >> 16] ??= new Uint32Array(2 * PAGE));
    const hex = this.fingerprint.toString();
    const place = 2 * (index & (PAGE - 1));
    page[place] = parseInt(hex.slice(0, 8), 16);
    page[place + 1] = parseInt(hex.slice(8), 16);
  }

  /** Returns the id of the first event in the interval that differs or that only one run has. */
  firstDifference(other: FingerprintTrail): number {
    for (let id = this.after + 1; id <= this.upTo; id++) {
      if (id > this.count || id > other.count) return id;
      const index = id - this.after - 1;
      const place = 2 * (index & (PAGE - 1));
      const mine = this.pages[index >> 16];
      const theirs = other.pages[index >> 16];
      if (mine === undefined || theirs === undefined) return id;
      if (mine[place] !== theirs[place] || mine[place + 1] !== theirs[place + 1]) return id;
    }
    return this.upTo + 1;
  }
}
