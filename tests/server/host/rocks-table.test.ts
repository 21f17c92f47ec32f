/** How the table handles a full disk, with a stub that fails in the same words as RocksDB. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RocksTable } from '../../../src/server/host/rocks-table';
import type { RocksDatabase } from '../../../src/server/host/rocksdb';

const directory = mkdtempSync(join(tmpdir(), 'ringsim-rocksdb-'));
const FLUSH = { kind: 'tableFlush' } as const;

async function tableOver(stub: Partial<RocksDatabase>): Promise<RocksTable> {
  const empty: Partial<RocksDatabase> = { getDBProperty: () => '', getDBIntProperty: () => 0 };
  const database = { ...empty, ...stub } as RocksDatabase;
  const table = new RocksTable({ open: () => database }, directory);
  await table.perform({ kind: 'tableOpen' });
  return table;
}

afterEach(() => jest.restoreAllMocks());
afterAll(() => {
  rmSync(directory, { recursive: true });
});

test('while RocksDB waits for space by itself, the disk counts as full and not as failed', async () => {
  const noSpace = new Error('IO error: No space left on device');
  const table = await tableOver({
    flush: jest.fn().mockRejectedValueOnce(noSpace).mockRejectedValueOnce(noSpace),
    resume: () => {
      throw new Error('Resume failed: Resource busy: Recovery in progress');
    },
    getLastError: () => ({ severity: 2 }),
  });
  const now = jest.spyOn(performance, 'now');
  const results = [];
  for (const time of [0, 2_000, 4_000]) {
    now.mockReturnValue(time);
    results.push(await table.perform(FLUSH));
  }
  const full = { ok: false, reason: 'full', code: 'ENOSPC' };
  expect(results).toEqual([full, full, { ok: true, entries: [] }]);
});

test('an error that RocksDB cannot resume after asks for a restart', async () => {
  const table = await tableOver({
    flush: () => Promise.reject(new Error('IO error: Disk quota exceeded')),
    getLastError: () => ({ severity: 3 }),
  });
  const code = 'EDQUOT, so writes resume only after a restart';
  expect(await table.perform(FLUSH)).toEqual({ ok: false, reason: 'full', code });
});

test('a compaction starts only if the disk has space for the live rows', async () => {
  mkdirSync(join(directory, 'table'));
  writeFileSync(join(directory, 'table', 'rows.sst'), Buffer.alloc(5_000));
  jest
    .spyOn(jest.requireActual<{ statfsSync(): unknown }>('node:fs'), 'statfsSync')
    .mockReturnValue({ bavail: 2, bsize: 1_000 });
  const compact = jest.fn();
  const table = await tableOver({ compact });
  expect(await table.perform({ kind: 'tableCompact', liveBytes: 3_000 })).toMatchObject({
    reason: 'full',
  });
  expect(compact).not.toHaveBeenCalled();
  expect(await table.perform({ kind: 'tableCompact', liveBytes: 1_000 })).toMatchObject({
    ok: true,
  });
});
