/** The messages and events of per-key consensus, and their wire formats. */

import {
  counter,
  flag,
  listOf,
  maybe,
  oneOf,
  optional,
  struct,
  text,
  unsigned,
} from '../../../host/base/fields';
import { Catalog } from '../../../host/base/message';
import { outcomeField, type Reason, reasonField } from '../../messages/store-messages';
import { keyField, recordField, valueField, versionField } from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { type Change, changeField, type ChangeResult, changeResultField } from '../../data/change';
import { deferral, failure, type Result, success } from '../command';

/** A client's operation on one key, as the node that received it sends it to a coordinator. */
export interface KeyCommand {
  readonly kind: 'keyCommand';
  /**
   * Identifies the command across its attempts. A command takes effect only at this version or at a
   * higher one.
   */
  readonly stamp: Version;
  readonly key: string;
  /**
   * - `read`: changes nothing, so it may run any number of times.
   * - `put`: sets a value regardless of the old one. Its result reveals nothing about the key.
   * - `ordered put`: a put whose stamp exceeds a version that was read after the put began.
   * - `change`: any other read-modify-write.
   */
  readonly type: 'read' | 'put' | 'ordered put' | 'change';
  readonly change: Change;
  /** Identifies the attempts of a client that cannot keep a stamp; otherwise empty. */
  readonly id: string;
  /** Whether the command has been sent before, so that a failure is not taken as definite. */
  readonly isRetry: boolean;
  /** The time left until the command's deadline. */
  readonly timeoutTicks?: number | undefined;
  /** See `Command.storedBytesMax`. The wire format requires `timeoutTicks` to be present too. */
  readonly storedBytesMax?: number | undefined;
}

/** A read without any time is a probe of its recipient. */
export function isProbe({ type, timeoutTicks }: KeyCommand): boolean {
  return type === 'read' && timeoutTicks === 0;
}

/** A `Result`, whose `ChangeResult` is sent only if the outcome is `ok`, or to precede `storedBytes`. */
export interface KeyResponse extends Pick<
  Result,
  'outcome' | 'reason' | 'version' | 'expiresAt' | 'storedBytes'
> {
  readonly kind: 'keyResponse';
  readonly stamp: Version;
  readonly result?: ChangeResult | undefined;
}

export function resultOfResponse({
  outcome,
  reason,
  version,
  expiresAt,
  result,
  storedBytes,
}: KeyResponse): Result {
  if (storedBytes !== undefined) return deferral(storedBytes);
  return result === undefined
    ? failure(outcome, reason, version)
    : success(result, version, expiresAt);
}

/** The evidence that a command has taken effect. */
export interface Receipt {
  /** The command's stamp or, if it has an ID, the ballot that applied it. */
  readonly stamp: Version;
  readonly id: string;
  readonly result: ChangeResult;
}

/** A receipt from an earlier round. A large result is omitted if the message has no room for it. */
export interface InheritedReceipt extends Omit<Receipt, 'result'> {
  readonly result: ChangeResult | undefined;
}

/** Consecutive rounds, which leave no place for a plain put between `base` and `ballot`. */
export interface Span {
  /** The version of the record that the first round built on. */
  readonly base: Version;
  readonly ballot: Version;
}

export interface RoundSummary extends Span {
  readonly receipts: readonly InheritedReceipt[];
}

/** The latest rounds that led to a record. A quorum has stored the receipts of all earlier ones. */
export interface Lineage {
  /** Nothing is known about the commands whose stamps are not above this version. */
  readonly since: Version;
  /** Rounds that are known to have been chosen, oldest first. */
  readonly chosen: readonly RoundSummary[];
  /** Later rounds, which take effect if a round that builds on them is chosen. */
  readonly pending: readonly RoundSummary[];
}

/** What a coordinator needs to know about the writes of its batch. */
export interface Inquiry {
  /** The coordinator's wall clock. */
  readonly now: number;
  /** Whether a write needs a fencing token. */
  readonly needsToken: boolean;
  readonly writes: readonly Pick<KeyCommand, 'stamp' | 'id'>[];
}

/** What a replica remembers about a key's recent writes. */
export interface Evidence {
  /** The replica may have acknowledged versions up to this one that it does not remember. */
  readonly forgotten: Version;
  /** The highest ballot whose record the replica received from repair, without a lineage. */
  readonly copied: Version;
  /** The highest ballot that the replica has accepted and remembers; `NO_VERSION` if there is none. */
  readonly accepted: Version;
  /** The lineage of that ballot, unless the coordinator has it already. */
  readonly lineage: Lineage | undefined;
  /** The receipts of the inquiry's writes that are known to have been chosen. */
  readonly receipts: readonly InheritedReceipt[];
  /** The inquiry's stamps for which the replica is a witness: it stored them as plain puts. */
  readonly witnessed: readonly Version[];
  /** For each stamp of the inquiry, the first chosen rounds above it. */
  readonly spans: readonly Span[];
}

/** The recent commands that led to a record. */
export interface Receipts {
  /** Every command that took effect with a higher stamp than this has a receipt. */
  readonly since: Version;
  /** Oldest first. */
  readonly list: readonly Receipt[];
}

export interface ReceiptsSummary {
  /** The version of the record that the receipts belong to. */
  readonly ballot: Version;
  readonly since: Version;
}

interface Proposal {
  readonly key: string;
  /** The proposer's `RingVersion.requestTag`. */
  readonly ring: number;
}

export interface Prepare extends Proposal {
  readonly kind: 'keyPrepare';
  readonly ballot: Version;
  /** An upper bound on the memory that the round adds to the record, in bytes. */
  readonly growth: number;
  /** The IDs of the commands in the round that have one. */
  readonly ids: readonly string[];
  /** The ballot whose lineage the coordinator already has, which a promise need not repeat. */
  readonly held?: ReceiptsSummary | undefined;
  /** Absent only in recordings. The wire format requires `held` to be present too. */
  readonly inquiry?: Inquiry | undefined;
}

/** An acceptor's record of a command ID. */
export interface KnownRequest {
  /** The lowest ballot that was prepared for the ID. */
  readonly firstBallot: Version;
  /** The command's result as a one-element list, or an empty list if it is not known. */
  readonly results: readonly ChangeResult[];
}

export interface KeyPromise {
  readonly kind: 'keyPromise';
  readonly ballot: Version;
  /** Whether the acceptor lacks the memory for `Prepare.growth`. */
  readonly isFull: boolean;
  /** One entry for each of `Prepare.ids`. */
  readonly requests: readonly KnownRequest[];
  /** Always empty, but part of the wire format. */
  readonly receipts: Receipts;
  readonly record?: StoredRecord | undefined;
  /** The reply to an inquiry. The wire format requires `record`, so a missing one has `NO_VERSION`. */
  readonly evidence?: Evidence | undefined;
}

/** Asks an acceptor to store a record whose version is the ballot. */
export interface Accept extends Proposal {
  readonly kind: 'keyAccept';
  readonly record: StoredRecord;
  /** This round's receipts. `since` is the version of the record that the round built on. */
  readonly receipts: Receipts;
  /** Always true, but part of the wire format. */
  readonly isIncremental: boolean;
  /** The rounds before this one. Absent only in recordings. */
  readonly lineage?: Lineage | undefined;
}

export interface Refusal {
  readonly kind: 'keyRefusal';
  readonly ballot: Version;
  readonly refused: 'keyPrepare' | 'keyAccept';
  readonly reason: Reason;
  /** For a `stale` ballot, the version that the next ballot must exceed. */
  readonly conflict: Version;
}

/** Withdraws a retry, or a command that has not been proposed yet. Its response is then a failure. */
export interface KeyCancel extends Pick<KeyCommand, 'key' | 'stamp'> {
  readonly kind: 'keyCancel';
}

export type AcceptorReply =
  KeyPromise | Refusal | { readonly kind: 'keyAccepted'; readonly ballot: Version };

export type AtomicMessage =
  | KeyCommand
  | KeyCancel
  | KeyResponse
  | Prepare
  | Accept
  | AcceptorReply
  /** Postpones the failover of the commands that the sender coordinates, or of those for one key. */
  | { readonly kind: 'keyBusy'; readonly key?: string | undefined }
  /** Tells the replicas the final results of commands that have IDs. */
  | { readonly kind: 'keyLearn'; readonly receipts: readonly Receipt[] };

/** What one command of a round found and left. It takes effect only if the round does. */
export interface CommandEffect {
  /** Identifies the command. */
  readonly stamp: Version;
  /** Whether the command met its condition and was applied. */
  readonly isApplied: boolean;
  /** The key's value before the command; undefined if it had none. */
  readonly before: string | undefined;
  /** The key's value after the command; undefined if it has none. */
  readonly after: string | undefined;
  /** The expiry time of that value on the wall clock; 0 if there is none. */
  readonly expiresAt: number;
}

export type AtomicEvent =
  /** The replica stored its promise to reject versions of the key below `ballot`. */
  | { readonly kind: 'promised'; readonly key: string; readonly ballot: Version }
  /** A quorum promised, and the coordinator applied `changes` to the record with version `base`. */
  | {
      readonly kind: 'proposed';
      readonly key: string;
      readonly ballot: Version;
      readonly base: Version;
      readonly changes: number;
      readonly effects: readonly CommandEffect[];
    }
  /** A round ended. The reason is empty if a quorum accepted its record. */
  | {
      readonly kind: 'roundEnded';
      readonly key: string;
      readonly ballot: Version;
      readonly reason: Reason;
    };

const LIST_MAX = 0xffff;
const id = text(128);
const ballot = versionField;
const proposal = { key: keyField, ring: unsigned(0xffff_ffff) };
const receiptList = listOf(
  struct<Receipt>({ stamp: versionField, id, result: changeResultField }),
  LIST_MAX,
);
const receipts = struct<Receipts>({ since: versionField, list: receiptList });
const inheritedList = listOf(
  struct<InheritedReceipt>({ stamp: versionField, id, result: maybe(changeResultField) }),
  LIST_MAX,
);
const span = { base: versionField, ballot };
const rounds = listOf(struct<RoundSummary>({ ...span, receipts: inheritedList }), LIST_MAX);
const lineage = struct<Lineage>({ since: versionField, chosen: rounds, pending: rounds });
const inquiry = struct<Inquiry>({
  now: counter,
  needsToken: flag,
  writes: listOf(struct({ stamp: versionField, id }), LIST_MAX),
});
const evidence = struct<Evidence>({
  forgotten: versionField,
  copied: ballot,
  accepted: ballot,
  lineage: maybe(lineage),
  receipts: inheritedList,
  witnessed: listOf(versionField, LIST_MAX),
  spans: listOf(struct<Span>(span), LIST_MAX),
});
const request = struct<KnownRequest>({
  firstBallot: ballot,
  results: listOf(changeResultField, 1),
});
const effect = struct<CommandEffect>({
  stamp: versionField,
  isApplied: flag,
  before: maybe(valueField),
  after: maybe(valueField),
  expiresAt: counter,
});

export const atomicMessages = Catalog.of<AtomicMessage>({
  keyCommand: {
    number: 130,
    isDivisible: true,
    fields: {
      stamp: versionField,
      key: keyField,
      type: oneOf('read', 'put', 'ordered put', 'change'),
      change: changeField,
      id,
      isRetry: flag,
      timeoutTicks: optional(counter),
      storedBytesMax: optional(counter),
    },
  },
  keyResponse: {
    number: 131,
    isDivisible: true,
    fields: {
      stamp: versionField,
      outcome: outcomeField,
      reason: reasonField,
      version: versionField,
      expiresAt: counter,
      result: optional(changeResultField),
      storedBytes: optional(counter),
    },
  },
  keyPrepare: {
    number: 132,
    isDivisible: true,
    fields: {
      ...proposal,
      ballot,
      growth: counter,
      ids: listOf(id, LIST_MAX),
      held: optional(struct<ReceiptsSummary>({ ballot, since: versionField })),
      inquiry: optional(inquiry),
    },
  },
  keyPromise: {
    number: 133,
    isDivisible: true,
    fields: {
      ballot,
      isFull: flag,
      requests: listOf(request, LIST_MAX),
      receipts,
      record: optional(recordField),
      evidence: optional(evidence),
    },
  },
  keyAccept: {
    number: 134,
    isDivisible: true,
    fields: {
      ...proposal,
      record: recordField,
      receipts,
      isIncremental: flag,
      lineage: optional(lineage),
    },
  },
  keyAccepted: { number: 135, fields: { ballot } },
  keyRefusal: {
    number: 136,
    fields: {
      ballot,
      refused: oneOf('keyPrepare', 'keyAccept'),
      reason: reasonField,
      conflict: versionField,
    },
  },
  keyLearn: { number: 137, isDivisible: true, fields: { receipts: receiptList } },
  keyCancel: { number: 138, fields: { key: keyField, stamp: versionField } },
  keyBusy: { number: 139, fields: { key: optional(keyField) } },
});

export const atomicEvents = Catalog.of<AtomicEvent>({
  promised: { number: 84, fields: { key: keyField, ballot } },
  proposed: {
    number: 85,
    fields: {
      key: keyField,
      ballot,
      base: versionField,
      changes: unsigned(LIST_MAX),
      effects: listOf(effect, LIST_MAX),
    },
  },
  roundEnded: { number: 86, fields: { key: keyField, ballot, reason: reasonField } },
});
