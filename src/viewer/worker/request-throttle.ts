/**
 * Throttles queries to the web worker, because playback can produce them faster than the worker
 * responds.
 */

/**
 * Allows only one request in flight at a time. While it waits for a response, each new request
 * replaces the previously queued one.
 */
export class RequestThrottle<Q> {
  private isInFlight = false;
  private waiting: Q | undefined;
  /** The previous request as JSON, used to skip duplicates. */
  private last = '';

  constructor(private readonly send: (query: Q) => void) {}

  request(query: Q): void {
    const text = JSON.stringify(query);
    if (text === this.last) return;
    this.last = text;
    if (this.isInFlight) this.waiting = query;
    else {
      this.isInFlight = true;
      this.send(query);
    }
  }

  /** Sends the waiting request, if any. It must be called after every response. */
  next(): void {
    const { waiting } = this;
    this.waiting = undefined;
    this.isInFlight = waiting !== undefined;
    if (waiting !== undefined) this.send(waiting);
  }
}
