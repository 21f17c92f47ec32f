/**
 * The handshake that starts a peer connection. The initiator sends a hello, and the acceptor
 * replies with a welcome. If the cluster has a secret, both sides also prove that they know it.
 */

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { shortened } from '../scenario/input-error';
import { FrameReader, frameOf } from './frames';
import { isNonce, newNonce, type Secret } from './secret';

/** The first bytes of a peer connection. No Redis request starts with them. */
export const NODE_MARK = Buffer.from('\0ringsim');
/** Time limit for the acceptor to complete the handshake. */
const GREETING_MS = 10_000;
/** Maximum length of a rejection reason received from a peer. */
const REASON_MAX = 200;

const OTHER_SECRET = 'the cluster secrets do not match';

/** One side rejected the handshake. The message gives the reason. */
export class Refused extends Error {
  override readonly name = 'HandshakeError';
}

/**
 * Returns the reason for a permanent handshake failure, or undefined for a transient error such as
 * a peer being down.
 */
export function refusalIn(socket: Socket, error: Error): string | undefined {
  if (error instanceof Refused) return error.message;
  if (!(socket instanceof TLSSocket)) return undefined;
  // Despite its declared type, `authorizationError` holds the code of the certificate error.
  const isOfCertificate =
    String(socket.authorizationError) === (error as NodeJS.ErrnoException).code;
  return isOfCertificate ? `the peer's certificate was rejected: ${error.message}` : undefined;
}

type Said = Readonly<Record<string, unknown>>;

export function say(socket: Socket, said: object): void {
  socket.write(frameOf(bytesOf(said)));
}

function bytesOf(said: object): Buffer {
  return Buffer.from(JSON.stringify(said));
}

/** @throws Error if the frame is not JSON, or HandshakeError if it is a rejection from the peer */
function heard(bytes: Buffer): Said {
  const said = (JSON.parse(bytes.toString()) ?? {}) as Said;
  const { refused } = said;
  if (typeof refused === 'string') throw new Refused(refused.slice(0, REASON_MAX));
  return said;
}

/**
 * Sends the hello, and calls `onReply` with each frame from the authenticated peer. Invalid input, or an exception from
 * `onReply`, closes the connection. The socket's error is a HandshakeError if there is a reason to
 * report.
 */
export function greet(
  socket: Socket,
  hello: object,
  secret: Secret | undefined,
  onReply: (reply: Said) => void,
): void {
  const reader = new FrameReader();
  const greeting = bytesOf(secret === undefined ? hello : { ...hello, nonce: newNonce() });
  let nonce: string | undefined;
  let isAuthenticated = false;
  const onFrame = (bytes: Buffer) => {
    const said = heard(bytes);
    if (secret !== undefined && nonce === undefined) {
      if (!isNonce(said['nonce']))
        throw new Refused('this node has a cluster secret, but the peer has none');
      nonce = said['nonce'];
      say(socket, { proof: secret.proof('connects', socket, greeting, nonce) });
      return;
    }
    if (
      !isAuthenticated &&
      secret?.isProven(said['proof'], 'accepts', socket, greeting, nonce!) === false
    ) {
      throw new Refused(OTHER_SECRET);
    }
    clearTimeout(patience);
    isAuthenticated = true;
    onReply(said);
  };
  const patience = setTimeout(() => socket.destroy(), GREETING_MS);
  socket.write(Buffer.concat([NODE_MARK, frameOf(greeting)]));
  socket.on('data', (piece) => {
    try {
      if (!reader.read(piece, onFrame)) socket.destroy();
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
  // The node retries unreachable peers, so closing the socket is enough.
  socket.on('error', () => socket.destroy());
  socket.on('close', () => {
    clearTimeout(patience);
  });
}

/**
 * The acceptor's side of the handshake. It sends its proof last, because anyone can connect, and a
 * proof allows offline guessing of the secret.
 */
export class Greeted {
  private greeting: Buffer | undefined;
  private hello: Said | undefined;
  private readonly nonce = newNonce();

  constructor(
    private readonly socket: Socket,
    private readonly secret: Secret | undefined,
  ) {}

  /**
   * Processes one handshake frame from the initiator.
   * @returns the initiator's hello once it is authenticated, and undefined before that
   * @throws Error for an invalid frame, or HandshakeError if there is a reason to send to the peer
   */
  take(bytes: Buffer): Said | undefined {
    const { socket, secret, nonce, greeting, hello } = this;
    const said = heard(bytes);
    if (greeting !== undefined && secret !== undefined) {
      if (secret.isProven(said['proof'], 'connects', socket, greeting, nonce)) return hello;
      throw new Refused(OTHER_SECRET);
    }
    const { id } = said;
    if (typeof id !== 'string') throw new Error('invalid hello: missing node ID');
    if (secret === undefined) return said;
    if (!isNonce(said['nonce'])) throw new Refused(`${shortened(id)} has no cluster secret`);
    this.greeting = Buffer.from(bytes);
    this.hello = said;
    say(socket, { nonce });
    return undefined;
  }

  /** Completes the handshake by sending the welcome and this side's proof. */
  welcome(welcome: object): void {
    const { socket, secret, nonce, greeting } = this;
    const proof = greeting && secret?.proof('accepts', socket, greeting, nonce);
    say(socket, { ...welcome, proof });
  }
}
