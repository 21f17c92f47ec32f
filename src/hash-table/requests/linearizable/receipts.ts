/**
 * The names and sizes of receipts, and the rules that keep a lineage small.
 *
 * An accept carries the receipts of about two rounds, however busy the key is. When a replica drops
 * a key in a ring change, it also discards the key's lineage, so receipts never outlive the record
 * that they describe.
 */

import type { ChangeResult } from '../../data/change';
import { laterVersion } from '../../data/record';
import type { InheritedReceipt, Lineage, Receipt, RoundSummary } from './messages';
import { knob, type KnobSource } from '../../../host/knob';

const RECEIPT_BYTES = 200;
/** The limit on the results in one list of a message, which keeps it within the message size. */
export const RESULT_BYTES_MAX = 1_100_000;
/** Most replicas already have the results of chosen rounds, so large ones are not sent again. */
const CHOSEN_RESULT_BYTES_MAX = knob('consensusChosenResultBytes', 64_000, 0, 'causesErrors');
/** The overhead of pending rounds beyond which a lineage drops the oldest. */
const PENDING_OVERHEAD_MAX = knob('consensusPendingOverheadBytes', 500_000, 0, 'causesErrors');
/** What a frame has left for a lineage, beside a record and a batch's receipts of the largest size. */
const LINEAGE_BYTES_MAX = 1_500_000;
/** A bound on the encoded size of a span, or of a receipt without its ID and values. */
const OVERHEAD_BYTES = 64;
/** The overhead of a receipt includes a number of this length. */
const SHORT_NUMBER_LENGTH = 20;

/** A command's request ID or, if it has none, a name for its stamp. */
export function nameOf({ id, stamp }: Pick<Receipt, 'id' | 'stamp'>): string {
  return id === '' ? `${stamp.storageId} ${stamp.counter}` : id;
}

export function bytesOfResult(result: ChangeResult | undefined): number {
  return RECEIPT_BYTES + (result === undefined ? 0 : result.previous.length + result.number.length);
}

export function bytesOfRounds(rounds: readonly RoundSummary[]): number {
  let bytes = 0;
  for (const { receipts } of rounds)
    for (const { result } of receipts) bytes += bytesOfResult(result);
  return bytes;
}

/** Returns a function that omits the results of receipts once they exceed a total size. */
export function resultLimiter(bytesMax: number): (receipt: InheritedReceipt) => InheritedReceipt {
  let room = bytesMax;
  return (receipt) => {
    const { previous = '', number = '' } = receipt.result ?? {};
    const length = previous.length + Math.max(0, number.length - SHORT_NUMBER_LENGTH);
    if (length > room) return { ...receipt, result: undefined };
    room -= length;
    return receipt;
  };
}

/** Limits the size of a lineage for a message. */
export function lineageToSend({ since, chosen, pending }: Lineage, host: KnobSource = {}): Lineage {
  let first = pending.length;
  let overhead = 0;
  for (; first > 0; first--) {
    const total = overhead + overheadOf(pending[first - 1]!);
    if (total > PENDING_OVERHEAD_MAX.on(host)) break;
    overhead = total;
  }
  for (const round of chosen) overhead += overheadOf(round);
  const room = LINEAGE_BYTES_MAX - CHOSEN_RESULT_BYTES_MAX.on(host) - overhead;
  return {
    since: laterVersion(since, pending[first - 1]?.ballot),
    chosen: withLimitedResults(chosen, CHOSEN_RESULT_BYTES_MAX.on(host)),
    pending: withLimitedResults(pending.slice(first), room),
  };
}

function overheadOf({ receipts }: RoundSummary): number {
  return receipts.reduce((bytes, { id }) => bytes + OVERHEAD_BYTES + id.length, OVERHEAD_BYTES);
}

function withLimitedResults(
  rounds: readonly RoundSummary[],
  bytesMax: number,
): readonly RoundSummary[] {
  if (bytesOfRounds(rounds) <= bytesMax) return rounds;
  const limit = resultLimiter(bytesMax);
  // The latest round is the most likely to be retried.
  const limited = rounds
    .toReversed()
    .map((round) => ({ ...round, receipts: round.receipts.map(limit) }));
  return limited.reverse();
}
