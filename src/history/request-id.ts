/** Requests by name. */

import { CLIENTS_MAX } from '../node/address';
import type { RequestId } from '../node/store/store-messages';

/** What maps know a request by. */
export type RequestName = number | string;

/** Names a request among all: by one number where that holds both, as a text takes many times as long to look up. */
export function idOf({ client, request }: RequestId): RequestName {
  const both = request * (CLIENTS_MAX + 1) + client;
  return client <= CLIENTS_MAX && Number.isSafeInteger(both) ? both : `${client} ${request}`;
}
