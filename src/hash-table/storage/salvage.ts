/**
 * Offline repair of a damaged data directory. Collects the records that are still readable and
 * writes them to a new snapshot. That snapshot always has the format of `log` storage, which a node
 * with `lsm` storage migrates at its next start.
 */

import { HashTrie } from '../../host/base/hash-trie';
import type { FileOperation } from '../../host/host';
import { mergeRecords } from '../conflicts/make-resolution';
import {
  IDENTITY_KEY,
  isDataComplete,
  lossMarker,
  MARKER_DATA_MISSING,
  MARKER_INTACT,
} from '../data/loss-marker';
import { INTERNAL_KEY_PREFIX } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import { TABLE } from '../../host/table';
import {
  decodePersistedRing,
  encodePersistedRing,
  RING_KEY,
} from '../ring/consensus/persisted-ring';
import { ChunkedFile } from './chunked-file';
import { type DiskTask, inOrder, SYNC_DIRECTORY } from './disk-task';
import { FORMAT_VERSION, TABLE_FORMAT_VERSION } from './file-header';
import { generationsOf, nextSuffix, tableOf, watermarkOf } from './generations';
import { DAMAGED, STORAGE_FILES, WATERMARK } from './file-names';
import { findNewerFormat, openFiles, recoverRecords } from './recovery';
import { type FileReport, SalvageReader } from './salvage-reader';
import {
  DISCARD_SNAPSHOT,
  INSTALL_SNAPSHOT,
  type SnapshotContent,
  writeSnapshot,
} from './compaction';
import { readWatermark } from './watermark';

type Records = HashTrie<StoredRecord>;

/** The table that holds the records of `lsm` storage that are not in the WAL. */
export interface NeededTable {
  /** Undefined if the table is missing. */
  readonly name: string | undefined;
  /** The sequence number that the table must have reached for the WAL to complete it. */
  readonly from: number;
  /** The last sequence number in the other files; undefined if it is unknown. */
  readonly to: number | undefined;
}

export interface SalvagePlan {
  readonly kind: 'damaged';
  readonly reports: readonly FileReport[];
  readonly records: Records;
  /** The number of client keys in `records` that have a value. */
  readonly keys: number;
  /** The number of changes that are known to have followed the last readable one. */
  readonly lostAtEnd: number;
  /** Whether no snapshot or WAL with data was found, so that the extent of the loss is unknown. */
  readonly isLossUnknown: boolean;
  readonly table: NeededTable | undefined;
  /** Files that were set aside as damaged and are not used, normally because they are obsolete. */
  readonly unused: readonly string[];
  /**
   * The suffix with which the current snapshot and WAL files are renamed, so that salvage does not
   * overwrite them.
   */
  readonly suffix: string;
}

export type SalvageDiagnosis =
  SalvagePlan | { readonly kind: 'intact' } | { readonly kind: 'newer'; readonly file: string };

/**
 * Reads the data directory and reports which records can be salvaged. Does not modify any file.
 * @param names the names of all files in the data directory
 * @param hasPeers whether the node has peers, from which it has been trying to rebuild. Its current
 * files then hold only copies of their data, and are not used.
 */
export function* diagnose(names: readonly string[], hasPeers = false): DiskTask<SalvageDiagnosis> {
  if (yield* isIntact()) return { kind: 'intact' };
  const records: Records = new HashTrie();
  const reports: FileReport[] = [];
  let table: NeededTable | undefined;
  let lostAtEnd = 0;
  let isLossUnknown = true;
  const generations = yield* generationsOf(names);
  for (const generation of generations.slice(hasPeers ? 1 : 0)) {
    const reader = new SalvageReader();
    for (const name of generation) {
      const file = yield* ChunkedFile.open(name);
      const { version = 0 } = file;
      if (version > FORMAT_VERSION && version !== TABLE_FORMAT_VERSION)
        return { kind: 'newer', file: name };
      reports.push(yield* reader.read(file));
    }
    const { last, tableNumber } = reader;
    lostAtEnd += Math.max(0, (yield* readWatermark(watermarkOf(generation))) - (last ?? Infinity));
    const name = reader.needsTable ? tableOf(generation, names) : undefined;
    const hasTable = name !== undefined || reader.checkpoint > 0;
    // Skip these files if they contain no client keys and were written while the node was missing
    // its data. A node creates such files when it starts empty after detecting damage.
    const isEmpty = !hasTable && countKeys(reader.records) === 0;
    if (isEmpty && !isDataComplete(reader.records.get(IDENTITY_KEY))) continue;
    isLossUnknown = false;
    if (hasTable) table ??= { name, from: tableNumber, to: last };
    for (const [key, record] of reader.records)
      records.set(key, mergeRecords(records.get(key), record));
    // Read older files only if the node was still rebuilding when it wrote these ones. Otherwise
    // the older files are obsolete, and merging them could resurrect deleted keys.
    if (reader.records.get(IDENTITY_KEY)?.value !== MARKER_DATA_MISSING) break;
  }
  if (isLossUnknown) {
    const name = tableOf(generations.length === 0 ? [TABLE] : [], names);
    if (name !== undefined) table = { name, from: 0, to: undefined };
  }
  const used = [table?.name, ...reports.map(({ file }) => file)];
  const unused = names.filter(
    (name) => name.includes(DAMAGED) && !name.startsWith(WATERMARK) && !used.includes(name),
  );
  // Peers may have writes that the salvaged records lack, so the node must still rebuild.
  records.set(IDENTITY_KEY, lossMarker(hasPeers ? MARKER_DATA_MISSING : MARKER_INTACT));
  return {
    kind: 'damaged',
    reports,
    records,
    keys: countKeys(records),
    lostAtEnd,
    isLossUnknown,
    table,
    unused,
    suffix: nextSuffix(names),
  };
}

/**
 * Writes the salvaged records as a new snapshot. Returns false if the disk is full. The final
 * rename is the commit point: until then the node still counts as damaged, and the salvage can be
 * repeated.
 */
export function* applySalvage({
  records,
  suffix,
}: Pick<SnapshotContent, 'records'> & Pick<SalvagePlan, 'suffix'>): DiskTask<boolean> {
  const setAside = STORAGE_FILES.flatMap((file): FileOperation[] => [
    { kind: 'rename', file, to: file + suffix },
    SYNC_DIRECTORY,
  ]);
  // Use a nonzero sequence number. With 0, recovery could not detect a later loss of this snapshot.
  const isWritten = yield* writeSnapshot({ records, number: 1 }, true);
  const ok = isWritten && (yield* inOrder([...setAside, ...INSTALL_SNAPSHOT]));
  if (!ok) yield DISCARD_SNAPSHOT;
  return ok;
}

/** Revokes the vote in salvaged ring state, because its latest promises may have been unreadable. */
export function* withoutVote(records: SnapshotContent['records']): SnapshotContent['records'] {
  for (const [key, record] of records) {
    const ring = key === RING_KEY ? decodePersistedRing(record.value) : undefined;
    if (ring === undefined) yield [key, record];
    else yield [key, { ...record, value: encodePersistedRing({ ...ring, isVoter: false }) }];
  }
}

/** Whether the current files are healthy enough for the node to serve without salvage. */
function* isIntact(): DiskTask<boolean> {
  const files = yield* openFiles();
  if (findNewerFormat(files) !== undefined) return false;
  const found = yield* recoverRecords(files, true);
  return 'records' in found && isDataComplete(found.records.get(IDENTITY_KEY));
}

/** Counts the client keys that have a value. */
export function countKeys(records: SnapshotContent['records']): number {
  let keys = 0;
  for (const [key, { deleted }] of records)
    if (!deleted && !key.startsWith(INTERNAL_KEY_PREFIX)) keys++;
  return keys;
}
