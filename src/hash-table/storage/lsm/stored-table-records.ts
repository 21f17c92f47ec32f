/** Lets offline tools read the records of a stopped node that uses `lsm` storage. */

import { IDENTITY_KEY } from '../../data/loss-marker';
import { INTERNAL_KEY_PREFIX } from '../../data/record';
import type { StoredRecord } from '../../../host/stored-record';
import type { Table, TableFailure } from '../../../host/table';
import type { DiskTask } from '../disk-task';
import { openFiles } from '../recovery';
import { Replay } from '../replay';
import { lossOf } from '../stored-records';
import { BufferedTable } from './buffered-table';
import { readCheckpoint } from './checkpoint-file';
import { ROW } from './row-format';
import { TableRecords } from './table-records';
import { summaryField } from './table-summary';

/** Client keys are only iterated over, so their ring positions are never needed. */
const NO_LOOKUPS = {
  space: { size: 1, positionOf: () => 0 },
  cacheBytes: 0,
  isRemoving: () => false,
};

/**
 * Like `readStoredRecords`, for an open table. Memory holds only the changes in the WAL.
 * @param fail must throw; called if the table cannot be read
 */
export function* readTableRecords(
  table: Table,
  fail: (failure: TableFailure) => never,
  visit: (key: string, record: StoredRecord) => void,
): DiskTask<'damaged' | ReturnType<typeof lossOf>> {
  const files = yield* openFiles();
  const records = new TableRecords(new BufferedTable(table, fail), NO_LOOKUPS);
  const { number = 0 } = records.rows.get(ROW.summary, summaryField) ?? {};
  const checkpoint = (yield* readCheckpoint(files.snapshot)) ?? Infinity;
  if (number < checkpoint) return 'damaged';
  const changes = new Map([[IDENTITY_KEY, records.get(IDENTITY_KEY)]]);
  const replay = new Replay(files, true, ({ key, record }) => changes.set(key, record));
  if ('file' in (yield* replay.runAfter(number, checkpoint))) return 'damaged';
  const loss = lossOf(changes.get(IDENTITY_KEY));
  if (loss !== undefined) return loss;
  for (const [key, record] of records.clientRecords()) if (!changes.has(key)) visit(key, record);
  for (const [key, record] of changes)
    if (record !== undefined && !key.startsWith(INTERNAL_KEY_PREFIX)) visit(key, record);
  return undefined;
}
