/**
 * What two nodes say of themselves when one connects to the other, before any message. Where the cluster has a secret,
 * each proves between greeting and answer that it knows it.
 */

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { shortened } from '../scenario/input-error';
import { FrameReader, frameOf } from './frames';
import { isNonce, newNonce, type Secret } from './secret';

/** Begins a connection between nodes: no client of Redis begins so. */
export const NODE_MARK = Buffer.from('\0ringsim');
/** Whoever is greeted has so long to answer. */
const GREETING_MS = 10_000;
/** Characters of a reason that another node gives. */
const REASON_MAX = 200;

const OTHER_SECRET = 'it has another secret';

/** The other node does not take this one, or this one not the other: the message says why. */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** Why two nodes do not talk, where that is for good; undefined for what may be better soon, as a node that is down. */
export function refusalIn(socket: Socket, error: Error): string | undefined {
  if (error instanceof Refused) return error.message;
  if (!(socket instanceof TLSSocket)) return undefined;
  // It is the code of what is wrong with the certificate, whatever its type says.
  const isOfCertificate =
    String(socket.authorizationError) === (error as NodeJS.ErrnoException).code;
  return isOfCertificate ? `its certificate is refused: ${error.message}` : undefined;
}

type Said = Readonly<Record<string, unknown>>;

export function say(socket: Socket, said: object): void {
  socket.write(frameOf(bytesOf(said)));
}

function bytesOf(said: object): Buffer {
  return Buffer.from(JSON.stringify(said));
}

/** @throws Error for what is no greeting, and Refused with the reason that the other node gave */
function heard(bytes: Buffer): Said {
  const said = (JSON.parse(bytes.toString()) ?? {}) as Said;
  const { refused } = said;
  if (typeof refused === 'string') throw new Refused(refused.slice(0, REASON_MAX));
  return said;
}

/**
 * Sends the hello, and calls `onReply` with each frame from the authenticated peer. Invalid input, or an exception from
 * `onReply`, closes the connection. The socket's error is a Refused if there is a reason to report.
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
      if (!isNonce(said['nonce'])) throw new Refused('it has no secret, and this node has one');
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
  // Who cannot be reached is tried again.
  socket.on('error', () => socket.destroy());
  socket.on('close', () => {
    clearTimeout(patience);
  });
}

/**
 * The side of the greeting that is greeted. It proves its secret last: a proof is something to try guesses on, and anybody
 * may connect.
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
   * Takes what the other node says.
   * @returns who it is, once that is proven
   * @throws Error for what is no greeting, and Refused where there is a reason to tell
   */
  take(bytes: Buffer): Said | undefined {
    const { socket, secret, nonce, greeting, hello } = this;
    const said = heard(bytes);
    if (greeting !== undefined && secret !== undefined) {
      if (secret.isProven(said['proof'], 'connects', socket, greeting, nonce)) return hello;
      throw new Refused(OTHER_SECRET);
    }
    const { id } = said;
    if (typeof id !== 'string') throw new Error('no greeting of a node');
    if (secret === undefined) return said;
    if (!isNonce(said['nonce'])) throw new Refused(`${shortened(id)} has no secret`);
    this.greeting = Buffer.from(bytes);
    this.hello = said;
    say(socket, { nonce });
    return undefined;
  }

  /** Answers the greeting. */
  welcome(welcome: object): void {
    const { socket, secret, nonce, greeting } = this;
    const proof = greeting && secret?.proof('accepts', socket, greeting, nonce);
    say(socket, { ...welcome, proof });
  }
}
