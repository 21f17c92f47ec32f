/** What the Redis layer needs from a real or simulated machine. */

export interface RedisClock {
  /** Unix time in whole milliseconds. */
  readonly wallMs: () => number;
  readonly monotonicMs: () => number;
  /** Starts a timer, and returns a function that cancels it. */
  readonly after: (ms: number, run: () => void) => () => void;
  /** Runs a function once the current event has been handled. */
  readonly defer: (run: () => void) => void;
}

/** The server's end of a connection. No method may call the `StreamListener` synchronously. */
export interface ByteStream {
  /** The client's host:port. */
  readonly remoteAddress: string;
  /** The server's host:port. */
  readonly localAddress: string;
  /** False after `end` or `destroy`, and once the connection has failed. */
  readonly isWritable: boolean;
  readonly isDestroyed: boolean;
  /** Whether writing should wait for `onDrain`. */
  readonly needsDrain: boolean;
  readonly unsentBytes: number;
  /** @param bytes one Latin-1 character per byte */
  write(bytes: string): void;
  /** Closes the connection once the written bytes are sent. */
  end(): void;
  /** Closes the connection at once. */
  destroy(): void;
  /** Suspends `onData` until `resume`. Both may be called repeatedly. */
  pause(): void;
  resume(): void;
}

/** Receives the events of a `ByteStream`. */
export interface StreamListener {
  onData(chunk: Uint8Array): void;
  /** The client has finished sending, but may still read replies. */
  onEnd(): void;
  onDrain(): void;
  /** Must be called once, whichever side closed the connection. */
  onClose(): void;
}
