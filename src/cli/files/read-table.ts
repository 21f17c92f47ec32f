/** Reads the table of a stopped node that uses `lsm` storage, without modifying its files. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InputError } from '../../common/input-error';
import { readTableRecords } from '../../hash-table/storage/lsm/stored-table-records';
import type { StoredRecord } from '../../host/stored-record';
import { type Table, TABLE } from '../../host/table';
import { linkWithNewMetadata } from '../../server/host/rocks-files';
import { RocksTable } from '../../server/host/rocks-table';
import { loadRocksDb } from '../../server/host/rocksdb';
import { warn } from '../terminal/terminal';
import { runDiskTask } from './run-disk-task';

class UnreadableRow extends Error {}

/**
 * Runs an action on an open table. Passes undefined if damage prevents opening the table.
 * @param name the table's name in the data directory
 * @throws InputError if the disk fails
 */
async function withTable<T>(
  directory: string,
  name: string,
  action: (table: RocksTable | undefined) => Promise<T>,
): Promise<T> {
  const table = new RocksTable(await loadRocksDb(), directory, { name, readOnly: true });
  table.onReadError = (cause) => {
    table.onReadError = undefined;
    warn(`warning: skipping data that may be intact, because a read failed: ${cause}`);
  };
  try {
    const opened = await table.perform({ kind: 'tableOpen' });
    if (!opened.ok && opened.reason !== 'damaged')
      throw new InputError(join(directory, name), `cannot be read: ${String(opened.code)}`);
    return await action(opened.ok ? table : undefined);
  } finally {
    await table.close();
  }
}

/** Like `withTable`, but also opens a table if only metadata that can be recreated is damaged. */
export function withDamagedTable<T>(
  directory: string,
  name: string,
  action: (table: Table | undefined) => Promise<T>,
): Promise<T> {
  return withTable(directory, name, async (table) => {
    if (table !== undefined) return action(table);
    const temporary = mkdtempSync(join(tmpdir(), 'ringsim-'));
    try {
      linkWithNewMetadata(await loadRocksDb(), join(directory, name), join(temporary, name));
      return await withTable(temporary, name, action);
    } finally {
      rmSync(temporary, { recursive: true });
    }
  });
}

/** Visits the node's client keys. Returns the problem if its data cannot be read completely. */
export function readTable(
  directory: string,
  visit: (key: string, record: StoredRecord) => void,
): Promise<'damaged' | 'incomplete' | 'setAside' | undefined> {
  const fail = (): never => {
    throw new UnreadableRow();
  };
  return withTable(directory, TABLE, async (table) => {
    if (table === undefined) return 'damaged';
    table.onReadError = (cause) => {
      throw new InputError(join(directory, TABLE), `cannot be read: ${cause}`);
    };
    try {
      return await runDiskTask(directory, readTableRecords(table, fail, visit));
    } catch (error) {
      if (error instanceof UnreadableRow) return 'damaged';
      throw error;
    }
  });
}
