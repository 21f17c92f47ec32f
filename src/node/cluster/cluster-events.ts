/** Events that a node records while it joins a cluster and connects to its peers. */

import { oneOf, text } from '../base/fields';
import { Catalog } from '../base/message';

const STEPS = [
  'waiting',
  'created',
  'joined',
  'rolledBack',
  'reset',
  'restored',
  'halted',
] as const;

export interface StartupEvent {
  readonly kind: 'startup';
  readonly step: (typeof STEPS)[number];
  readonly text: string;
}

export interface PeerFailedEvent {
  readonly kind: 'peerFailed';
  readonly address: string;
  /** Why the peer rejected the connection, or an empty string if it did not respond. */
  readonly rejection: string;
}

const sentence = text(0xffff);

export const clusterEvents = Catalog.of<StartupEvent | PeerFailedEvent>({
  startup: { number: 140, fields: { step: oneOf(...STEPS), text: sentence } },
  peerFailed: { number: 141, fields: { address: sentence, rejection: sentence } },
});
