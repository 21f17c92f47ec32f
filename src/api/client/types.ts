import type { CacheStats } from '../../node/client/cache/read-cache';

/** Options that every call accepts. */
export interface CallOptions {
  /**
   * The time limit in milliseconds, including all retries; an integer from 1 to 2^31 - 1. Default:
   * the `timeoutMs` given to `connect`, or 10,000.
   */
  readonly timeoutMs?: number | undefined;
  /** Aborts the call, which then rejects with the code `ABORTED`. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link Client.delete} and {@link Client.put}. */
export interface WriteOptions extends CallOptions {
  /**
   * The context from {@link Client.getSiblings} for the same key. The write then replaces exactly the
   * values of that read. Without a context, it replaces all older values.
   */
  readonly context?: string | undefined;
}

/** The concurrent values of a key in a cluster with vector clocks. */
export interface Siblings<Value> {
  /** The values, newest first; empty if the key does not exist. */
  readonly values: Value[];
  /** An opaque token to pass to the write that replaces these values. */
  readonly context: string;
}

/** Options of {@link Client.put}. */
export interface PutOptions extends WriteOptions {
  /** The value's time to live in milliseconds; a positive integer. By default, it never expires. */
  readonly ttlMs?: number | undefined;
}

/**
 * Options of the read cache. With every policy, a client reads its own writes and never gets a value
 * that has expired.
 */
export interface ClientCacheOptions {
  /**
   * How entries are kept fresh.
   *
   * - `ttl`: a read may miss the writes of the last `ttlMs`.
   * - `invalidate`: like `ttl`, but a replica also notifies the client when a key changes.
   * - `validate`: every read checks the version with a quorum, and is as fresh as an uncached one.
   */
  readonly policy: 'ttl' | 'invalidate' | 'validate';
  /** How long an entry may be used, in milliseconds. `validate` ignores it. Default: 5,000. */
  readonly ttlMs?: number | undefined;
  /** The number of entries, from 1 to 1,000,000. Default: 10,000. */
  readonly maxEntries?: number | undefined;
  /** The total size of the cached keys and values, in bytes. Default: 64 MiB. */
  readonly maxBytes?: number | undefined;
  /**
   * Which keys to read ahead after a miss. `sequential` increments the last number in the key, and
   * `successor` takes the key that was read after it last time. Default: `none`.
   */
  readonly prefetch?: 'none' | 'sequential' | 'successor' | undefined;
  /** How many keys to read ahead, from 1 to 64. Default: 4. */
  readonly prefetchDepth?: number | undefined;
}

/** Options of {@link Client.compareAndSet}. */
export type CompareAndSetOptions = Omit<PutOptions, 'context'>;

/** Options of {@link Client.lock}. The time limit applies to each attempt. */
export interface LockOptions extends CallOptions {
  /** The time in milliseconds after which the lock expires unless it is extended; a positive integer. */
  readonly ttlMs: number;
  /**
   * How long to keep trying while the lock is held, in milliseconds, up to `Infinity`. Default: 0,
   * which makes one attempt.
   */
  readonly waitMs?: number | undefined;
}

/**
 * A lock that was acquired. It can expire without its holder noticing, for example during a pause, so
 * a resource that the lock protects must check `token`.
 */
export interface Lock {
  /**
   * The fencing token: a positive 63-bit integer that exceeds the tokens of all earlier holders. A
   * resource should reject any request whose token is lower than one that it has seen.
   */
  readonly token: bigint;
  /**
   * Returns how many more milliseconds the lock is valid, or 0 if it may have expired or was
   * released. It counts `ttlMs` from the start of the last successful attempt to acquire or extend
   * the lock. Clock skew between nodes can end the lock earlier.
   */
  remainingMs(): number;
  /** Restarts the lock's TTL. Returns false if the lock may have expired or was released. */
  extend(options?: CallOptions): Promise<boolean>;
  /** Releases the lock. Returns false if it has expired or was already released. */
  release(options?: CallOptions): Promise<boolean>;
}

/** Options of {@link connect}. Its `signal` aborts only the connection attempt. */
export interface ConnectOptions extends CallOptions {
  /** The cluster's client password, if it has one. */
  readonly password?: string | undefined;
  /**
   * Enables TLS. With `true`, certificates are verified against the CAs that Node.js trusts. Pass
   * `ca` to use a PEM-encoded CA certificate instead.
   */
  readonly tls?: boolean | { readonly ca: string | Uint8Array } | undefined;
  /** Enables the read cache. */
  readonly cache?: ClientCacheOptions | undefined;
}

/**
 * A connection to a cluster. Calls may run concurrently, and concurrent calls take effect in any
 * order. A call that does not succeed rejects with a {@link ClientError}.
 *
 * A key is 1 to 1,024 bytes of UTF-8 and does not start with U+0000. A value is up to 1 MiB.
 */
export interface Client {
  /** Returns a key's value decoded as UTF-8, or undefined if the key does not exist. */
  get(key: string, options?: CallOptions): Promise<string | undefined>;
  /** Returns a key's value as bytes, or undefined if the key does not exist. */
  getBytes(key: string, options?: CallOptions): Promise<Uint8Array | undefined>;
  /**
   * Returns all concurrent values of a key, decoded as UTF-8, whereas `get` returns only the newest.
   * Rejects with the code `INVALID_ARGUMENT` unless the cluster uses `replication.clock: vector`.
   */
  getSiblings(key: string, options?: CallOptions): Promise<Siblings<string>>;
  /** Like `getSiblings`, but returns the values as bytes. */
  getSiblingBytes(key: string, options?: CallOptions): Promise<Siblings<Uint8Array>>;
  /** Creates or overwrites a key. A string is stored as UTF-8. */
  put(key: string, value: string | Uint8Array, options?: PutOptions): Promise<void>;
  /**
   * Deletes a key, and returns whether it existed. Retries do not change the result. In a cluster
   * without atomic operations, concurrent deletes of one key may all return true.
   */
  delete(key: string, options?: WriteOptions): Promise<boolean>;
  /**
   * Atomically writes `value` if the key has the value `expected`, and returns whether it did. Like
   * `put`, the write replaces the key's TTL.
   * @param expected undefined requires that the key does not exist
   */
  compareAndSet(
    key: string,
    expected: string | Uint8Array | undefined,
    value: string | Uint8Array,
    options?: CompareAndSetOptions,
  ): Promise<boolean>;
  /**
   * Atomically adds to a signed 64-bit integer that is stored as decimal text, and returns the sum. A
   * missing key counts as 0, and an existing key keeps its TTL. Retries never add the amount twice.
   * @param amount an integer, which may be negative. Default: 1.
   */
  increment(key: string, amount?: number | bigint, options?: CallOptions): Promise<bigint>;
  /**
   * Acquires the lock that is stored under a key, or returns undefined if it is still held after
   * `waitMs`. The lock is not reentrant, and waiting callers acquire it in no particular order.
   */
  lock(key: string, options: LockOptions): Promise<Lock | undefined>;
  /**
   * Yields the keys of the cluster in no particular order, including every key that exists for the
   * whole scan. The time limit applies to each page of about 1,000 keys.
   */
  scan(options?: CallOptions): AsyncIterable<string>;
  /** Returns the counters of the read cache, or undefined if the client has none. */
  cacheStats(): CacheStats | undefined;
  /**
   * Closes all connections, so that the process can exit. Calls in progress reject with the code
   * `CLOSED`.
   */
  close(): void;
}
