export interface Evictable {
  /** Closes the connection and frees its buffers. It must report no usage afterwards. */
  evict(): void;
}

/**
 * Limits the memory that all connections hold in requests and replies, like `maxmemory-clients` in Redis. Over the
 * limit, the largest connection is closed. Pausing instead could deadlock on partially received
 * requests.
 */
export class ClientMemory {
  /** Total memory that all connections hold, in bytes. */
  bytes = 0;
  evictions = 0;
  private readonly usage = new Map<Evictable, number>();

  constructor(readonly bytesMax: number) {}

  /** Sets a connection's current usage. This may evict that connection or others. */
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
