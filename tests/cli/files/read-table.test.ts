import { readTable, withDamagedTable } from '../../../src/cli/files/read-table';
import * as rocksdb from '../../../src/server/host/rocksdb';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const EIO = 'IO error: While pread: 000009.sst: Input/output error';

function failReads(message: string): void {
  const getBinarySync = () => {
    throw new Error(message);
  };
  jest
    .spyOn(rocksdb, 'loadRocksDb')
    .mockResolvedValue({ open: () => ({ getBinarySync, getDBProperty: () => '' }) as never });
}

afterEach(() => jest.restoreAllMocks());

test('dump tells a failing disk from a damaged table', async () => {
  failReads(EIO);
  await expect(readTable(a.here.path, jest.fn())).rejects.toThrow(`cannot be read: ${EIO}`);
  failReads('Corruption: block checksum mismatch');
  expect(await readTable(a.here.path, jest.fn())).toBe('damaged');
});

test('salvage continues past a failed read, and names its cause once', async () => {
  failReads(EIO);
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const rows = await withDamagedTable(a.here.path, 'table', (table) =>
    Promise.resolve([table!.get('a'), table!.get('b')]),
  );
  expect(rows).toEqual(['failed', 'failed']);
  expect(write.mock.calls).toEqual([[expect.stringContaining('Input/output')]]);
});
