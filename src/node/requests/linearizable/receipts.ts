/** The names and sizes of receipts, and the rules that keep a lineage small. */

import type { ChangeResult } from '../../data/change';
import { laterVersion } from '../../data/record';
import type { InheritedReceipt, Lineage, Receipt, RoundSummary } from './messages';

const RECEIPT_BYTES = 200;
/** The limit on the results in one list of a message, which keeps it within the message size. */
export const RESULT_BYTES_MAX = 1_100_000;
/** Most replicas already have the results of chosen rounds, so large ones are not sent again. */
const CHOSEN_RESULT_BYTES_MAX = 64_000;
/** The number of pending rounds and receipts beyond which a lineage drops its oldest round. */
const PENDING_MAX = 8_192;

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

/** Returns a function that omits the previous values of receipts once they exceed a total size. */
export function resultLimiter(bytesMax: number): (receipt: InheritedReceipt) => InheritedReceipt {
  let room = bytesMax;
  return (receipt) => {
    const length = receipt.result?.previous.length ?? 0;
    if (length > room) return { ...receipt, result: undefined };
    room -= length;
    return receipt;
  };
}

/** Limits the size of a lineage for a message. */
export function lineageToSend({ since, chosen, pending }: Lineage): Lineage {
  let first = pending.length;
  for (let count = 0; first > 0; first--) {
    count += 1 + pending[first - 1]!.receipts.length;
    if (count > PENDING_MAX) break;
  }
  return {
    since: laterVersion(since, pending[first - 1]?.ballot),
    chosen: withLimitedResults(chosen, CHOSEN_RESULT_BYTES_MAX),
    pending: withLimitedResults(pending.slice(first), RESULT_BYTES_MAX),
  };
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
