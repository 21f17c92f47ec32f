/**
 * The handshake that starts a peer connection. The initiator sends a hello, and the acceptor
 * replies with a welcome. If the cluster has a secret or a password, both sides also prove that
 * they know it.
 */

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { describeCertificateError } from './tls';
import { FrameReader, encodeFrame } from './frames';
import { type Challenge, isNonce, newNonce } from './challenge';

/** The first bytes of a peer connection. No Redis request starts with them. */
export const MAGIC_BYTES = Buffer.from('\0ringsim');
/** How long the connecting node waits for the peer to complete the handshake. */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Maximum length of a rejection reason received from a peer. */
const REASON_LENGTH_MAX = 200;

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
  return isCertificateError
    ? `the peer's certificate was rejected: ${describeCertificateError(error, 'serverAuth')}`
    : undefined;
}

export type HandshakeMessage = Readonly<Record<string, unknown>>;

/** How peers prove to each other that they may belong to the same cluster. */
export interface PeerAuthentication {
  /** The field of the hello that holds the initiator's nonce, and so asks for a challenge. */
  readonly nonceField: string;
  /** Returns the initiator's response to the challenge. */
  respond(challenge: Challenge): object;
  /**
   * Checks the initiator, and returns the acceptor's proof.
   * @param response undefined if the initiator did not ask for a challenge
   * @throws HandshakeError
   */
  verifyInitiator(
    id: string,
    challenge: Challenge,
    response: HandshakeMessage | undefined,
  ): string | undefined;
  /** @throws HandshakeError */
  verifyAcceptor(challenge: Challenge, proof: unknown): void;
}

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
  authentication: PeerAuthentication | undefined,
  onReply: (reply: HandshakeMessage) => void,
): void {
  const reader = new FrameReader();
  const request = authentication && { [authentication.nonceField]: newNonce() };
  const helloBytes = encodeJson({ ...hello, ...request });
  const challenge = { socket, hello: helloBytes, nonce: '' };
  let isAuthenticated = false;
  const onFrame = (bytes: Buffer) => {
    const message = parseHandshakeFrame(bytes);
    if (authentication !== undefined && !isAuthenticated) {
      if (challenge.nonce === '' && isNonce(message['nonce'])) {
        challenge.nonce = message['nonce'];
        sendJson(socket, authentication.respond(challenge));
        return;
      }
      authentication.verifyAcceptor(challenge, message['proof']);
    }
    clearTimeout(timer);
    isAuthenticated = true;
    onReply(message);
  };
  const timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
  socket.write(Buffer.concat([MAGIC_BYTES, encodeFrame(helloBytes)]));
  socket.on('data', (chunk: Buffer) => {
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
 * The accepting side of the handshake. It proves that it knows the key only after the initiator has
 * done so. Otherwise, anyone could connect, obtain a proof and guess the key offline.
 */
export class InboundHandshake {
  /** Set while the initiator's response to the challenge is outstanding. */
  private pending: { id: string; hello: HandshakeMessage; challenge: Challenge } | undefined;
  private proof: string | undefined;

  constructor(
    private readonly socket: Socket,
    private readonly authentication: PeerAuthentication | undefined,
  ) {}

  /**
   * Processes one handshake frame from the initiator.
   * @returns the initiator's hello once it is authenticated, and undefined before that
   * @throws Error for an invalid frame, or HandshakeError if there is a reason to send to the peer
   */
  onFrame(bytes: Buffer): HandshakeMessage | undefined {
    const { socket, authentication, pending } = this;
    const message = parseHandshakeFrame(bytes);
    if (pending !== undefined) {
      this.proof = authentication?.verifyInitiator(pending.id, pending.challenge, message);
      return pending.hello;
    }
    const { id } = message;
    if (typeof id !== 'string') throw new Error('invalid hello: missing node ID');
    if (authentication === undefined) return message;
    const challenge = { socket, hello: Buffer.from(bytes), nonce: newNonce() };
    if (!isNonce(message[authentication.nonceField])) {
      authentication.verifyInitiator(id, challenge, undefined);
      return message;
    }
    this.pending = { id, hello: message, challenge };
    sendJson(socket, { nonce: challenge.nonce });
    return undefined;
  }

  /** Completes the handshake by sending the reply and this side's proof, if there is one. */
  welcome(welcome: object): void {
    sendJson(this.socket, { ...welcome, proof: this.proof });
  }
}
