/** System records, whose keys may be longer than client keys. */

import { LOG_DEFAULTS, MEMORY } from '../../../src/hash-table/storage/storage-options';
import type { StorageEvent } from '../../../src/hash-table/storage/storage-events';
import {
  KEY_BYTES_MAX,
  SYSTEM_KEY_EXTRA_BYTES,
  INTERNAL_KEY_PREFIX,
} from '../../../src/hash-table/data/record';
import { recordOf, StorageMachine } from './machine';

const LONGEST = `${INTERNAL_KEY_PREFIX}${'é'.repeat((KEY_BYTES_MAX + SYSTEM_KEY_EXTRA_BYTES) / 2 - 1)}n`;

test.each([MEMORY, LOG_DEFAULTS, { ...LOG_DEFAULTS, snapshotEvery: 1 }])(
  'the longest system key is stored like any other key: %j',
  (options) => {
    const machine = new StorageMachine(options).settle();
    machine.storage.put('a', recordOf(1));
    machine.storage.put(LONGEST, recordOf(2));
    machine.settle().crash('lost').settle();
    expect(machine.recovered).toEqual(
      new Map([
        ['a', recordOf(1)],
        [LONGEST, recordOf(2)],
      ]),
    );
    const recalled = machine.host.events.filter(({ kind }) => kind === 'recalled');
    const keys = (recalled as Extract<StorageEvent, { kind: 'recalled' }>[]).map(({ key }) => key);
    // System records are not reported as replica records.
    expect(keys).toEqual(options.kind === 'memory' ? [] : ['a']);
    machine.storage.remove(LONGEST);
    machine.settle().crash('lost').settle();
    expect([...machine.recovered!.keys()]).toEqual(['a']);
  },
);

test('the WAL rejects a longer key', () => {
  const machine = new StorageMachine(LOG_DEFAULTS).settle();
  expect(() => machine.storage.put(`${LONGEST}n`, recordOf(1))).toThrow(RangeError);
});
