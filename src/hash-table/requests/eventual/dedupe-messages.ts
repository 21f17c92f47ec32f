/** The Paxos messages with which a key's replicas agree on how to execute a client's write. */

import { counter, listOf, optional, struct, text } from '../../../host/base/fields';
import { Catalog } from '../../../host/base/message';
import type { Ballot, Proposal } from '../../ring/consensus/paxos';
import { ballot } from '../../ring/consensus/ring-messages';
import { valueField, versionField } from '../../data/record';
import type { Version } from '../../../host/stored-record';

/** Everything about a write that would otherwise differ between its attempts. */
export interface WritePlan {
  readonly version: Version;
  /** The expiry time on the wall clock; 0 if the value never expires. */
  readonly expiresAt: number;
  /** The key's value before the write as a one-element list, or an empty list if it had none. */
  readonly previous: readonly string[];
}

export type DedupeMessage =
  | { readonly kind: 'dedupePrepare'; readonly id: string; readonly ballot: Ballot }
  | {
      readonly kind: 'dedupePromise';
      readonly ballot: Ballot;
      readonly accepted: Proposal<WritePlan> | undefined;
    }
  | { readonly kind: 'dedupeAccept'; readonly id: string; readonly proposal: Proposal<WritePlan> }
  | { readonly kind: 'dedupeAccepted'; readonly ballot: Ballot }
  /** The sender rejects `ballot`, because it has promised a higher ballot in `round`. */
  | { readonly kind: 'dedupeRejected'; readonly ballot: Ballot; readonly round: number };

const id = text(128);
const proposal = struct<Proposal<WritePlan>>({
  ballot,
  value: struct<WritePlan>({
    version: versionField,
    expiresAt: counter,
    previous: listOf(valueField, 1),
  }),
});

export const dedupeMessages = Catalog.of<DedupeMessage>({
  dedupePrepare: { number: 230, fields: { id, ballot } },
  dedupePromise: {
    number: 231,
    fields: { ballot, accepted: optional(proposal) },
    isDivisible: true,
  },
  dedupeAccept: { number: 232, fields: { id, proposal }, isDivisible: true },
  dedupeAccepted: { number: 233, fields: { ballot } },
  dedupeRejected: { number: 234, fields: { ballot, round: counter } },
});
