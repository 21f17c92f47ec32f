/** Tells the requests that a node makes for itself from those of clients. */

import { FIRST_INTERNAL_CLIENT } from '../hash-table/messages/request-numbers';

/** Whether a client ID belongs to the reads and puts with which an atomic store executes commands. */
export function isInternalClient(client: number): boolean {
  return client >= FIRST_INTERNAL_CLIENT;
}
