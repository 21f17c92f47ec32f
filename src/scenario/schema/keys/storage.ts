/** The `storage` section, which selects the storage engine. */

import { LOG_DEFAULTS } from '../../../hash-table/storage/storage-options';
import type { Path } from '../core/tree';
import { omitUndefined } from '../../../common/omit-undefined';
import { type BuildContext, STORE_HINT, STORE_PATH } from '../core/build-context';
import { count, duration, flag, word } from '../core/scalar-kinds';
import { map } from '../core/container-kinds';

const { fsync, batchRecords, checksum, snapshotEvery, renameBeforeTruncate } = LOG_DEFAULTS;
const BATCH_TIME = '10ms';

const settings = map(
  'Storage engine.',
  {
    kind: word(
      '`memory` is an idealized store that never loses a write. `log` keeps records in memory and `lsm` on disk, each behind a write-ahead log (WAL).',
      ['memory', 'log', 'lsm'],
    ),
  },
  {
    fsync: word(
      'When to fsync the WAL: before each acknowledgment (`always`), once per group commit (`batch`), or `never`. With `never`, a power failure loses acknowledged writes.',
      ['always', 'batch', 'never'],
      { builderDefault: fsync },
    ),
    batchTime: duration('With `fsync: batch`, the longest that a change waits for an fsync.', {
      builderDefault: BATCH_TIME,
      field: 'batchTicks',
    }),
    batchRecords: count('With `fsync: batch`, the number of changes that triggers an fsync.', {
      min: 1,
      max: 100_000,
      builderDefault: batchRecords,
    }),
    checksum: flag('Verify checksums during WAL replay.', {
      builderDefault: checksum,
    }),
    snapshotEvery: count('Minimum number of changes between snapshots.', {
      min: 1,
      max: 10_000_000,
      builderDefault: snapshotEvery,
    }),
    renameBeforeTruncate: flag(
      'Rename a new snapshot into place before truncating the WAL. Disabling this causes anomaly S17.',
      { builderDefault: renameBeforeTruncate },
    ),
  },
  { implicitDefault: '{ kind: memory }' },
);

export const storage: typeof settings = {
  ...settings,
  build: (found, setting, path) => {
    const { values, hasStore } = setting;
    if (!hasStore) {
      values.report(path, `needs a store: ${STORE_HINT}`, STORE_PATH);
    }
    rejectInapplicableKeys(found, setting, path);
    const built = settings.build(found, setting, path);
    // With `tick: course`, a default in milliseconds cannot be converted to ticks, so `cluster()`
    // supplies the batch time.
    const usesDefaultBatchTime = found.fsync === 'batch' && found.batchTime === undefined;
    if (!usesDefaultBatchTime || values.tickMicros === undefined) return built;
    return { ...built, batchTicks: values.defaultTicks([...path, 'batchTime'], BATCH_TIME) };
  },
  write: (built, inWords) => {
    const {
      batchTime,
      batchRecords: records,
      ...others
    } = settings.write(built, inWords) as ParsedStorage;
    return others.fsync === 'batch' ? { ...others, batchTime, batchRecords: records } : others;
  },
};

type ParsedStorage = Parameters<typeof settings.build>[0];

/** Rejects WAL keys with `kind: memory`, and batch keys without `fsync: batch`. */
function rejectInapplicableKeys(
  { kind, ...others }: ParsedStorage,
  { values }: BuildContext,
  path: Path,
): void {
  const { batchTime, batchRecords: records, fsync: synced } = others;
  const [misplaced, home, basis] =
    kind === 'memory'
      ? [others, 'kind: log` or `kind: lsm', 'kind']
      : [synced === 'batch' ? {} : { batchTime, batchRecords: records }, 'fsync: batch', 'fsync'];
  for (const name of Object.keys(omitUndefined(misplaced))) {
    values.report([...path, name], `applies only with \`${home}\``, [...path, basis]);
  }
}
