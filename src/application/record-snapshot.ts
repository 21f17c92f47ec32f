/** The records that one node of a transparent store has shown, and how later ones differ. */

import type { Address } from '../host/base/address';
import type { RecordChange } from '../host/base/look';
import { requireRecords } from '../plugins/running/transparent-node';

export class RecordSnapshot {
  /** The keys and values in turn, as `stored` listed them. It may reuse its pairs. */
  private readonly listed: unknown[] = [];

  constructor(
    private readonly node: Address,
    private readonly records: ReadonlyMap<string, string | undefined> = new Map(),
    pairs: readonly unknown[] = [],
  ) {
    for (const pair of pairs as readonly unknown[][]) this.listed.push(pair[0], pair[1]);
  }

  get size(): number {
    return this.records.size;
  }

  /** Most handlers change no record, and then this returns the same snapshot without allocating. */
  next(pairs: readonly unknown[]): RecordSnapshot {
    return this.lists(pairs) ? this : new RecordSnapshot(this.node, requireRecords(pairs), pairs);
  }

  changesSince({ records: before }: RecordSnapshot): RecordChange[] {
    const { node, records } = this;
    const changes: RecordChange[] = [];
    if (records === before) return changes;
    let kept = 0;
    for (const [key, value] of records) {
      const old = before.get(key);
      const wasStored = old !== undefined || before.has(key);
      if (wasStored) kept++;
      if (!wasStored || old !== value) changes.push({ node, key, isStored: true, value });
    }
    if (kept === before.size) return changes;
    for (const key of before.keys())
      if (!records.has(key)) changes.push({ node, key, isStored: false, value: undefined });
    return changes;
  }

  private lists(pairs: readonly unknown[]): boolean {
    const { listed } = this;
    if (listed.length !== 2 * pairs.length) return false;
    for (let i = 0; i < pairs.length; i++) {
      const pair = pairs[i];
      if (!Array.isArray(pair) || pair[0] !== listed[2 * i] || pair[1] !== listed[2 * i + 1])
        return false;
    }
    return true;
  }
}
