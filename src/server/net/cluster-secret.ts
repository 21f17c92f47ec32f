/** Peer authentication with the shared cluster secret. */

import { truncateInput } from '../../common/input-error';
import type { StoredIdentity } from '../../node/cluster/identity';
import { type Challenge, isProof, proofOf } from './challenge';
import { HandshakeError, type HandshakeMessage, type PeerAuthentication } from './handshake';

const MISMATCH = 'the cluster secrets do not match';
const NO_PASSWORD =
  'the cluster has a client password, so a new or empty node needs --password-file or RINGSIM_PASSWORD';

export class ClusterSecret implements PeerAuthentication {
  readonly nonceField = 'nonce';
  private isMember = false;

  constructor(
    private readonly secret: string,
    private readonly hasPassword = false,
  ) {}

  /** Takes the node's identity, at startup and whenever it changes. */
  observe(identity: StoredIdentity | undefined): void {
    this.isMember = identity !== undefined && 'cluster' in identity;
  }

  respond(challenge: Challenge): object {
    return { proof: proofOf(this.secret, 'connects', challenge), password: this.passwordState };
  }

  verifyInitiator(id: string, challenge: Challenge, response: HandshakeMessage | undefined) {
    if (response === undefined)
      throw new HandshakeError(`${truncateInput(id)} has no cluster secret`);
    if (!isProof(response['proof'], this.secret, 'connects', challenge))
      throw new HandshakeError(MISMATCH);
    const states = [this.passwordState, response['password']];
    if (states.includes('set') && states.includes('missing')) throw new HandshakeError(NO_PASSWORD);
    return proofOf(this.secret, 'accepts', challenge);
  }

  verifyAcceptor(challenge: Challenge, proof: unknown): void {
    if (challenge.nonce === '')
      throw new HandshakeError('this node has a cluster secret, but the peer has none');
    if (!isProof(proof, this.secret, 'accepts', challenge)) throw new HandshakeError(MISMATCH);
  }

  /**
   * An empty data directory cannot show that its node had a password, so peers that have one must
   * not fill it. A member may lack one, because the password changes one node at a time.
   */
  private get passwordState(): 'set' | 'missing' | undefined {
    if (this.hasPassword) return 'set';
    return this.isMember ? undefined : 'missing';
  }
}
