/** The `disk` section of a scenario file. */

import { count, duration, flag, word } from '../core/scalar-kinds';
import { map } from '../core/container-kinds';
import { FILE_SYSTEMS } from '../../../simulation/file-system';

const RECORDS_MAX = 10_000_000;

export const disk = map(
  "Each node's simulated disk.",
  {},
  {
    latency: duration('Duration of a disk operation.', {
      min: 0,
      default: '0s',
      field: 'latencyTicks',
    }),
    fsync: duration('Time that an fsync takes in addition to `latency`.', {
      min: 0,
      implicitDefault: '0s',
      field: 'fsyncTicks',
    }),
    copyOnWrite: flag(
      'Whether a full disk also fails half of its truncations, renames, deletions, overwrites and fsyncs.',
    ),
    fileSystem: word(
      "When the name of a new file of users' code survives a power failure: once its directories are synced (`posix`), or also once the file is (`ext4`).",
      FILE_SYSTEMS,
      { implicitDefault: '`posix`' },
    ),
    reorder: flag(
      'Whether concurrent `fs` calls finish in random order. A search sets it in half of its runs.',
    ),
    maxRecords: count('Capacity of the disk, in records.', {
      max: RECORDS_MAX,
      default: RECORDS_MAX,
    }),
  },
);
