/** TLS for client and peer connections. */

import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import {
  checkServerIdentity,
  connect as connectTls,
  createServer,
  type Server,
  TLSSocket,
} from 'node:tls';
import type { Contact } from '../../host/base/contact';

/**
 * The node's PEM-encoded TLS credentials. A renewal replaces every field with a new array, so read
 * them for each new connection.
 */
export interface Certificates {
  readonly cert: Uint8Array;
  readonly key: Uint8Array;
  /** The CA that must have signed peer certificates. If omitted, they are not verified. */
  readonly ca?: Uint8Array | undefined;
}

export interface CertificateStatus {
  /** When the certificate (`cert`) and the CA (`ca`) expire, for those that are in use. */
  expiries(): readonly (readonly [file: string, unixMs: number])[];
  healthProblem(): string | undefined;
}

export type { Contact };

const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Returns a getter for the result of `create`, which runs again after each renewal. */
export function perRenewal<T>(certificates: Certificates | undefined, create: () => T): () => T {
  let cert = certificates?.cert;
  let current = create();
  return () => {
    if (cert !== certificates?.cert) {
      current = create();
      cert = certificates?.cert;
    }
    return current;
  };
}

/** Creates a TLS server that does not listen itself: pass it sockets by emitting `connection`. */
export function createTlsServer(
  { cert, key, ca }: Certificates,
  onSocket: (socket: TLSSocket) => void,
  handshakeTimeout = HANDSHAKE_TIMEOUT_MS,
): Server {
  const pems = { cert: Buffer.from(cert), key: Buffer.from(key), ca: ca && Buffer.from(ca) };
  // Clients authenticate with a password, so they need no certificate.
  const clientAuth = { requestCert: ca !== undefined, rejectUnauthorized: false };
  const server = createServer({ ...pems, ...clientAuth, handshakeTimeout }, onSocket);
  // Node.js reports a handshake timeout but leaves the connection open.
  return server.on('tlsClientError', (_, socket) => socket.destroy());
}

/** The name to send as SNI, which TLS proxies route by. SNI cannot carry an IP address. */
export function serverNameOf(host: string): string | undefined {
  return isIP(host) === 0 ? host : undefined;
}

export interface NameOptions {
  readonly lookup?: LookupFunction;
  /** DNS names that resolve to the host. The peer's certificate may match one of them instead. */
  readonly aliases?: readonly string[];
}

/** Connects to another node. */
export function connectToPeer(
  { host, port }: Contact,
  certificates?: Certificates,
  { lookup, aliases = [] }: NameOptions = {},
): Socket {
  if (certificates === undefined) return connect({ host, port, lookup, noDelay: true });
  const { cert, key, ca } = certificates;
  return connectTls({
    host,
    port,
    lookup,
    servername: serverNameOf(host),
    checkServerIdentity: (name, peer) =>
      aliases.some((alias) => checkServerIdentity(alias, peer) === undefined)
        ? undefined
        : checkServerIdentity(name, peer),
    cert: Buffer.from(cert),
    key: Buffer.from(key),
    ca: ca && Buffer.from(ca),
    rejectUnauthorized: ca !== undefined,
    // The handshake proofs are bound to exported keying material, which older TLS versions do not
    // guarantee to be unique to a connection.
    minVersion: 'TLSv1.3',
  }).setNoDelay(true);
}

/** Returns why an inbound peer's certificate is unacceptable. Without a CA, any is accepted. */
export function findCertificateProblem(
  socket: Socket,
  certificates: Certificates | undefined,
): string | undefined {
  if (certificates?.ca === undefined) return undefined;
  if (!(socket instanceof TLSSocket) || socket.getPeerX509Certificate() === undefined)
    return 'the node sent none';
  if (socket.authorized) return undefined;
  // Despite its declared type, `authorizationError` holds the code of the certificate error.
  const code = String(socket.authorizationError);
  return describeCertificateError({ code, message: code }, 'clientAuth');
}

/**
 * Returns OpenSSL's error code for a chain, if any. Node.js verifies chains only in handshakes, so
 * this runs one in memory. With a CA, it verifies both directions, as peers do.
 */
export function verifyChain(pems: Certificates): Promise<string | undefined> {
  const [socket, serverSocket] = duplexPair();
  const options = { socket, rejectUnauthorized: false, checkServerIdentity: () => undefined };
  const client = connectTls({ ...(pems as Record<keyof Certificates, Buffer>), ...options });
  return new Promise<string | undefined>((resolve, reject) => {
    client.on('error', reject);
    createTlsServer(pems, (server) => {
      server.on('error', reject);
      const failed = (pems.ca ? [client, server] : [client]).find((end) => !end.authorized);
      resolve(failed && String(failed.authorizationError));
    }).emit('connection', serverSocket);
  }).finally(() => client.destroy());
}

const NOT_SIGNED = 'it is not signed by the CA in --tls-ca';
const CERTIFICATE_ERRORS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'it or its CA has expired; renew it',
  CERT_NOT_YET_VALID: 'it or its CA is not valid yet; check the clocks',
  CERT_SIGNATURE_FAILURE: NOT_SIGNED,
  DEPTH_ZERO_SELF_SIGNED_CERT: NOT_SIGNED,
  SELF_SIGNED_CERT_IN_CHAIN: NOT_SIGNED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: NOT_SIGNED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: `${NOT_SIGNED}, or an intermediate certificate is missing`,
};

/** @param usage the extended key usage that the certificate needs on this connection */
export function describeCertificateError(
  { code = '', message }: { readonly code?: string | undefined; readonly message: string },
  usage: 'clientAuth' | 'serverAuth',
): string {
  if (code !== 'INVALID_PURPOSE') return CERTIFICATE_ERRORS[code] ?? message;
  return `its key usage does not allow ${usage}; a node needs both serverAuth and clientAuth`;
}
