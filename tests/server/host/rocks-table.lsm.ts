import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RocksTable } from '../../../src/server/host/rocks-table';
import { loadRocksDb, type RocksBinding } from '../../../src/server/host/rocksdb';
import { corruptTable, tableFiles } from '../../support/table-files';
import { describeTableContract, type TableSubject } from '../../support/table-contract';

const root = mkdtempSync(join(tmpdir(), 'ringsim-rocksdb-'));
let binding: RocksBinding;
let subject: RocksSubject;

class RocksSubject implements TableSubject {
  directory = mkdtempSync(join(root, 'node-'));
  table = new RocksTable(binding, this.directory);

  readonly perform: TableSubject['perform'] = async (operation) => {
    const result = await this.table.perform(operation);
    return result.ok ? 'ok' : result.reason;
  };

  /** Continues with a copy of the files, because closing the table would flush it. */
  async crash(): Promise<void> {
    const copy = mkdtempSync(join(root, 'node-'));
    cpSync(this.directory, copy, { recursive: true });
    await this.table.close();
    this.directory = copy;
    this.table = new RocksTable(binding, copy);
  }

  async corrupt(): Promise<void> {
    await this.crash();
    corruptTable(this.directory);
  }
}

beforeAll(async () => {
  binding = await loadRocksDb();
});
afterEach(() => subject.table.close());
afterAll(() => {
  rmSync(root, { recursive: true });
});

describeTableContract(() => (subject = new RocksSubject()));

test('opening a table deletes the blob file of an interrupted compaction', async () => {
  const value = new Uint8Array(8_192);
  await subject.perform({ kind: 'tableWrite', changes: [['key', value]] });
  await subject.perform({ kind: 'tableFlush' });
  await subject.crash();
  const path = join(subject.directory, 'table');
  const blobs = () => readdirSync(path).filter((name) => name.endsWith('.blob'));
  const live = blobs();
  writeFileSync(join(path, '000090.blob'), 'unfinished');
  await subject.perform({ kind: 'tableOpen' });
  expect(live).toHaveLength(1);
  expect(blobs()).toEqual(live);
  expect(subject.table.get('key')).toHaveLength(value.length);
});

test('a scan does not keep the files of deleted rows', async () => {
  await subject.perform({ kind: 'tableWrite', changes: [['key', new Uint8Array(9)]] });
  await subject.perform({ kind: 'tableFlush' });
  expect(subject.table.scan('a', 'z', 10)).toHaveLength(1);
  await subject.perform({ kind: 'tableWrite', changes: [['key', undefined]] });
  await subject.perform({ kind: 'tableCompact', liveBytes: 0 });
  expect(tableFiles(subject.directory)).toEqual([]);
});

test('a missing table file counts as damage, and the other files are kept', async () => {
  await subject.perform({ kind: 'tableWrite', changes: [['key', new Uint8Array(9)]] });
  await subject.perform({ kind: 'tableFlush' });
  await subject.crash();
  rmSync(tableFiles(subject.directory)[0]!);
  expect(await subject.perform({ kind: 'tableOpen' })).toBe('damaged');
  expect(subject.table.setAside()).toBe(true);
  expect(await subject.perform({ kind: 'tableOpen' })).toBe('ok');
  expect(readdirSync(join(subject.directory, 'table.damaged-1'))).toContain('CURRENT');
});
