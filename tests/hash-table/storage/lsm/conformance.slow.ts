import { LOG_DEFAULTS, type LsmOptions } from '../../../../src/hash-table/storage/storage-options';
import { describeConformance } from '../conformance';

const LSM: LsmOptions = { ...LOG_DEFAULTS, kind: 'lsm', snapshotEvery: 3 };

describe('a table behind a WAL with fsync always', () => {
  describeConformance(LSM, true);
});

describe('a table behind a WAL with fsync never', () => {
  describeConformance({ ...LSM, fsync: 'never' }, false);
});
