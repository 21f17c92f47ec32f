/** The behavior that both the simulated table and RocksDB must have. */

import * as fc from 'fast-check';
import type { Table, TableChange, TableOperation } from '../../src/host/table';

export interface TableSubject {
  /** The table of the current boot. */
  readonly table: Table;
  /** Resolves with `ok` or the reason of the failure. */
  perform(operation: TableOperation): Promise<string>;
  /** Ends the boot without a flush. */
  crash(): Promise<void>;
  /** Corrupts flushed rows, and ends the boot. */
  corrupt(): Promise<void>;
}

const END = '\xff\xff\xff\xff';
const bytes = (text: string) => Uint8Array.from(text, (character) => character.charCodeAt(0));
const textOf = (value: Uint8Array) => String.fromCharCode(...value);

export function describeTableContract(create: () => TableSubject): void {
  let subject: TableSubject;
  const open = () => subject.perform({ kind: 'tableOpen' });
  const flush = () => subject.perform({ kind: 'tableFlush' });
  const write = (...changes: TableChange[]) => subject.perform({ kind: 'tableWrite', changes });
  const scan = (from = '', to = END, limit = Infinity) => {
    const rows = subject.table.scan(from, to, limit);
    return typeof rows === 'string' ? rows : rows.map(([key, value]) => [key, textOf(value)]);
  };
  const get = (key: string) => {
    const value = subject.table.get(key);
    return typeof value === 'object' ? { value: textOf(value) } : value;
  };
  const fill = async () => {
    const keys = Array.from({ length: 2_000 }, (_, i) => `key${String(i).padStart(4, '0')}`);
    await write(...keys.map((key, i): TableChange => [key, bytes(String(Math.sin(i)))]));
    await flush();
    return keys;
  };

  beforeEach(async () => {
    subject = create();
    expect(await open()).toBe('ok');
  });

  test('reads agree with a sorted map, through flushes and compactions', async () => {
    const unit = fc.constantFrom('\0', 'a', '\x7f', '\x80', '\xff');
    const key = fc.string({ unit, minLength: 1, maxLength: 3 });
    const change = fc.tuple(key, fc.option(fc.string(), { nil: undefined }));
    const step = fc.record({
      changes: fc.uniqueArray(change, { selector: ([name]) => name }),
      then: fc.constantFrom(undefined, undefined, 'tableFlush', 'tableCompact'),
      from: key,
      to: key,
      limit: fc.integer({ min: 1, max: 20 }),
    });
    const model = new Map<string, string>();
    const steps = await fc.sample(step, { seed: 1, numRuns: 60 });
    for (const { changes, then, from, to, limit } of steps) {
      await write(
        ...changes.map(([name, value]): TableChange => [
          name,
          value === undefined ? value : bytes(value),
        ]),
      );
      for (const [name, value] of changes) {
        if (value === undefined) model.delete(name);
        else model.set(name, value);
      }
      if (then !== undefined)
        expect(await subject.perform({ kind: then, liveBytes: 0 })).toBe('ok');
      const sorted = [...model].sort(([a], [b]) => (a < b ? -1 : 1));
      expect(scan()).toEqual(sorted);
      const inRange = sorted.filter(([name]) => name >= from && name < to);
      expect(scan(from, to, limit)).toEqual(inRange.slice(0, limit));
      expect(get(from)).toEqual(model.has(from) ? { value: model.get(from) } : undefined);
    }
  });

  test('stores the longest keys and the largest values', async () => {
    const key = 'k'.repeat(1_700);
    const value = new Uint8Array(3_000_000).fill(7);
    await write([key, value]);
    await flush();
    expect(Buffer.compare(subject.table.get(key) as Uint8Array, value)).toBe(0);
  });

  test('concurrent batches take effect in submission order', async () => {
    await Promise.all(Array.from({ length: 50 }, (_, i) => write(['key', bytes(String(i))])));
    expect(get('key')).toEqual({ value: '49' });
  });

  test('a crash keeps all flushed batches, and a prefix of whole later ones', async () => {
    const batch = (i: number) => write(['last', bytes(String(i))], [`row${i}`, bytes('')]);
    const stateAfter = (count: number) => [
      ['last', String(count - 1)],
      ...Array.from({ length: count }, (_, i) => [`row${i}`, '']),
    ];
    for (const i of [0, 1]) await batch(i);
    await flush();
    for (const i of [2, 3, 4]) await batch(i);
    await subject.crash();
    expect(await open()).toBe('ok');
    expect([2, 3, 4, 5].map(stateAfter)).toContainEqual(scan());
  });

  test('corrupt rows read as damaged, never as missing', async () => {
    const keys = await fill();
    await subject.corrupt();
    expect(await open()).toBe('ok');
    const results = keys.map(get).map((result) => (typeof result === 'object' ? 'found' : result));
    expect(new Set(results)).toEqual(new Set(['found', 'damaged']));
    expect(scan()).toBe('damaged');
  });

  test('compaction finds corruption, and setting the table aside starts an empty one', async () => {
    await fill();
    await subject.corrupt();
    await open();
    expect(await subject.perform({ kind: 'tableCompact', liveBytes: 0 })).toBe('damaged');
    expect(subject.table.setAside()).toBe(true);
    expect(await open()).toBe('ok');
    expect(await write(['key', bytes('new')])).toBe('ok');
    expect(scan()).toEqual([['key', 'new']]);
  });
}
