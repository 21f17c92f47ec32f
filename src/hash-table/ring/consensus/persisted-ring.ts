/**
 * Serializes the ring state for storage. The stored form is the wire encoding, as a Latin-1 string.
 */

import { oneOf, optional } from '../../../host/base/fields';
import { Catalog } from '../../../host/base/message';
import { INTERNAL_KEY_PREFIX } from '../../data/record';
import type { Vote } from './paxos';
import {
  ballot,
  forced,
  proposal,
  ringMessages,
  type RingStateMessage,
  unforcedStateFields,
} from './ring-messages';
import { type ForcedChange, forcedLeavers, type RingState, withoutUnusedZones } from './ring-state';

export const RING_KEY = `${INTERNAL_KEY_PREFIX}ring`;

/** The ring state that must survive a restart. */
export interface PersistedRing {
  /** The newest ring state that this node knows Paxos has decided. */
  readonly state: RingState;
  /** This node's acceptor state for the next epoch. */
  readonly vote: Vote<RingState>;
  /**
   * Whether this node may vote on ring changes. After losing its storage it may not, because it may
   * have forgotten earlier Paxos promises.
   */
  readonly isVoter: boolean;
}

interface PersistedFields extends Omit<RingState, 'forced'>, Vote<RingState> {
  readonly voter: 'yes' | 'no';
}

type PersistedMessage = PersistedFields &
  ({ readonly kind: 'kept' } | { readonly kind: 'keptForced'; readonly forced: ForcedChange });

const persistedFields = {
  ...unforcedStateFields,
  voter: oneOf('yes', 'no'),
  promised: ballot,
  accepted: optional(proposal),
};

const persistedCatalog = Catalog.of<PersistedMessage>({
  kept: { number: 1, fields: persistedFields },
  keptForced: { number: 2, fields: { forced, ...persistedFields } },
});

export function encodePersistedRing({ state, vote, isVoter }: PersistedRing): string {
  const voter = isVoter ? 'yes' : 'no';
  const kind = state.forced === undefined ? 'kept' : 'keptForced';
  return textOf(persistedCatalog.encode({ kind, ...state, ...vote, voter } as PersistedMessage));
}

/** Decodes a stored ring state. Returns undefined for invalid input, such as a corrupt record. */
export function decodePersistedRing(text: string): PersistedRing | undefined {
  const read = persistedCatalog.decode(bytesOf(text)) as PersistedMessage | undefined;
  if (read === undefined) return undefined;
  const { kind: _, voter, promised, accepted, ...state } = read;
  return { state, vote: { promised, accepted }, isVoter: voter === 'yes' };
}

/**
 * Returns a string that identifies the current and next ring of a state. Queued changes and Paxos
 * votes do not affect it. `decodeVersionName` is the inverse.
 */
export function encodeVersionName(state: RingState): string {
  const { since, moving, replacing } = state;
  const [member] = moving;
  const removed = forcedLeavers(state);
  const now: RingStateMessage = {
    kind: 'ringState',
    ...withoutUnusedZones({ ...state, moving: moving.slice(0, 1) }),
    epoch: since,
    coordinator: 1,
    boot: 0,
    replacing: replacing.filter(({ node }) => node === member),
    forced: removed.length === 0 ? undefined : { epoch: since, removed },
  };
  return textOf(ringMessages.encode(now));
}

export function decodeVersionName(name: string): RingState | undefined {
  const read = ringMessages.decode(bytesOf(name)) as RingStateMessage | undefined;
  if (read?.kind !== 'ringState') return undefined;
  const { kind: _, ...state } = read;
  return state;
}

function textOf(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}

function bytesOf(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}
