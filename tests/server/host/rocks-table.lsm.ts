/** All tests that load the RocksDB binding, because jest can load it only once in a process. */

import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  closeSync,
  cpSync,
  openSync,
  readFileSync,
  renameSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { RocksTable } from '../../../src/server/host/rocks-table';
import {
  loadRocksDb,
  type RocksBinding,
  type RocksDatabase,
  type RocksTransaction,
} from '../../../src/server/host/rocksdb';
import { describeDamage } from '../support/damage-matrix';
import { until } from '../../support/node-client';
import { corruptTable, tableFiles } from '../support/table-files';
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
  // Copies of a table share cached blocks, which would hide the corruption of one copy.
  (binding as unknown as { config(options: object): void }).config({ blockCacheSize: 0 });
});
afterAll(() => {
  rmSync(root, { recursive: true });
});

describe('the table', () => {
  afterEach(() => {
    jest.restoreAllMocks();
    return subject.table.close();
  });

  describeTableContract(() => (subject = new RocksSubject()));

  test('the first change to a table deletes the blob file of an interrupted compaction', async () => {
    const value = new Uint8Array(8_192);
    await subject.perform({ kind: 'tableWrite', changes: [['key', value]] });
    await subject.perform({ kind: 'tableFlush' });
    await subject.crash();
    const path = join(subject.directory, 'table');
    const blobs = () => readdirSync(path).filter((name) => name.endsWith('.blob'));
    const live = blobs();
    writeFileSync(join(path, '000090.blob'), 'unfinished');
    await subject.perform({ kind: 'tableOpen' });
    await subject.perform({ kind: 'tableFlush' });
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

  async function writeAndFlush(key: string, bytes: number): Promise<string> {
    const value = randomBytes(bytes);
    // The first and last rows make all files overlap, so that RocksDB has to merge them.
    const rows = [
      [key, value],
      [' ', value.subarray(0, 1)],
      ['~', value.subarray(0, 1)],
    ] as const;
    const written = await subject.perform({ kind: 'tableWrite', changes: rows });
    return written === 'ok' ? subject.perform({ kind: 'tableFlush' }) : written;
  }

  function pathsOf(pattern: RegExp): string[] {
    const path = join(subject.directory, 'table');
    return readdirSync(path).flatMap((name) => (pattern.test(name) ? [join(path, name)] : []));
  }

  test.each([
    ['is created', () => Promise.resolve()],
    ['is flushed', () => writeAndFlush('a', 10)],
    [
      'is first written after a restart',
      async () => {
        await writeAndFlush('a', 10);
        await subject.crash();
        await subject.perform({ kind: 'tableOpen' });
        await subject.perform({ kind: 'tableWrite', changes: [['a', undefined]] });
      },
    ],
  ])('knows the sizes of its metadata as soon as it %s', async (_, prepare) => {
    await prepare();
    for (const pattern of [/^MANIFEST/, /^OPTIONS/]) {
      const path = pathsOf(pattern).at(-1)!;
      const bytes = readFileSync(path);
      writeFileSync(path, bytes.subarray(0, -1));
      const sizes = await subject.table.filesInUse();
      expect(sizes.get(relative(subject.directory, path))).toBe(bytes.length);
    }
  });

  test('opening a table changes no file, wherever its manifest was truncated', async () => {
    for (const key of 'abc') await writeAndFlush(key, 4_000);
    await subject.crash();
    const [manifest] = pathsOf(/^MANIFEST/) as [string];
    const bytes = readFileSync(manifest);
    const outcomes = new Set<unknown>();
    for (let size = 0; size < bytes.length; size += 16) {
      writeFileSync(manifest, bytes.subarray(0, size));
      const before = pathsOf(/./);
      const opened = await subject.perform({ kind: 'tableOpen' });
      outcomes.add(opened === 'ok' ? subject.table.scan('a', 'z', 9).length : opened);
      await subject.table.close();
      expect(pathsOf(/./)).toEqual(before);
    }
    // A table never opens as empty, which recovery would take for a new one.
    expect([...outcomes]).toEqual(['damaged', 1, 2, 3]);
  });

  test('a table without CURRENT and with several manifests is damaged, and is left unchanged', async () => {
    await writeAndFlush('key', 4_000);
    await subject.crash();
    for (const path of pathsOf(/^CURRENT$|\.log$/)) rmSync(path);
    writeFileSync(join(subject.directory, 'table', 'MANIFEST-000099'), '');
    const before = pathsOf(/./);
    expect(await subject.perform({ kind: 'tableOpen' })).toBe('damaged');
    expect(pathsOf(/./)).toEqual(before);
  });

  test('a table that another process has locked is not damaged', async () => {
    await writeAndFlush('key', 9);
    await subject.crash();
    const script = `const { RocksDatabase } = require('@harperfast/rocksdb-js');
    const database = RocksDatabase.open(process.argv[1]);
    console.log();
    process.stdin.resume().on('end', () => database.close());`;
    const other = spawn(process.execPath, ['-e', script, join(subject.directory, 'table')]);
    await once(other.stdout, 'data');
    await subject.perform({ kind: 'tableOpen' });
    const result = await subject.perform({ kind: 'tableFlush' });
    other.stdin.end();
    await once(other, 'close');
    expect(result).toBe('failed');
  });

  test('a batch succeeds although flushes complete before its commit', async () => {
    const open = jest.spyOn(binding, 'open');
    await writeAndFlush('key', 9);
    await subject.crash();
    await subject.perform({ kind: 'tableOpen' });
    await subject.perform({ kind: 'tableFlush' });
    const database = open.mock.results.at(-1)!.value as RocksDatabase &
      RocksTransaction & { flushSync(): void };
    const transaction = database.transaction.bind(database);
    let attempts = 0;
    jest.spyOn(database, 'transaction').mockImplementation((write, options) =>
      transaction((batch) => {
        write(batch);
        if (++attempts > 1) return;
        for (const key of 'xyz') {
          database.putSync(Buffer.from(key), new Uint8Array(1));
          database.flushSync();
        }
      }, options),
    );
    expect(await writeAndFlush('later', 9)).toBe('ok');
    expect(attempts).toBe(2);
    expect(subject.table.get('later')).toHaveLength(9);
  });

  test('a flush that waits for compaction counts as a stall', async () => {
    await writeAndFlush('key', 4_000);
    await subject.crash();
    await subject.perform({ kind: 'tableOpen' });
    await subject.perform({ kind: 'tableFlush' });
    // Compaction rewrites the oldest blob files. It blocks when it opens a pipe instead.
    const [blob] = pathsOf(/blob$/) as [string];
    renameSync(blob, `${blob}.moved`);
    execFileSync('mkfifo', [blob]);
    let flushes = 0;
    const writing = (async () => {
      while ((await writeAndFlush(`key${flushes}`, 4_000)) === 'ok') flushes++;
    })();
    const level0Files = () => tableFiles(subject.directory).length;
    await until(() => level0Files() >= 19 && subject.table.status()!.isStalled);
    const pipe = openSync(blob, 'r+');
    await writing;
    closeSync(pipe);
    expect(subject.table.status()!.isStalled).toBe(false);
    expect(subject.table.setAside()).toBe(true);
  });

  test.each([0, 1, 2])(
    'a compaction frees deleted values although %i passes are preempted',
    async (preempted) => {
      const open = jest.spyOn(binding, 'open');
      await subject.perform({ kind: 'tableWrite', changes: [['deleted', randomBytes(100_000)]] });
      await writeAndFlush('kept', 400_000);
      await subject.crash();
      await subject.perform({ kind: 'tableOpen' });
      await subject.perform({ kind: 'tableWrite', changes: [['deleted', undefined]] });
      const database = open.mock.results.at(-1)!.value as RocksDatabase;
      const compact = database.compact.bind(database);
      let passes = 0;
      // With the default options, a pass has the effect of the automatic compaction that preempts it.
      jest
        .spyOn(database, 'compact')
        .mockImplementation((options) => compact(passes++ < preempted ? {} : options));
      expect(await subject.perform({ kind: 'tableCompact', liveBytes: 0 })).toBe('ok');
      expect(database.getDBIntProperty('rocksdb.live-blob-file-size')).toBeLessThan(410_000);
      expect(subject.table.get('kept')).toHaveLength(400_000);
      expect(passes).toBe(preempted + 1);
    },
  );

  test('a compaction starts only if the disk has space for the live rows', async () => {
    await writeAndFlush('key', 5_000);
    jest
      .spyOn(jest.requireActual<{ statfsSync(): unknown }>('node:fs'), 'statfsSync')
      .mockReturnValue({ bavail: 2, bsize: 1_000 });
    expect(await subject.perform({ kind: 'tableCompact', liveBytes: 3_000 })).toBe('full');
    expect(await subject.perform({ kind: 'tableCompact', liveBytes: 1_000 })).toBe('ok');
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
});

describe('lsm storage in a cluster of 1', () => {
  describeDamage('lsm', 1, {
    snapshot: ['corrupt'],
    log: ['truncated'],
    table: ['missing'],
    'table/CURRENT': ['missing', 'corrupt'],
    'table/MANIFEST-*': ['missing', 'truncated'],
    'table/OPTIONS-*': ['corrupt'],
    'table/*.sst': ['missing', 'corrupt'],
    'table/*.blob': ['corrupt'],
    'table/*.log': ['corrupt'],
  });
});

describe('lsm storage in a cluster of 3', () => {
  describeDamage('lsm', 3, {
    log: ['corrupt'],
    'table/*.sst': ['missing'],
    'table/*.blob': ['truncated'],
  });
});
