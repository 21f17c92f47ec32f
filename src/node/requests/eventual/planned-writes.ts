/**
 * Writes whose version is fixed before they are sent to the replicas. Repeating such a write has no
 * further effect, because it cannot overwrite a newer version.
 */

import { Digest } from '../../base/fields';
import type { Host } from '../../host/host';
import type { Node } from '../../node';
import { changeOf } from '../../data/change';
import { blindWriteOptions } from '../../messages/operation-options';
import {
  compareVersions,
  type HybridTime,
  laterVersion,
  NO_VERSION,
  type StoredRecord,
  versionAt,
} from '../../data/record';
import { isPastGrace, type TombstoneGraceOptions } from '../../replica/expiry';
import type { Deduplicator } from './deduplicator';
import type { WritePlan } from './dedupe-messages';
import type { RequestRouter, RoutedResult } from './eventual-engine';

interface Write {
  readonly operation: 'put' | 'delete';
  readonly key: string;
  /** The value to write; empty for a delete. */
  readonly value: string;
  /** With vector clocks, the context of the read that the write is based on. */
  readonly context?: StoredRecord | undefined;
}

export interface ClientWrite extends Write {
  /** The value's time to live; 0 if it never expires. */
  readonly ttlTicks: number;
  /**
   * The client's ID for the request, of up to 64 bytes. Writes with the same ID and contents are
   * attempts of one request. If it is undefined, retries are not detected.
   */
  readonly id: string | undefined;
}

export interface TimestampedWrite extends Write {
  readonly time: HybridTime;
  /** The expiry time on the wall clock; 0 if the value never expires. */
  readonly expiresAt: number;
}

/** The result of one attempt. `fail` means that this attempt had no effect. */
export interface WriteResult extends Pick<RoutedResult, 'outcome'> {
  readonly reason: RoutedResult['reason'] | 'in the future' | 'too old';
  /**
   * The key's value before a successful write, or undefined if it had none. A delete reports an
   * empty string instead of the value.
   */
  readonly previous?: string | undefined;
}

type Done = (result: WriteResult) => void;

export class BlindWrites {
  constructor(
    private readonly host: Host,
    private readonly options: TombstoneGraceOptions,
    private readonly node: Pick<Node, 'canStamp' | 'writeOptions'>,
    private readonly router: RequestRouter,
    private readonly deduplicator: Deduplicator,
  ) {}

  /**
   * Executes a write and reports the key's previous value. Without atomic operations, concurrent
   * writes to a key may report the same previous value. Calls `done` exactly once, and never synchronously.
   */
  submit(write: ClientWrite, done: Done): void {
    if (this.router.isAtomic) {
      this.submitAtomically(write, done);
      return;
    }
    const { id, key, operation, ttlTicks } = write;
    const execute = (plan: WritePlan | undefined, isRetry = false) => {
      if (plan === undefined) done({ outcome: 'fail', reason: 'no quorum' });
      else if (operation === 'delete' && plan.previous.length === 0)
        done({ outcome: 'ok', reason: '' });
      else this.execute(write, plan, done, isRetry);
    };
    this.router.submit({ operation: 'read', key, value: '' }, (found) => {
      if (found.outcome !== 'ok' && found.reason !== 'no such key')
        done({ outcome: 'fail', reason: found.reason });
      else if (!this.node.canStamp()) done({ outcome: 'fail', reason: 'clock skew' });
      else if (id === undefined) execute(this.planFor(write, found));
      else {
        // The ID covers the contents, so that two different values never share a version.
        const fullId = [id, hashOf(write, ttlTicks)].join('/');
        const own = this.planFor(write, found);
        this.deduplicator.choose(fullId, key, own, (plan) => {
          execute(plan, compareVersions(plan?.version ?? own.version, own.version) !== 0);
        });
      }
    });
  }

  /**
   * Stores a write with a timestamp from outside the cluster, unless the key has a newer version.
   * If the timestamp is refused, calls `done` synchronously.
   */
  replicate(write: TimestampedWrite, done: Done): void {
    const { time, expiresAt } = write;
    // The counter orders different writes with the same timestamp identically on all replicas.
    const version = versionAt(time, NO_VERSION.storageId, hashOf(write, expiresAt));
    const now = this.host.wallNow();
    const { graceTicks = Infinity } = this.options;
    // A future timestamp would advance the hybrid clocks of the replicas.
    if (time.timestamp > now) done({ outcome: 'fail', reason: 'in the future' });
    // An old write could resurrect a key whose tombstone was purged. Half of the grace period is
    // left as a margin for clock skew and message delay.
    else if (isPastGrace(version, { graceTicks: graceTicks / 2 }, now))
      done({ outcome: 'fail', reason: 'too old' });
    else this.execute(write, { version, expiresAt, previous: [] }, done);
  }

  private submitAtomically({ id, key, operation, value, ttlTicks }: ClientWrite, done: Done): void {
    const expiry = ttlTicks === 0 ? 'never' : 'after';
    const change = changeOf(
      operation === 'delete'
        ? { action: 'delete' }
        : { action: 'set', operand: value, expiry, time: ttlTicks, returns: 'previous' },
    );
    this.router.change({ key, change, id }, ({ outcome, reason, result }) => {
      done({ outcome, reason, previous: result?.existed === true ? result.previous : undefined });
    });
  }

  /**
   * Plans a write with a version above the one that a quorum read found. Any newer version therefore
   * belongs to a concurrent or later write, which may overwrite this one.
   */
  private planFor(
    { operation, key, ttlTicks, context }: ClientWrite,
    found: RoutedResult,
  ): WritePlan {
    return {
      version: this.node.writeOptions(key, undefined, laterVersion(found.version, context?.version))
        .version,
      expiresAt: ttlTicks === 0 ? 0 : this.host.wallNow() + ttlTicks,
      previous: found.outcome === 'ok' ? [operation === 'put' ? found.value : ''] : [],
    };
  }

  private execute(
    { operation, key, value, context }: Write,
    plan: WritePlan,
    done: Done,
    isRetry = false,
  ): void {
    const stamped = blindWriteOptions(plan.version, plan.expiresAt);
    this.router.submit(
      { operation, key, value, stamped, context, isRetry },
      ({ outcome, reason }) => {
        done({ outcome, reason, previous: plan.previous[0] });
      },
    );
  }
}

/** Hashes a write and its TTL or expiry time to a positive integer of 52 bits. */
function hashOf({ operation, key, value }: Write, expiry: number): number {
  const digest = new Digest();
  digest.reset();
  for (const text of [operation, key, value]) digest.addText(text);
  digest.addLong(expiry);
  return 1 + (digest.high >>> 12) * 0x1_0000_0000 + (digest.low >>> 0);
}
