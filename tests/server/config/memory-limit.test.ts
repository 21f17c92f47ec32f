import { defaultMaxMemory } from '../../../src/server/config/memory-limit';
import { defaultSettings, readSettings } from '../../../src/server/config/settings';

const MIB = 1024 * 1024;

test.each([
  [1016, 400],
  [66, 20],
  [2, 1],
])('an old space of %i MiB holds %i MiB of records', (oldSpace, records) => {
  expect(defaultMaxMemory(oldSpace * MIB)).toBe(records * MIB);
});

test('a configuration file overrides the default', () => {
  const file = Buffer.from('cluster: { replication: { maxMemory: 8192MiB } }');
  expect(readSettings('file', file).store?.maxMemoryBytes).toBe(8192 * MIB);
  expect(defaultSettings().store?.maxMemoryBytes).toBe(defaultMaxMemory());
});
