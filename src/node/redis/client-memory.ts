export interface Evictable {
  /**
   * Closes the connection and frees its buffers. The connection must not report any memory usage
   * afterward.
   */
  evict(): void;
}

/**
 * Limits the total memory that connections hold in requests and replies, like `maxmemory-clients`
 * in Redis. Over the limit, closes the connection that uses the most. Pausing reads instead could
 * deadlock, because partially received requests would never free their memory.
 */
export class ClientMemory {
  /** Total memory that all connections hold, in bytes. */
  bytes = 0;
  evictions = 0;
  private readonly usage = new Map<Evictable, number>();

  constructor(readonly bytesMax: number) {}

  /**
   * Records a connection's current memory usage. If the total exceeds the limit, this connection or
   * others are closed.
   */
  report(client: Evictable, bytes: number): void {
    this.set(client, bytes);
    while (this.bytes > this.bytesMax) {
      const [largest] = [...this.usage].reduce((a, b) => (b[1] > a[1] ? b : a));
      this.set(largest, 0);
      this.evictions++;
      largest.evict();
    }
  }

  private set(client: Evictable, bytes: number): void {
    this.bytes += bytes - (this.usage.get(client) ?? 0);
    if (bytes === 0) this.usage.delete(client);
    else this.usage.set(client, bytes);
  }
}
