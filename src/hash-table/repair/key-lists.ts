/** Lists a replica's keys and versions by token range, in lists that each fit in a message. */

import { Digest } from '../../host/base/fields';
import type { TokenRange } from '../ring/placement/token-range';
import { fmix32 } from '../../host/base/murmur3';
import { bytesOfEntry, type RecordExchange } from './record-exchange';
import type { TokenIndex } from '../index/token-index';
import type { Replica } from '../replica/replica';
import type { KeyVersion } from '../messages/store-messages';

export interface KeyListDependencies {
  readonly replica: Replica;
  readonly index: TokenIndex;
  readonly exchange: RecordExchange;
}

export interface TokenEntry {
  readonly point: number;
  readonly entry: KeyVersion;
}

/**
 * A token range and its keys. The keys are split into several lists if they do not fit in one
 * message.
 */
export interface RangeListing extends TokenRange {
  readonly lists: readonly (readonly KeyVersion[])[];
}

/**
 * The keys in a token range, with their versions and tokens, in no particular order.
 * @param tombstonePrefix prepended to the keys of tombstones
 */
export function entriesIn(
  { index, replica }: KeyListDependencies,
  range: TokenRange,
  tombstonePrefix = '',
): TokenEntry[] {
  const entries: TokenEntry[] = [];
  index.visit(range, (key, point) => {
    const record = replica.peek(key);
    if (record === undefined) return;
    const name = record.deleted ? tombstonePrefix + key : key;
    entries.push({ point, entry: { key: name, version: record.version } });
  });
  return entries;
}

/**
 * Splits a token range into subranges whose keys each fit in a message. Keys with the same token
 * cannot be separated by range, so they span several lists if they exceed one message.
 * @param headerBytes the size of a message before the first entry of its first list
 * @param listed the entries of the range; by default, the replica's keys
 */
export function listRange(
  state: KeyListDependencies,
  range: TokenRange,
  headerBytes: number,
  listed = entriesIn(state, range),
): RangeListing[] {
  const { exchange } = state;
  const byToken = groupByToken(listed);
  const groups = exchange.splitIntoMessages(byToken, bytesOfGroup, headerBytes);
  if (groups.length === 0) return [{ ...range, lists: [[]] }];
  let { first } = range;
  return groups.map((group, i) => {
    const placed = group.flat();
    const last = i === groups.length - 1 ? range.last : placed.at(-1)!.point;
    const entries = placed.map(({ entry }) => entry);
    const listing = {
      first,
      last,
      lists: exchange.splitIntoMessages(entries, bytesOfEntry, headerBytes),
    };
    first = last + 1;
    return listing;
  });
}

/** The encoded size of the entries. */
export function bytesOfEntries(entries: readonly KeyVersion[]): number {
  return entries.reduce((sum, entry) => sum + bytesOfEntry(entry), 0);
}

/**
 * Returns an order-independent 32-bit checksum of a set of keys. A missing key goes undetected with
 * probability 2^-32.
 */
export function checksumKeys(keys: Iterable<string>): number {
  const digest = new Digest();
  let sum = 0;
  for (const key of keys) {
    digest.reset();
    digest.addText(key);
    sum = (sum + fmix32(digest.low)) >>> 0;
  }
  return sum;
}

/** Groups entries by token, in ascending order. */
function groupByToken(entries: TokenEntry[]): TokenEntry[][] {
  const groups: TokenEntry[][] = [];
  for (const placed of entries.sort((a, b) => a.point - b.point)) {
    if (groups.at(-1)?.[0]!.point === placed.point) groups.at(-1)!.push(placed);
    else groups.push([placed]);
  }
  return groups;
}

function bytesOfGroup(group: readonly TokenEntry[]): number {
  return bytesOfEntries(group.map(({ entry }) => entry));
}
