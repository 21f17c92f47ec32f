/**
 * A client's read cache. Every entry is the result of an ordinary quorum read, and all of its time
 * limits count from the start of that read, so a slow reply cannot extend them. A prefetch is such
 * a read too, which is why prefetching cannot weaken a policy.
 */

import { isSameVersion, NO_EXPIRY, NO_VERSION } from '../../../hash-table/data/record';
import type { StepResult } from '../../../hash-table/messages/client-messages';
import type { CacheEvent } from './cache-events';
import type { CacheQuery, CacheTerms } from '../../../hash-table/messages/cache-messages';
import { type CacheOptions, PREFETCHES_MAX } from './cache-options';
import { Lru } from './lru';
import { type Predictor, predictorOf } from './predictors';
import {
  LEASE_TICKS,
  type Subscription,
  type SubscriptionHost,
  Subscriptions,
} from './subscriptions';
import { type Command, READ } from '../../../hash-table/requests/command';

/** The counters of a read cache since it was created, and its current size. */
export interface CacheStats {
  /** Reads that used a cached value. With `validate`, a quorum confirmed the value first. */
  readonly hits: number;
  /** All other reads. */
  readonly misses: number;
  /** Keys that were prefetched. */
  readonly prefetches: number;
  /** Prefetches that have not led to a hit so far. */
  readonly wastedPrefetches: number;
  /** Invalidations received from nodes. */
  readonly invalidations: number;
  /** Entries that were removed to stay within the size limits. */
  readonly evictions: number;
  /** The number of entries, including expired ones that have not been removed yet. */
  readonly entries: number;
  /** The total length of the cached keys and values. */
  readonly bytes: number;
}

export interface CacheHost extends SubscriptionHost {
  record?(event: CacheEvent<string>): void;
}

export interface CacheableResult extends StepResult {
  /** Set if a read with a `CacheQuery` has succeeded. `node` is the node that replied. */
  readonly cache?: CacheTerms & { readonly node: string };
}

export interface CachedRead extends Command {
  readonly cache?: CacheQuery;
}

type Done = (result: CacheableResult) => void;
/** Sends a read to the cluster; see `ClusterClient.submit`. */
type Execute = (request: number, call: CachedRead, timeoutTicks: number, done: Done) => void;

interface Entry {
  readonly result: CacheableResult;
  /** When the read began. */
  readonly readAt: number;
  readonly usableUntil: number;
  /** Set only with the `invalidate` policy. */
  readonly subscription: Subscription | undefined;
  isUnusedPrefetch: boolean;
}

/** A read in flight. */
interface Fetch {
  readonly request: number;
  readonly key: string;
  readonly readAt: number;
  readonly isPrefetch: boolean;
}

const PREFETCH_TIMEOUT_TICKS = 2_000;

export class ReadCache {
  readonly subscriptions: Subscriptions;
  private readonly entries: Lru<Entry>;
  /** Each key's reads in flight whose results may still be cached, oldest first. */
  private readonly fetches = new Map<string, Set<Fetch>>();
  private readonly predictor: Predictor | undefined;
  private readonly reader: number;
  private readonly counts = { hit: 0, prefetchHit: 0, miss: 0, prefetches: 0, invalidations: 0 };
  private prefetchesInFlight = 0;

  constructor(
    private readonly host: CacheHost,
    private readonly options: CacheOptions,
    private readonly execute: Execute,
  ) {
    this.entries = new Lru(options.maxEntries, options.maxBytes);
    this.predictor = predictorOf(options);
    this.reader = options.policy === 'invalidate' ? host.nextRequest() : 0;
    this.subscriptions = new Subscriptions(host, (key, from) => {
      this.counts.invalidations++;
      host.record?.({ kind: 'cacheInvalidated', key, from });
      this.drop(key);
    });
  }

  /** Called when one of this client's writes begins. Returns the callback for its end. */
  beginWrite(key: string, done: Done): Done {
    this.drop(key);
    return (result) => {
      // A read that overlapped the write may have found the old value.
      this.drop(key);
      done(result);
    };
  }

  stats(): CacheStats {
    const { hit, prefetchHit, miss, prefetches, invalidations } = this.counts;
    const { evictions, size, bytes } = this.entries;
    return {
      hits: hit + prefetchHit,
      misses: miss,
      prefetches,
      wastedPrefetches: prefetches - prefetchHit,
      invalidations,
      evictions,
      entries: size,
      bytes,
    };
  }

  /** Reads a key. For a hit that needs no validation, calls `done` before it returns. */
  read(request: number, key: string, timeoutTicks: number, done: Done): void {
    this.predictor?.observe?.(key);
    const entry = this.usableEntry(key);
    if (entry === undefined) {
      this.count(request, key, undefined);
      this.fetch(request, key, false, timeoutTicks, done);
      this.prefetchAfter(key);
      return;
    }
    this.entries.touch(key);
    if (this.options.policy === 'validate')
      this.fetch(request, key, false, timeoutTicks, done, entry);
    else {
      this.count(request, key, entry);
      done(entry.result);
    }
  }

  private usableEntry(key: string): Entry | undefined {
    const entry = this.entries.peek(key);
    if (entry === undefined || isUsable(entry, this.host.monotonicNow())) return entry;
    this.entries.delete(key);
    return undefined;
  }

  /** @param known the entry to validate, which remains available even if it is evicted meanwhile */
  private fetch(
    request: number,
    key: string,
    isPrefetch: boolean,
    timeoutTicks: number,
    done: Done,
    known?: Entry,
  ): void {
    const fetch = { request, key, readAt: this.host.monotonicNow(), isPrefetch };
    const cache = { known: known?.result.version ?? NO_VERSION, reader: this.reader };
    this.fetches.getOrInsertComputed(key, () => new Set()).add(fetch);
    this.execute(
      request,
      { operation: 'read', key, change: READ, cache },
      timeoutTicks,
      (reply) => {
        const confirmed = known !== undefined && confirms(reply, known.result) ? known : undefined;
        const result =
          confirmed === undefined ? reply : { ...reply, value: confirmed.result.value };
        if (known !== undefined) this.count(request, key, confirmed);
        if (this.finish(fetch)) this.fill(fetch, result);
        done(result);
      },
    );
  }

  /**
   * Ends a fetch, and returns whether its result may be cached. If so, the earlier fetches of the key
   * lose that right, so that a late reply does not replace a newer one.
   */
  private finish(fetch: Fetch): boolean {
    const fetches = this.fetches.get(fetch.key);
    if (fetches?.has(fetch) !== true) return false;
    for (const each of fetches) {
      fetches.delete(each);
      if (each === fetch) break;
    }
    if (fetches.size === 0) this.fetches.delete(fetch.key);
    return true;
  }

  private fill({ request, key, readAt, isPrefetch }: Fetch, result: CacheableResult): void {
    const { policy, ttlTicks } = this.options;
    const { cache: terms, value, version, expiresAt } = result;
    if (terms === undefined) return;
    const from = terms.node;
    const isTracked = policy === 'invalidate';
    if (isTracked && terms.session === 0) return;
    const lifetimeTicks = expiresAt === NO_EXPIRY ? Infinity : terms.lifetimeTicks;
    const usableUntil =
      readAt + Math.min(lifetimeTicks, policy === 'validate' ? Infinity : ttlTicks);
    const subscription = isTracked
      ? this.subscriptions.join(from, terms.session, usableUntil)
      : undefined;
    const entry = { result, readAt, usableUntil, subscription, isUnusedPrefetch: isPrefetch };
    this.entries.set(key, entry, key.length + value.length);
    this.host.record?.({ kind: 'cacheFilled', request, key, from, version });
  }

  /** Removes a key's entry, and keeps the reads in flight from restoring an outdated one. */
  private drop(key: string): void {
    this.entries.delete(key);
    this.fetches.delete(key);
  }

  private prefetchAfter(missed: string): void {
    let key: string | undefined = missed;
    for (let depth = 0; depth < this.options.prefetchDepth; depth++) {
      key = this.predictor?.next(key);
      if (key === undefined || this.prefetchesInFlight === PREFETCHES_MAX) return;
      if (this.fetches.has(key) || this.usableEntry(key) !== undefined) continue;
      const request = this.host.nextRequest();
      this.counts.prefetches++;
      this.prefetchesInFlight++;
      this.host.record?.({ kind: 'prefetching', request, key });
      this.fetch(request, key, true, PREFETCH_TIMEOUT_TICKS, () => {
        this.prefetchesInFlight--;
      });
    }
  }

  /** Counts a read as a hit on an entry, or as a miss. */
  private count(request: number, key: string, entry: Entry | undefined): void {
    const result = entry === undefined ? 'miss' : entry.isUnusedPrefetch ? 'prefetchHit' : 'hit';
    if (entry !== undefined) entry.isUnusedPrefetch = false;
    this.counts[result]++;
    this.host.record?.({ kind: 'cacheRead', request, key, result });
  }
}

function isUsable({ readAt, usableUntil, subscription }: Entry, now: number): boolean {
  if (now >= usableUntil) return false;
  if (subscription === undefined) return true;
  return !subscription.isClosed && now < Math.max(readAt, subscription.confirmedAt) + LEASE_TICKS;
}

/** Compares the outcomes too, because a value keeps its version when it expires. */
function confirms(reply: CacheableResult, cached: CacheableResult): boolean {
  return reply.outcome === cached.outcome && isSameVersion(reply.version, cached.version);
}
