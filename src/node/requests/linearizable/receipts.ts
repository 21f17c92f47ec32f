/** The size of a key's receipts, and the rule that limits it. */

import { laterVersion, type Version } from '../../data/record';
import { asBallot } from './ballot';
import type { ChangeResult } from '../../data/change';
import type { Receipt, Receipts } from './messages';

/** The receipts of the record whose version is `ballot`. */
export interface HeldReceipts extends Receipts {
  readonly ballot: Version;
}

const RECEIPT_BYTES = 200;
/** The size of the receipts kept from earlier rounds. */
const EARLIER_BYTES = 128 * RECEIPT_BYTES;

export function bytesOfResult({ previous, number }: ChangeResult): number {
  return RECEIPT_BYTES + previous.length + number.length;
}

export function bytesOfReceipts(receipts: readonly Receipt[]): number {
  let bytes = 0;
  for (const { result } of receipts) bytes += bytesOfResult(result);
  return bytes;
}

/** Adds the receipts of a round. Drops the oldest earlier ones, and raises `since` above them. */
export function appendReceipts(earlier: Receipts, added: readonly Receipt[]): Receipts {
  let { since } = earlier;
  let dropped = 0;
  for (let bytes = bytesOfReceipts(earlier.list); bytes > EARLIER_BYTES; dropped++) {
    const { stamp, result } = earlier.list[dropped]!;
    bytes -= bytesOfResult(result);
    since = laterVersion(since, asBallot(stamp));
  }
  return { since, list: earlier.list.slice(dropped).concat(added) };
}
