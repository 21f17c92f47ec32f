import {
  LOG_DEFAULTS,
  type LogOptions,
  MEMORY,
} from '../../../src/hash-table/storage/storage-options';
import { describeConformance } from './conformance';

const LOG: LogOptions = { ...LOG_DEFAULTS, snapshotEvery: 3 };

describe('memory', () => {
  describeConformance(MEMORY, true);
});

describe('a WAL with fsync always', () => {
  describeConformance(LOG, true);
});

describe('a WAL with a watermark', () => {
  const options = { ...LOG, guardsFiles: true };
  describeConformance(options, true);
});

describe('a WAL with fsync batch', () => {
  describeConformance({ ...LOG, fsync: 'batch', batchRecords: 2, batchTicks: 5 }, true);
});

describe('a WAL with fsync never', () => {
  describeConformance({ ...LOG, fsync: 'never' }, false);
});
