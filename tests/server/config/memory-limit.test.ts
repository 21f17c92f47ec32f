import { defaultMaxMemory } from '../../../src/server/config/memory-limit';
import { defaultSettings, readSettings } from '../../../src/server/config/settings';

const MIB = 1024 * 1024;

test.each([
  [1064, '', 400],
  [258, '--max-old-space-size=4096 --max_old_space_size=66', 20],
  [50, '', 1],
])('a heap of %i MiB with flags "%s" holds %i MiB of records', (heap, flags, records) => {
  expect(defaultMaxMemory(heap * MIB, flags)).toBe(records * MIB);
});

test('a configuration file overrides the default', () => {
  const file = Buffer.from('cluster: { replication: { maxMemory: 8192MiB } }');
  expect(readSettings('file', file).store?.maxMemoryBytes).toBe(8192 * MIB);
  expect(defaultSettings().store?.maxMemoryBytes).toBe(defaultMaxMemory());
});
