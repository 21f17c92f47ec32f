/** `storage`: what nodes keep their records in. */

import { LOG_DEFAULTS } from '../../node/storage/storage-options';
import type { Path } from '../yaml/tree';
import { given } from '../yaml/given';
import { type Setting, STORE_HINT, STORE_PATH } from '../yaml/setting';
import { count, duration, flag, word } from './kinds';
import { map } from './map';

const { fsync, batchRecords, checksum, snapshotEvery, renameBeforeTruncate } = LOG_DEFAULTS;
const BATCH_TIME = '10ms';

const settings = map(
  'How nodes store their records.',
  {
    kind: word(
      'Stable storage that loses nothing it acknowledged (`memory`), or a log of all changes in files, with snapshots (`log`).',
      ['memory', 'log'],
    ),
  },
  {
    fsync: word(
      'When the log is synced: before each acknowledgement (`always`), before many acknowledgements at once (`batch`), or not at all, so that a power failure loses acknowledged writes (`never`).',
      ['always', 'batch', 'never'],
      { usually: fsync },
    ),
    batchTime: duration('Of `batch`: how long changes are collected ...', {
      usually: BATCH_TIME,
      becomes: 'batchTicks',
    }),
    batchRecords: count('... or so many, whatever comes first.', {
      min: 1,
      max: 100_000,
      usually: batchRecords,
    }),
    checksum: flag('Whether checksums are verified when the log is read back.', {
      usually: checksum,
    }),
    snapshotEvery: count(
      'Number of changes after which a snapshot is taken; with many records, half as many as those.',
      {
        min: 1,
        max: 10_000_000,
        usually: snapshotEvery,
      },
    ),
    renameBeforeTruncate: flag(
      'Whether a snapshot is in place before the log is emptied; otherwise there is a moment without either.',
      { usually: renameBeforeTruncate },
    ),
  },
  { without: '{ kind: memory }' },
);

export const storage: typeof settings = {
  ...settings,
  build: (found, setting, path) => {
    const { values, hasStore } = setting;
    if (!hasStore) {
      values.report(path, `without a store there are no records: ${STORE_HINT}`, STORE_PATH);
    }
    refuseMisplaced(found, setting, path);
    const built = settings.build(found, setting, path);
    // In ticks of the course, which have no length, `cluster` knows how long a batch takes.
    const isUsual = found.fsync === 'batch' && found.batchTime === undefined;
    if (!isUsual || values.tickMicros === undefined) return built;
    return { ...built, batchTicks: values.defaultTicks([...path, 'batchTime'], BATCH_TIME) };
  },
  write: (built, inWords) => {
    const { batchTime, batchRecords: records, ...others } = settings.write(built, inWords) as Found;
    return others.fsync === 'batch' ? { ...others, batchTime, batchRecords: records } : others;
  },
};

type Found = Parameters<typeof settings.build>[0];

/** Keys of a log beside memory, and those of a batch where there is none. */
function refuseMisplaced({ kind, ...others }: Found, { values }: Setting, path: Path): void {
  const { batchTime, batchRecords: records, fsync: synced } = others;
  const [misplaced, home, basis] =
    kind === 'memory'
      ? [others, 'kind: log', 'kind']
      : [synced === 'batch' ? {} : { batchTime, batchRecords: records }, 'fsync: batch', 'fsync'];
  for (const name of Object.keys(given(misplaced))) {
    values.report([...path, name], `belongs to \`${home}\``, [...path, basis]);
  }
}
