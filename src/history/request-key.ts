import { CLIENTS_MAX } from '../host/base/address';
import type { RequestId } from '../hash-table/messages/store-messages';

/** A map key that uniquely identifies a request. */
export type RequestKey = number | string;

/**
 * Packs the client and request numbers into one integer if they fit, because string keys are much
 * slower to look up.
 */
export function requestKey({ client, request }: RequestId): RequestKey {
  const both = request * (CLIENTS_MAX + 1) + client;
  return client <= CLIENTS_MAX && Number.isSafeInteger(both) ? both : `${client} ${request}`;
}
