/** Opens a client's TCP or TLS connection to a node. */

import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { sharedLookup } from '../net/shared-lookup';
import { type Contact, serverNameOf } from '../net/tls';

export interface TlsOptions {
  /** The PEM-encoded CA certificate that verifies the server; by default, the system's CAs. */
  readonly ca?: Buffer | undefined;
}

export const CONNECTION_REFUSED = 'connection refused';
export const CONNECTION_LOST = 'connection lost';
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: CONNECTION_REFUSED,
  ECONNRESET: CONNECTION_LOST,
  EPIPE: CONNECTION_LOST,
  ENOTFOUND: 'host not found',
};

const defaultLookup = sharedLookup();

/** @param tls undefined for a plain TCP connection */
export function openSocket(
  { host, port }: Contact,
  tls: TlsOptions | undefined,
  lookup = defaultLookup,
): Socket {
  if (tls === undefined) return connect({ host, port, lookup, noDelay: true });
  const servername = serverNameOf(host);
  return connectTls({ host, port, lookup, ca: tls.ca, servername }).setNoDelay(true);
}

export function describeSocketError(error: NodeJS.ErrnoException): string {
  return REASONS[error.code ?? ''] ?? error.message;
}
