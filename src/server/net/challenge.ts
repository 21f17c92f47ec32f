/**
 * Challenge-response proofs of a shared key. The key is never sent, and a proof is valid for only
 * one connection.
 */

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/**
 * Which end of the connection computes a proof. The role is part of the proof, which prevents
 * reflection attacks.
 */
type HandshakeRole = 'connects' | 'accepts';

export interface Challenge {
  readonly socket: Socket;
  /** The initiator's first frame, which includes its nonce. */
  readonly hello: Uint8Array;
  /** The acceptor's nonce; empty if it sent none. */
  readonly nonce: string;
}

const NONCE_BYTES = 16;
const NONCE = /^[0-9a-f]{32}$/;

export function newNonce(): string {
  return randomBytes(NONCE_BYTES).toString('hex');
}

export function isNonce(value: unknown): value is string {
  return typeof value === 'string' && NONCE.test(value);
}

/** Computes the HMAC with which one side proves that it knows a key. */
export function proofOf(key: string, side: HandshakeRole, challenge: Challenge): string {
  const { socket, hello, nonce } = challenge;
  return createHmac('sha256', key)
    .update(`${side} ${nonce} ${channelBinding(socket)} `)
    .update(hello)
    .digest('hex');
}

export function isProof(given: unknown, ...of: Parameters<typeof proofOf>): boolean {
  const proof = Buffer.from(proofOf(...of));
  const other = Buffer.from(typeof given === 'string' ? given : '');
  return other.length === proof.length && timingSafeEqual(other, proof);
}

/**
 * Returns a value unique to this TLS connection (channel binding). A man in the middle has two
 * connections with different values, so it cannot relay an authentication proof between them.
 */
function channelBinding(socket: Socket): string {
  if (!(socket instanceof TLSSocket)) return '';
  return socket
    .exportKeyingMaterial(32, 'EXPORTER-ringsim-secret', Buffer.alloc(0))
    .toString('hex');
}
