/** Lists and digests the client keys of a table by token, using the order of their rows. */

import type { TokenRange } from '../../ring/placement/token-range';
import type { HashSums } from '../../index/merkle-tree';
import { hashOf } from '../../index/range-digests';
import { type KeySpace, TokenIndex } from '../../index/token-index';
import type { Version } from '../../../host/stored-record';
import type { TableRow } from '../../../host/table';
import { addSums, BucketSums, TOKENS_PER_BUCKET } from './bucket-sums';
import type { BufferedTable } from './buffered-table';
import { encodeNumber, escapeKey, headerField, ROW, splitRow, TOKEN_WIDTH } from './row-format';

interface BucketHashes {
  readonly bucket: number;
  readonly hashes: readonly (HashSums & { readonly token: number })[];
}

export class TableIndex extends TokenIndex {
  sums: BucketSums;
  /** The last bucket that was read. Neighboring ranges of a digest request usually share it. */
  private lastBucket: BucketHashes | undefined;

  /** @param isRemoving whether a key's removal is in flight. Such keys are not listed. */
  constructor(
    space: KeySpace,
    private readonly rows: BufferedTable,
    private readonly isRemoving: (key: string) => boolean,
  ) {
    super(space);
    this.sums = new BucketSums(rows);
  }

  get size(): number {
    return this.sums.count;
  }

  clear(): void {
    this.sums = new BucketSums(this.rows);
  }

  /** Returns the key of the row that holds a client key's record. */
  rowOf(key: string, token = this.tokenOf(key)): string {
    return firstRowOf(token) + escapeKey(key);
  }

  /** Updates the sums after a key's version has changed. A missing record has no version. */
  onChanged(key: string, before: Version | undefined, now: Version | undefined): void {
    const token = this.tokenOf(key);
    if (before !== undefined) this.sums.add(token, -1, hashOf(key, before));
    if (now !== undefined) this.sums.add(token, 1, hashOf(key, now));
    this.lastBucket = undefined;
  }

  sumsOf({ first, last }: TokenRange): HashSums {
    const before = this.sumsBefore(first);
    const sums = this.sumsBefore(last + 1);
    addSums(sums, before, -1);
    return sums;
  }

  /** The keys in disjoint token ranges, in token order. */
  keysIn(ranges: readonly TokenRange[]): string[] {
    const keys: string[] = [];
    for (const range of ranges) this.visit(range, (key) => keys.push(key));
    return keys;
  }

  visit(range: TokenRange, visitor: (key: string, point: number) => void): void {
    for (const [row] of this.scan(range)) {
      const { key, number } = splitRow(row, TOKEN_WIDTH);
      if (!this.isRemoving(key)) visitor(key, number);
    }
  }

  protected measure(range: TokenRange, keys: number): { count: number; last: number } {
    const rows = this.scan(range, keys);
    const last = rows.length < keys ? range.last : splitRow(rows.at(-1)![0], TOKEN_WIDTH).number;
    return { count: rows.length, last };
  }

  private sumsBefore(end: number): HashSums {
    const bucket = Math.floor(end / TOKENS_PER_BUCKET);
    const sums = this.sums.before(bucket);
    if (end % TOKENS_PER_BUCKET === 0) return sums;
    if (this.lastBucket?.bucket !== bucket) this.lastBucket = this.readBucket(bucket);
    for (const hash of this.lastBucket.hashes) if (hash.token < end) addSums(sums, hash);
    return sums;
  }

  private readBucket(bucket: number): BucketHashes {
    const first = bucket * TOKENS_PER_BUCKET;
    const hashes = this.scan({ first, last: first + TOKENS_PER_BUCKET - 1 }).map(([row, value]) => {
      const { key, number: token } = splitRow(row, TOKEN_WIDTH);
      const { low, high } = hashOf(key, this.rows.decode(headerField, value).record.version);
      return { token, count: 1, low, high };
    });
    return { bucket, hashes };
  }

  private scan({ first, last }: TokenRange, limit?: number): readonly TableRow[] {
    return this.rows.scan(firstRowOf(first), firstRowOf(last + 1), limit);
  }
}

function firstRowOf(token: number): string {
  return ROW.client + encodeNumber(token, TOKEN_WIDTH);
}
