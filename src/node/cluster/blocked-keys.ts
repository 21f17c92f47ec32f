/** Detects keys whose commands keep failing although enough of their replicas are connected. */

import type { Host } from '../../host/host';
import { ROUND_TICKS } from './greeting';
import type { Reason } from '../../hash-table/messages/store-messages';
import type { Result } from '../../hash-table/requests/command';
import { recordEvent } from '../../host/base/events';
import { knob } from '../../host/knob';

/** A key is blocked once its commands have failed for this long, with no success in between. */
const BLOCKED_ROUNDS = knob('blockedKeysRounds', 10_000 / ROUND_TICKS, 1);
const FAILURES_MIN = 3;
/** A key is forgotten after this long without a command. */
const IDLE_ROUNDS = knob('blockedKeysIdleRounds', 60_000 / ROUND_TICKS, 4);
/** Limits memory use and the size of the log when many keys fail at once. */
const KEYS_MAX = knob('blockedKeysTracked', 100, 1);

/** Other failures are the client's doing, or concern the whole node and are reported as such. */
const KEY_REASONS: readonly Reason[] = [
  'no quorum',
  'clock ahead',
  'stale',
  'contended',
  'wrong epoch',
];

interface Streak {
  readonly firstRound: number;
  lastRound: number;
  failures: number;
  isBlocked: boolean;
}

export class BlockedKeys {
  /** The number of blocked keys, up to `KEYS_MAX`. */
  count = 0;
  private readonly streaks = new Map<string, Streak>();
  private rounds = 0;

  constructor(
    private readonly host: Pick<Host, 'record' | 'knobs'>,
    private readonly hasQuorum: (key: string) => boolean,
  ) {}

  onResult(key: string, { outcome, reason }: Result): void {
    if (outcome === 'ok') {
      if (this.streaks.size > 0 && this.forget(key))
        recordEvent(this.host, { kind: 'keyUnblocked', key });
    } else if (KEY_REASONS.includes(reason) && this.hasQuorum(key)) this.onFailure(key, reason);
  }

  onRound(): void {
    this.rounds++;
    for (const [key, { lastRound }] of this.streaks)
      if (this.rounds - lastRound >= IDLE_ROUNDS.on(this.host)) this.forget(key);
  }

  private onFailure(key: string, reason: Reason): void {
    const { streaks, rounds } = this;
    const streak = streaks.get(key);
    if (streak === undefined) {
      if (streaks.size < KEYS_MAX.on(this.host))
        streaks.set(key, { firstRound: rounds, lastRound: rounds, failures: 1, isBlocked: false });
      return;
    }
    streak.lastRound = rounds;
    const isLong =
      ++streak.failures >= FAILURES_MIN &&
      rounds - streak.firstRound >= BLOCKED_ROUNDS.on(this.host);
    if (!isLong || streak.isBlocked) return;
    streak.isBlocked = true;
    this.count++;
    recordEvent(this.host, { kind: 'keyBlocked', key, reason });
  }

  /** Returns whether the key was blocked. */
  private forget(key: string): boolean {
    const wasBlocked = this.streaks.get(key)?.isBlocked === true;
    this.streaks.delete(key);
    if (wasBlocked) this.count--;
    return wasBlocked;
  }
}
