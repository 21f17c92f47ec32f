/** What a node stores of the ring, as text: its wire form, a character for each byte. */

import { oneOf, optional } from '../fields';
import { Catalogue } from '../message';
import type { Vote } from './paxos';
import {
  ballot,
  proposal,
  ringMessages,
  type RingStateMessage,
  stateFields,
} from './ring-messages';
import type { RingState } from './ring-state';

/** What must outlive a restart. */
export interface KeptRing {
  /** The newest state that this node knows to be decided, ... */
  readonly state: RingState;
  /** ... and its vote on the next one. */
  readonly vote: Vote<RingState>;
  /** False where it may have voted before and has forgotten how: it does not vote again yet. */
  readonly isVoter: boolean;
}

interface KeptMessage extends RingState, Vote<RingState> {
  readonly kind: 'kept';
  readonly voter: 'yes' | 'no';
}

const kept = Catalogue.of<KeptMessage>({
  kept: {
    number: 1,
    fields: {
      ...stateFields,
      voter: oneOf('yes', 'no'),
      promised: ballot,
      accepted: optional(proposal),
    },
  },
});

export function keptText({ state, vote, isVoter }: KeptRing): string {
  const voter = isVoter ? 'yes' : 'no';
  return textOf(kept.encode({ kind: 'kept', ...state, ...vote, voter } as KeptMessage));
}

/** What `keptText` made; undefined for any other text, as of a damaged record. */
export function keptOf(text: string): KeptRing | undefined {
  const read = kept.decode(bytesOf(text)) as KeptMessage | undefined;
  if (read === undefined) return undefined;
  const { kind: _, voter, promised, accepted, ...state } = read;
  return { state, vote: { promised, accepted }, isVoter: voter === 'yes' };
}

/** The same for all states of which nodes go by the same rings, since the same epoch; `namedState` reads it. */
export function nameOf(state: RingState): string {
  const { since, moving, replacing } = state;
  const [member] = moving;
  const now: RingStateMessage = {
    kind: 'ringState',
    ...state,
    epoch: since,
    coordinator: 1,
    boot: 0,
    moving: moving.slice(0, 1),
    replacing: replacing.filter(({ node }) => node === member),
  };
  return textOf(ringMessages.encode(now));
}

export function namedState(name: string): RingState | undefined {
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
