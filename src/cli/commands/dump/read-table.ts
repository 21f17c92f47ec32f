/** Reads the records of a stopped node that uses `lsm` storage, without modifying its files. */

import { InputError } from '../../../common/input-error';
import { readTableRecords } from '../../../node/storage/lsm/stored-table-records';
import type { StoredRecord } from '../../../node/store/record';
import { RocksTable } from '../../../server/host/rocks-table';
import { loadRocksDb } from '../../../server/host/rocksdb';
import { runDiskTask } from '../../files/run-disk-task';

const PROBLEM =
  'the data is damaged or incomplete; start the node to rebuild it from its peers, or restore a backup';

/** @throws InputError if the node's data cannot be read completely */
export async function readTable(
  directory: string,
  visit: (key: string, record: StoredRecord) => void,
): Promise<void> {
  const fail = (): never => {
    throw new InputError(directory, PROBLEM);
  };
  const table = new RocksTable(await loadRocksDb(), directory, { readOnly: true });
  try {
    const opened = await table.perform({ kind: 'tableOpen' });
    if (!opened.ok) throw new InputError(directory, `cannot be read: ${String(opened.code)}`);
    if ((await runDiskTask(directory, readTableRecords(table, fail, visit))) !== undefined) fail();
  } finally {
    await table.close();
  }
}
