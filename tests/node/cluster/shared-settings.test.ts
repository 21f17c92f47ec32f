import {
  describePermanentChange,
  permanentSettings,
} from '../../../src/node/cluster/shared-settings';

test.each([
  ['wall', 'hybrid', undefined],
  ['vector', 'vector', undefined],
  ['hybrid', 'vector', 'the data directory has replication.clock wall or hybrid, and n has vector'],
  ['vector', 'hybrid', 'the data directory has replication.clock vector, and n has hybrid'],
])('a node created with clock %s restarts with %s', (before, after, problem) => {
  const recorded = permanentSettings({ 'replication.clock': before });
  expect(describePermanentChange({ 'replication.clock': after }, recorded, 'n')).toBe(problem);
});
