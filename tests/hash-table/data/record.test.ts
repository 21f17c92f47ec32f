import * as fc from 'fast-check';

import { ByteReader, ByteWriter } from '../../../src/host/base/fields';
import {
  compareRecords,
  compareVersions,
  isAlive,
  isExpired,
  newest,
  recordField,
} from '../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../src/host/stored-record';
import { anyVersion, closeVersion, recordOf } from '../../support/protocol-arbitraries';
import { scaledTrials } from '../../support/trials';

const version = fc.oneof(closeVersion, anyVersion);
/** Records whose content is determined by their version, as it is for real writes. */
const maybeRecord = fc.option(
  closeVersion.map((of): StoredRecord => ({
    version: of,
    deleted: of.counter === 1,
    value: of.counter === 1 ? '' : JSON.stringify(of),
  })),
  { nil: undefined },
);

describe('the order of versions', () => {
  test('is total', async () => {
    await fc.assert(
      fc.property(version, version, version, (a, b, c) => {
        expect(Math.sign(compareVersions(a, b))).toBe(0 - Math.sign(compareVersions(b, a)));
        if (compareVersions(a, b) <= 0 && compareVersions(b, c) <= 0) {
          expect(compareVersions(a, c)).toBeLessThanOrEqual(0);
        }
      }),
      { seed: 1, numRuns: scaledTrials(1000) },
    );
  });

  test('ties only for the same write', async () => {
    await fc.assert(
      fc.property(version, version, (a, b) => {
        const same = JSON.stringify(a) === JSON.stringify(b);
        expect(compareVersions(a, b) === 0).toBe(same);
      }),
      { seed: 2, numRuns: scaledTrials(1000) },
    );
  });

  test('compares timestamp, logical counter, storage id and counter, in that order', () => {
    const of = (timestamp: number, storageId: number, counter: number) => ({
      timestamp,
      storageId,
      counter,
    });
    expect(compareVersions({ ...of(1, 9, 9), logical: 9 }, of(2, 1, 1))).toBeLessThan(0);
    expect(compareVersions(of(2, 9, 9), { ...of(2, 1, 1), logical: 1 })).toBeLessThan(0);
    const [first, tenth] = [2, 10].map((logical) => ({ ...of(2, 2, 2), logical }));
    expect(compareVersions(first!, tenth!)).toBeLessThan(0);
    expect(compareVersions(of(1, 9, 9), of(2, 1, 1))).toBeLessThan(0);
    expect(compareVersions(of(2, 1, 9), of(2, 2, 1))).toBeLessThan(0);
    expect(compareVersions(of(2, 2, 1), of(2, 2, 2))).toBeLessThan(0);
  });
});

describe('newest()', () => {
  test('is commutative, associative and idempotent', async () => {
    await fc.assert(
      fc.property(maybeRecord, maybeRecord, maybeRecord, (a, b, c) => {
        expect(newest(a, b)).toEqual(newest(b, a));
        expect(newest(newest(a, b), c)).toEqual(newest(a, newest(b, c)));
        expect(newest(a, a)).toEqual(a);
        expect(newest(newest(a, b), b)).toEqual(newest(a, b));
      }),
      { seed: 3, numRuns: scaledTrials(1000) },
    );
  });

  test('returns an argument that is not older than the other', async () => {
    await fc.assert(
      fc.property(maybeRecord, maybeRecord, (a, b) => {
        const winner = newest(a, b);
        expect([a, b]).toContain(winner);
        for (const record of [a, b]) {
          if (record === undefined || winner === undefined) continue;
          expect(compareVersions(winner.version, record.version)).toBeGreaterThanOrEqual(0);
        }
      }),
      { seed: 4, numRuns: scaledTrials(500) },
    );
  });
});

describe('a record', () => {
  const stored = { version: { timestamp: 1, storageId: 1, counter: 1 }, deleted: false, value: '' };

  test('is alive unless it is missing or a tombstone', () => {
    expect(isAlive(undefined, 0)).toBe(false);
    expect(isAlive({ ...stored, deleted: true }, 0)).toBe(false);
    expect(isAlive(stored, 0)).toBe(true);
  });

  test('is alive until it expires', () => {
    const expiring = { ...stored, expiresAt: 5 };
    expect([4, 5, 6].map((now) => isAlive(expiring, now))).toEqual([true, false, false]);
    expect([4, 5].map((now) => isExpired(expiring, now))).toEqual([false, true]);
    expect(isExpired(stored, 1e9)).toBe(false);
  });

  test('loses to the tombstone left by its expiry, which has the same version', () => {
    const expiring = { ...stored, expiresAt: 5 };
    const tombstone = { ...stored, deleted: true, value: '' };
    expect(newest(expiring, tombstone)).toBe(tombstone);
    expect(newest(tombstone, expiring)).toBe(tombstone);
    expect(compareRecords(expiring, { ...expiring })).toBe(0);
    const later = { ...stored, version: { ...stored.version, timestamp: 2 } };
    expect(newest(tombstone, later)).toBe(later);
  });

  test('takes eight more bytes if it has an expiry time', () => {
    expect(recordField.size(stored)).toBe(27);
    expect(recordField.size({ ...stored, expiresAt: 5 })).toBe(35);
  });

  test('round-trips, and size() equals the encoded length', async () => {
    await fc.assert(
      fc.property(recordOf(anyVersion), (record) => {
        const writer = new ByteWriter(recordField.size(record));
        recordField.write(record, writer);
        const reader = new ByteReader(writer.bytes());
        expect(recordField.read(reader)).toEqual(record);
        expect(reader.intact()).toBe(true);
      }),
      { seed: 5 },
    );
  });
});
