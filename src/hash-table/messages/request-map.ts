/**
 * A map keyed by client id and request number. It uses nested maps because the pair does not fit in
 * one number, and building a string key for each lookup is many times slower.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import type { RequestId } from './store-messages';

interface ClientRequests<T> {
  /**
   * The highest request number ever stored for this client. Request numbers increase, so comparing
   * with it avoids the map lookup for most new requests.
   */
  highest: number;
  readonly byNumber: InFlightMap<number, T>;
}

export class RequestMap<T> {
  /** The requests of each client, by client id. Clients are never removed from this map. */
  private readonly clients = new Map<number, ClientRequests<T>>();

  has(request: RequestId): boolean {
    return this.get(request) !== undefined;
  }

  get({ client, request }: RequestId): T | undefined {
    const known = this.clients.get(client);
    return known === undefined || request > known.highest ? undefined : known.byNumber.get(request);
  }

  set({ client, request }: RequestId, value: T): void {
    let known = this.clients.get(client);
    if (known === undefined) {
      known = { highest: request, byNumber: new InFlightMap() };
      this.clients.set(client, known);
    }
    if (request > known.highest) known.highest = request;
    known.byNumber.set(request, value);
  }

  /** All values, grouped by client. */
  *values(): Generator<T> {
    for (const { byNumber } of this.clients.values()) yield* byNumber.values();
  }

  /** Removes a request's entry. Returns false if there was none. */
  delete({ client, request }: RequestId): boolean {
    return this.clients.get(client)?.byNumber.delete(request) === true;
  }
}
