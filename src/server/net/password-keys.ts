/**
 * Peer authentication for nodes that have no cluster secret, with a key derived from the password.
 *
 * Nodes are restarted one at a time, so a node whose key has changed still accepts its previous
 * keys from the members that it knows. It retires them once every member has connected with the
 * current key. Having no key counts as a key, so the same rule covers setting a password and
 * removing it.
 */

import type { Socket } from 'node:net';
import { truncateInput } from '../../common/input-error';
import type { Peer, StoredIdentity } from '../../node/cluster/identity';
import { type Challenge, isProof, proofOf } from './challenge';
import { HandshakeError, type HandshakeMessage, type PeerAuthentication } from './handshake';

/** The key of a node that has no password. Anyone can present it. */
export const NO_KEY = '';

export class PasswordKeys implements PeerAuthentication {
  /** Nodes with a secret do not mistake this field for theirs. */
  readonly nonceField = 'passwordNonce';
  /** Resolves once `onRetired` has finished, if it was called. */
  retirement: Promise<void> | undefined;
  /** The IDs of the peers whose latest handshake used the current key. */
  private readonly upToDate = new Set<string>();
  /** The open connections that were authenticated with a previous key. */
  private readonly outdated = new Set<Socket>();
  private peers: readonly Peer[] = [];

  /** @param keys the current key, and then the previous ones */
  constructor(
    private keys: readonly string[],
    private readonly onRetired: () => Promise<void>,
  ) {}

  /** The IDs of the members that keep the previous keys from being retired. */
  get awaited(): string[] {
    if (this.keys.length === 1) return [];
    const present = this.peers.filter(({ hasLeft }) => hasLeft !== true);
    return present.map(({ id }) => id).filter((id) => !this.upToDate.has(id));
  }

  /** Takes the members from the node's identity, at startup and whenever it changes. */
  observe(identity: StoredIdentity | undefined): void {
    this.peers = identity !== undefined && 'cluster' in identity ? identity.peers : [];
    this.retireIfReady();
  }

  respond(challenge: Challenge): object {
    return { proofs: this.keys.map((key) => proofOf(key, 'connects', challenge)) };
  }

  verifyInitiator(id: string, challenge: Challenge, response: HandshakeMessage | undefined) {
    const proofs: unknown[] = Array.isArray(response?.['proofs']) ? response['proofs'] : [];
    const isProven = (key: string, proof: unknown) => isProof(proof, key, 'connects', challenge);
    const isMember = this.peers.some((peer) => peer.id === id);
    const accepted = isMember ? this.keys : this.keys.slice(0, 1);
    const key = accepted.find((each) => each === NO_KEY || proofs.some((p) => isProven(each, p)));
    if (key === undefined) throw mismatch(truncateInput(id), response !== undefined);
    this.track(challenge.socket, key);
    // The first proof is for the peer's own current key.
    const current = this.keys[0]!;
    const isUpToDate = response === undefined ? current === NO_KEY : isProven(current, proofs[0]);
    if (isUpToDate) this.upToDate.add(id);
    else this.upToDate.delete(id);
    this.retireIfReady();
    // Prove only a key that the peer has proven, so that it learns nothing about the others.
    const shared = accepted.find((each) => proofs.some((proof) => isProven(each, proof)));
    return shared === undefined ? undefined : proofOf(shared, 'accepts', challenge);
  }

  verifyAcceptor(challenge: Challenge, proof: unknown): void {
    const key = this.keys.find(
      (each) => each === NO_KEY || isProof(proof, each, 'accepts', challenge),
    );
    if (key === undefined) throw mismatch('the peer', challenge.nonce !== '');
    this.track(challenge.socket, key);
  }

  private track(socket: Socket, key: string): void {
    if (key === this.keys[0]) return;
    this.outdated.add(socket);
    socket.once('close', () => this.outdated.delete(socket));
  }

  private retireIfReady(): void {
    if (this.keys.length === 1 || this.awaited.length > 0) return;
    this.keys = this.keys.slice(0, 1);
    for (const socket of this.outdated) socket.destroy();
    this.retirement = this.onRetired();
  }
}

function mismatch(peer: string, hasPassword: boolean): HandshakeError {
  return new HandshakeError(
    hasPassword
      ? 'the passwords do not match; nodes without a cluster secret need the same password'
      : `${peer} did not prove the password; all nodes need the same password, cluster secret and version`,
  );
}
