/**
 * Deletes old local keys in the token ranges that this node is about to gain. Such keys date from
 * an earlier time when the node owned the range. Keeping them could resurrect keys that clients
 * have deleted since.
 */

import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { knob } from '../../host/knob';
import { mergeRanges, subtractRange, type TokenRange } from '../ring/placement/token-range';
import type { RingVersion } from '../ring/ring-version';
import type { KeyListDependencies } from './key-lists';

const KEYS_PER_BATCH = knob('leftoversKeysPerBatch', 1_000, 1);

export class Leftovers {
  /** The token ranges that remain to be cleared. Only a replica with a table works in batches. */
  private remaining: readonly TokenRange[] = [];
  /** The name of the last ring version that added to `remaining`. */
  private version: string | undefined;
  private readonly waiting: (() => void)[] = [];
  private timer: TimerId | undefined;

  /** @param replicas the replication factor, N */
  constructor(
    private readonly host: Host,
    private readonly replicas: number,
    private readonly state: KeyListDependencies,
  ) {}

  /** Starts deleting the leftovers for an upcoming ring version. Returns true if there are any. */
  begin(version: RingVersion): boolean {
    if (this.state.replica.table === undefined) return this.drop(this.gainedIn(version));
    if (this.remaining.length > 0 && this.version === version.name) return true;
    this.version = version.name;
    this.remaining = mergeRanges([...this.remaining, ...this.gainedIn(version)]);
    return this.dropNextBatch();
  }

  /** Calls `then` once all removals have been submitted to storage. Preserves the order of calls. */
  afterRemovals(then: () => void): void {
    this.waiting.push(then);
    this.advance();
  }

  /** Deletes all leftovers at once, because a ring version takes effect and streaming may start. */
  dropAll(version: RingVersion): void {
    this.drop(mergeRanges([...this.remaining, ...this.gainedIn(version)]));
    this.remaining = [];
  }

  private readonly batchDue = new Timer('dropLeftovers', () => {
    this.timer = undefined;
    if (this.state.replica.removalCount < KEYS_PER_BATCH.on(this.host)) this.dropNextBatch();
    this.advance();
  });

  private advance(): void {
    if (this.remaining.length > 0) this.timer ??= this.host.setTimer(1, this.batchDue);
    else for (const then of this.waiting.splice(0)) then();
  }

  private dropNextBatch(): boolean {
    const { first, rest } = this.state.index.splitRanges(
      this.remaining,
      KEYS_PER_BATCH.on(this.host),
    );
    this.remaining = rest;
    return this.drop(first) || rest.length > 0;
  }

  private drop(ranges: readonly TokenRange[]): boolean {
    const keys = this.state.index.keysIn(ranges);
    for (const key of keys) this.state.replica.drop(key);
    return keys.length > 0;
  }

  private gainedIn({ current, next = current, isForcedMovement }: RingVersion): TokenRange[] {
    // Keep the keys if the ring change is a forced removal. An interrupted ring change may have
    // streamed them here, and they may be the only remaining copies.
    if (isForcedMovement) return [];
    const { self } = this.host;
    return current
      .rangesOf(self, this.replicas)
      .reduce(subtractRange, next.rangesOf(self, this.replicas))
      .map((range) => this.state.index.toTokenRange(range));
  }
}
