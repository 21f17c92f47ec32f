import * as fc from 'fast-check';
import { applyWrite, repeatWrite } from '../../../src/hash-table/conflicts/dotted-write';
import { mergeRecords } from '../../../src/hash-table/conflicts/make-resolution';
import { VectorClocks } from '../../../src/hash-table/conflicts/vector-clocks';
import { ACTORS_KEPT } from '../../../src/hash-table/data/version-vector';
import { versionAt } from '../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../src/host/stored-record';
import { decodeContext, encodeContext } from '../../../src/node/redis/commands/context-token';

type State = StoredRecord | undefined;

const read = (record: State) => new VectorClocks().siblingsOf(record, 0);
const valuesOf = (record: State) => read(record).values.map(({ value }) => value);
const merge = (a: State, b: State) => (b === undefined ? a : mergeRecords(a, b));

/** Applies the write with the given number, on a replica whose actor id is `actor`. */
function put(record: State, actor: number, number: number, seen: State): StoredRecord {
  const stamp = versionAt({ timestamp: number }, actor, number);
  const flags = { isRetry: false, isBlind: false, expiresAt: 0 };
  const write = { operation: 'put', value: `v${number}`, stamp, ...flags } as const;
  const { context } = read(seen);
  return applyWrite(
    record,
    { ...write, context },
    { actor, counter: number },
    0,
    {},
  ) as StoredRecord;
}

test('replicas merge, in any order, to the values that no write has seen', async () => {
  const replica = fc.nat(2);
  const step = fc.record({ isCopy: fc.boolean(), from: replica, to: replica });
  const property = fc.property(fc.array(step, { maxLength: 25, size: 'max' }), (steps) => {
    const replicas: State[] = [undefined, undefined, undefined];
    const unseen = new Set<string>();
    for (const [i, { isCopy, from, to }] of steps.entries()) {
      const source = replicas[from];
      replicas[to] = isCopy ? merge(replicas[to], source) : put(replicas[to], to, i + 1, source);
      if (isCopy) continue;
      for (const value of valuesOf(source)) unseen.delete(value);
      unseen.add(`v${i + 1}`);
    }
    const [a, b, c] = replicas;
    for (const all of [merge(merge(a, b), c), merge(c, merge(b, a)), merge(b, merge(a, c))]) {
      expect(valuesOf(all)).toEqual([...unseen].reverse());
      expect(merge(all, a)).toBe(all);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('a retried write stays replaced when its second dot arrives much later', () => {
  const first = put(undefined, 1, 1, undefined);
  const retry = {
    ...first.siblings![0]!,
    operation: 'put',
    expiresAt: 0,
    isBlind: true,
    isRetry: true,
  } as const;
  const second = applyWrite(undefined, retry, { actor: 2, counter: 1 }, 0, {}) as StoredRecord;
  // Another replica replaces the first dot before it learns of the retry.
  let record = merge(put(first, 3, 3, first), repeatWrite(first, retry, { actor: 1, counter: 2 }));
  for (let number = 4; number <= 100; number++) record = put(record, 3, number, record);
  expect(valuesOf(merge(record, second))).toEqual(['v100']);
});

test('a vector stays bounded when every write has a new actor', () => {
  let record: State;
  for (let number = 1; number <= 100; number++) record = put(record, number, number, record);
  expect(record!.version.vector).toHaveLength(ACTORS_KEPT);
  expect(valuesOf(record)).toEqual(['v100']);
});

test('a context token is valid only unchanged, and only for its key', () => {
  const record = put(undefined, 1, 1, undefined);
  const { context } = read(record);
  const token = encodeContext('k', context);
  expect(decodeContext('k', token)).toEqual(context);
  expect(decodeContext('other', token)).toBeUndefined();
  expect(decodeContext('k', encodeContext('k', record))).toBeUndefined();
  for (let i = 0; i < token.length - 1; i++) {
    expect(decodeContext('k', token.slice(0, i))).toBeUndefined();
    const changed = token.slice(0, i) + (token[i] === 'A' ? 'B' : 'A') + token.slice(i + 1);
    expect(decodeContext('k', changed)).toBeUndefined();
  }
});
