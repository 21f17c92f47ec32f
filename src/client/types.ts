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

/** Options of {@link Client.put}. */
export interface PutOptions extends CallOptions {
  /** The value's time to live in milliseconds; a positive integer. By default, it never expires. */
  readonly ttlMs?: number | undefined;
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
  /** Creates or overwrites a key. A string is stored as UTF-8. */
  put(key: string, value: string | Uint8Array, options?: PutOptions): Promise<void>;
  /**
   * Deletes a key, and returns whether it existed. Retries do not change the result, but concurrent
   * deletes of one key may all return true.
   */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  /**
   * Yields the keys of the cluster in no particular order, including every key that exists for the
   * whole scan. The time limit applies to each page of about 1,000 keys.
   */
  scan(options?: CallOptions): AsyncIterable<string>;
  /**
   * Closes all connections, so that the process can exit. Calls in progress reject with the code
   * `CLOSED`.
   */
  close(): void;
}
