/** TLS, for clients and among nodes. */

import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, createServer, type Server, TLSSocket } from 'node:tls';
import type { Contact } from '../node/cluster/identity';

/** Texts in PEM. */
export interface Certificates {
  readonly cert: Uint8Array;
  readonly key: Uint8Array;
  /** Who has to have signed the certificates of nodes; unless given they are not looked at. */
  readonly ca?: Uint8Array | undefined;
}

export type { Contact };

const HANDSHAKE_MS = 10_000;

/** Makes TLS of the connections that it is given as `connection`, which is how it needs no port of its own. */
export function tlsServer(
  { cert, key, ca }: Certificates,
  onSocket: (socket: TLSSocket) => void,
  handshakeTimeout = HANDSHAKE_MS,
): Server {
  const pems = { cert: Buffer.from(cert), key: Buffer.from(key), ca: ca && Buffer.from(ca) };
  // Clients need no certificate: they give a password.
  const asked = { requestCert: ca !== undefined, rejectUnauthorized: false };
  const server = createServer({ ...pems, ...asked, handshakeTimeout }, onSocket);
  // Node.js reports a handshake timeout but leaves the connection open.
  return server.on('tlsClientError', (_, socket) => socket.destroy());
}

/** The name to send as SNI, which TLS proxies route by. SNI cannot carry an IP address. */
export function serverNameOf(host: string): string | undefined {
  return isIP(host) === 0 ? host : undefined;
}

/** Connects to another node. */
export function connectTo({ host, port }: Contact, certificates?: Certificates): Socket {
  if (certificates === undefined) return connect({ host, port, noDelay: true });
  const { cert, key, ca } = certificates;
  return connectTls({
    host,
    port,
    servername: serverNameOf(host),
    cert: Buffer.from(cert),
    key: Buffer.from(key),
    ca: ca && Buffer.from(ca),
    rejectUnauthorized: ca !== undefined,
    // What nodes prove to each other is bound to the connection, which older versions cannot promise.
    minVersion: 'TLSv1.3',
  }).setNoDelay(true);
}

/** Whether the node that has connected has shown a certificate that it has to have. */
export function isTrusted(socket: Socket, certificates: Certificates | undefined): boolean {
  if (certificates?.ca === undefined) return true;
  return socket instanceof TLSSocket && socket.authorized;
}
