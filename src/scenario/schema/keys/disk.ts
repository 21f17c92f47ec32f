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
      'Models a copy-on-write file system. On a full disk, half of the truncations, renames, deletions, overwrites and fsyncs then fail too.',
    ),
    fileSystem: word(
      'When a file that your code creates keeps its name through a power failure. With `posix`, its directory must have been synced. With `ext4`, syncing the file is enough.',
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
