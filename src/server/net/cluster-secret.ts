/** Peer authentication with the shared cluster secret. */

import { truncateInput } from '../../common/input-error';
import { type Challenge, isProof, proofOf } from './challenge';
import { HandshakeError, type HandshakeMessage, type PeerAuthentication } from './handshake';

const MISMATCH = 'the cluster secrets do not match';

export class ClusterSecret implements PeerAuthentication {
  readonly nonceField = 'nonce';

  constructor(private readonly secret: string) {}

  respond(challenge: Challenge): object {
    return { proof: proofOf(this.secret, 'connects', challenge) };
  }

  verifyInitiator(id: string, challenge: Challenge, response: HandshakeMessage | undefined) {
    if (response === undefined)
      throw new HandshakeError(`${truncateInput(id)} has no cluster secret`);
    if (!isProof(response['proof'], this.secret, 'connects', challenge))
      throw new HandshakeError(MISMATCH);
    return proofOf(this.secret, 'accepts', challenge);
  }

  verifyAcceptor(challenge: Challenge, proof: unknown): void {
    if (challenge.nonce === '')
      throw new HandshakeError('this node has a cluster secret, but the peer has none');
    if (!isProof(proof, this.secret, 'accepts', challenge)) throw new HandshakeError(MISMATCH);
  }
}
