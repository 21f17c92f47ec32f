/** Events that a node records about its startup, its peers and its own condition. */

import type { Address } from '../../host/base/address';
import { address, counter, listOf, oneOf, optional, text } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import { keyField } from '../../hash-table/data/record';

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
  | { readonly kind: 'rebuildBlocked' }
  | { readonly kind: 'keyBlocked'; readonly key: string; readonly reason: string }
  | { readonly kind: 'keyUnblocked'; readonly key: string }
  | { readonly kind: 'ringChangeStalled'; readonly from: readonly Address[] };

/** Recorded by a simulated client when a scan ends. */
export interface ScannedEvent {
  readonly kind: 'scanned';
  readonly ticks: number;
  readonly error: string;
}

const WORK = [
  'startup',
  'request',
  'write',
  'promise',
  'stream',
  'rebuild',
  'offer',
  'hint',
  'expiry',
  'purge',
  'memory',
] as const;

export interface PendingWork {
  /** `memory` is no work itself, but means that repairs may have to wait for free memory. */
  readonly work: (typeof WORK)[number];
  readonly key?: string | undefined;
}

/** The interval at which the simulator records `workPending` events. */
export const WORK_SAMPLE_TICKS = 500;

const sentence = text(0xffff);

export type ClusterEvent =
  | StartupEvent
  | PeerFailedEvent
  | ConditionEvent
  | ScannedEvent
  | (PendingWork & { readonly kind: 'workPending' });

export const clusterEvents = Catalog.of<ClusterEvent>({
  startup: { number: 140, fields: { step: oneOf(...STEPS), text: sentence } },
  peerFailed: { number: 141, fields: { address: sentence, rejection: sentence } },
  diskStalled: { number: 145, fields: {} },
  diskResumed: { number: 146, fields: {} },
  keyBlocked: { number: 147, fields: { key: keyField, reason: sentence } },
  keyUnblocked: { number: 148, fields: { key: keyField } },
  ringChangeStalled: { number: 144, fields: { from: listOf(address, 0xffff) } },
  rebuildBlocked: { number: 151, fields: {} },
  scanned: { number: 149, fields: { ticks: counter, error: sentence } },
  workPending: { number: 150, fields: { work: oneOf(...WORK), key: optional(keyField) } },
});
