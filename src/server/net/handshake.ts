/**
 * The handshake that starts a peer connection. The initiator sends a hello, and the acceptor
 * replies with a welcome. If the cluster has a secret, both sides also prove that they know it.
 */

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { truncateInput } from '../../common/input-error';
import { FrameReader, encodeFrame } from './frames';
import { isNonce, newNonce, type ClusterSecret } from './cluster-secret';

/** The first bytes of a peer connection. No Redis request starts with them. */
export const MAGIC_BYTES = Buffer.from('\0ringsim');
/** How long the connecting node waits for the peer to complete the handshake. */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Maximum length of a rejection reason received from a peer. */
const REASON_LENGTH_MAX = 200;

const SECRET_MISMATCH = 'the cluster secrets do not match';

/** One side rejected the handshake. The message gives the reason. */
export class HandshakeError extends Error {
  override readonly name = 'HandshakeError';
}

/**
 * Returns the reason for a permanent handshake failure, or undefined for a transient error such as
 * a peer being down.
 */
export function rejectionReason(socket: Socket, error: Error): string | undefined {
  if (error instanceof HandshakeError) return error.message;
  if (!(socket instanceof TLSSocket)) return undefined;
  // Despite its declared type, `authorizationError` holds the code of the certificate error.
  const isCertificateError =
    String(socket.authorizationError) === (error as NodeJS.ErrnoException).code;
  return isCertificateError ? `the peer's certificate was rejected: ${error.message}` : undefined;
}

type HandshakeMessage = Readonly<Record<string, unknown>>;

export function sendJson(socket: Socket, message: object): void {
  socket.write(encodeFrame(encodeJson(message)));
}

function encodeJson(message: object): Buffer {
  return Buffer.from(JSON.stringify(message));
}

/** @throws Error if the frame is not JSON, or HandshakeError if it is a rejection from the peer */
function parseHandshakeFrame(bytes: Buffer): HandshakeMessage {
  const message = (JSON.parse(bytes.toString()) ?? {}) as HandshakeMessage;
  const { refused } = message;
  if (typeof refused === 'string') throw new HandshakeError(refused.slice(0, REASON_LENGTH_MAX));
  return message;
}

/**
 * Performs the connecting side of the handshake, and then calls `onReply` with each frame from the
 * authenticated peer. Destroys the socket if the input is invalid or `onReply` throws. If either
 * side rejects the handshake, the socket emits a HandshakeError with the reason.
 */
export function initiateHandshake(
  socket: Socket,
  hello: object,
  secret: ClusterSecret | undefined,
  onReply: (reply: HandshakeMessage) => void,
): void {
  const reader = new FrameReader();
  const helloBytes = encodeJson(secret === undefined ? hello : { ...hello, nonce: newNonce() });
  let nonce: string | undefined;
  let isAuthenticated = false;
  const onFrame = (bytes: Buffer) => {
    const message = parseHandshakeFrame(bytes);
    if (secret !== undefined && nonce === undefined) {
      if (!isNonce(message['nonce']))
        throw new HandshakeError('this node has a cluster secret, but the peer has none');
      nonce = message['nonce'];
      sendJson(socket, { proof: secret.proof('connects', socket, helloBytes, nonce) });
      return;
    }
    if (
      !isAuthenticated &&
      secret?.verifyProof(message['proof'], 'accepts', socket, helloBytes, nonce!) === false
    ) {
      throw new HandshakeError(SECRET_MISMATCH);
    }
    clearTimeout(timer);
    isAuthenticated = true;
    onReply(message);
  };
  const timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
  socket.write(Buffer.concat([MAGIC_BYTES, encodeFrame(helloBytes)]));
  socket.on('data', (chunk) => {
    try {
      if (!reader.read(chunk, onFrame)) socket.destroy();
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
  // The node retries unreachable peers, so closing the socket is enough.
  socket.on('error', () => socket.destroy());
  socket.on('close', () => {
    clearTimeout(timer);
  });
}

/**
 * The accepting side of the handshake. It proves that it knows the cluster secret only after the
 * initiator has done so. Otherwise, anyone could connect, obtain a proof and guess the secret
 * offline.
 */
export class InboundHandshake {
  private helloBytes: Buffer | undefined;
  private hello: HandshakeMessage | undefined;
  private readonly nonce = newNonce();

  constructor(
    private readonly socket: Socket,
    private readonly secret: ClusterSecret | undefined,
  ) {}

  /**
   * Processes one handshake frame from the initiator.
   * @returns the initiator's hello once it is authenticated, and undefined before that
   * @throws Error for an invalid frame, or HandshakeError if there is a reason to send to the peer
   */
  onFrame(bytes: Buffer): HandshakeMessage | undefined {
    const { socket, secret, nonce, helloBytes, hello } = this;
    const message = parseHandshakeFrame(bytes);
    if (helloBytes !== undefined && secret !== undefined) {
      if (secret.verifyProof(message['proof'], 'connects', socket, helloBytes, nonce)) return hello;
      throw new HandshakeError(SECRET_MISMATCH);
    }
    const { id } = message;
    if (typeof id !== 'string') throw new Error('invalid hello: missing node ID');
    if (secret === undefined) return message;
    if (!isNonce(message['nonce']))
      throw new HandshakeError(`${truncateInput(id)} has no cluster secret`);
    this.helloBytes = Buffer.from(bytes);
    this.hello = message;
    sendJson(socket, { nonce });
    return undefined;
  }

  /**
   * Completes the handshake by sending the reply and, if there is a cluster secret, proof of
   * knowing it.
   */
  welcome(welcome: object): void {
    const { socket, secret, nonce, helloBytes } = this;
    const proof = helloBytes && secret?.proof('accepts', socket, helloBytes, nonce);
    sendJson(socket, { ...welcome, proof });
  }
}
