/** Events that a node records about its startup, its peers and its own condition. */

import type { Address } from '../base/address';
import { address, counter, listOf, oneOf, text } from '../base/fields';
import { Catalog } from '../base/message';
import { keyField } from '../data/record';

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

export type ConditionEvent =
  | { readonly kind: 'diskStalled' }
  | { readonly kind: 'diskResumed' }
  | { readonly kind: 'keyBlocked'; readonly key: string; readonly reason: string }
  | { readonly kind: 'keyUnblocked'; readonly key: string }
  | { readonly kind: 'ringChangeStalled'; readonly from: readonly Address[] };

/** Recorded by a simulated client when a scan ends. */
export interface ScannedEvent {
  readonly kind: 'scanned';
  readonly ticks: number;
  readonly error: string;
}

const sentence = text(0xffff);

export type ClusterEvent = StartupEvent | PeerFailedEvent | ConditionEvent | ScannedEvent;

export const clusterEvents = Catalog.of<ClusterEvent>({
  startup: { number: 140, fields: { step: oneOf(...STEPS), text: sentence } },
  peerFailed: { number: 141, fields: { address: sentence, rejection: sentence } },
  diskStalled: { number: 145, fields: {} },
  diskResumed: { number: 146, fields: {} },
  keyBlocked: { number: 147, fields: { key: keyField, reason: sentence } },
  keyUnblocked: { number: 148, fields: { key: keyField } },
  ringChangeStalled: { number: 144, fields: { from: listOf(address, 0xffff) } },
  scanned: { number: 149, fields: { ticks: counter, error: sentence } },
});
