/**
 * Translates discovery messages (greetings) to and from the handshake of ringsim 0.2, for rolling
 * upgrades. A 0.2 node exchanges only one request (hello) and one reply (welcome) per connection.
 * It has no session ID, so its boot number is used as one.
 */

import type { Greeting, GreetingReply, Profile } from '../../node/cluster/greeting';
import type { Peer } from '../../node/cluster/identity';
import { suffixOf } from '../../node/cluster/node-numbers';
import { legacyHelloSchema, legacyWelcomeSchema } from '../cluster-schemas';
import { HandshakeError } from './handshake';

/**
 * Builds the first handshake message for a peer that runs version 0.2. Such a peer admits any node
 * that presents the cluster ID, so the ID is included only once this node is an active member.
 */
export function toLegacyHello({ id, host, port, settings, member }: Profile): object {
  const cluster = member?.state === 'active' ? member.cluster : undefined;
  const number = member?.number ?? suffixOf(id);
  return { number, id, host, port, boot: member?.boot ?? 0, cluster, settings };
}

export function fromLegacyHello(json: unknown): Greeting {
  const hello = legacyHelloSchema.parse(json);
  const sender = { ...profileOf(hello, hello.cluster), settings: hello.settings };
  return { sender, sentAt: 0, wantsPeers: true, isListed: false };
}

/**
 * Builds the handshake reply for a peer that runs version 0.2.
 * @throws HandshakeError with the reason for the peer, or Error if the peer should simply retry
 */
export function toLegacyWelcome(peer: Profile, reply: GreetingReply, isAdmitted: boolean): object {
  const { sender, founders, peers, rejection, duplicate } = reply;
  if (sender.member?.state !== 'active') throw new Error('this node is still starting');
  if (rejection !== undefined) throw new HandshakeError(rejection);
  if (duplicate !== undefined || peer.id === sender.id)
    throw new HandshakeError(`another node with the ID ${peer.id} is running`);
  if (founders.length > 1 || peers.some(({ id, number }) => suffixOf(id) !== number)) {
    throw new HandshakeError(
      `this cluster requires a newer version of ringsim; upgrade ${peer.id}`,
    );
  }
  if (peer.member !== undefined && !isAdmitted) {
    throw new HandshakeError(
      `the data directory of ${peer.id} is a stale copy or backup; restart the node with an empty data directory`,
    );
  }
  return { cluster: sender.member.cluster, founder: founders[0], peers };
}

export function fromLegacyWelcome(json: unknown, sentAt: number): GreetingReply {
  const { cluster, founder, peers } = legacyWelcomeSchema.parse(json);
  return { sender: profileOf(peers[0]!, cluster), sentAt, founders: [founder], peers };
}

function profileOf({ id, host, port, number, boot }: Peer, cluster: string | undefined): Profile {
  const profile = { id, host, port, session: boot, settings: {} };
  if (cluster === undefined) return profile;
  return {
    ...profile,
    member: {
      cluster,
      number,
      state: 'active',
      boot,
      history: [],
      restores: 0,
      isRebuilding: false,
    },
  };
}
