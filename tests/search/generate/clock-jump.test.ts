import { survivesClockJumps } from '../../../src/search/generate/cluster/clock-jump';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';

const WRITTEN = scenarioOf('duration: 16s\ncluster: { nodes: 5, preset: production }');

test('a key gets a TTL during a clock jump, and is read when the jump ends', () => {
  const round = Array.from({ length: 20 }, (_, i) => generateScenario(WRITTEN, String(i)).faults);
  const faults = round.find((steps) => steps.some(({ id }) => id.endsWith('clock jump 1')))!;
  const step = (name: string) =>
    faults.find(({ id }) => id.endsWith(name)) as { at: number; keys?: string[] };
  const writes = step('clock jump 1 writes');
  expect(writes).toMatchObject({ at: step('clock jump 1').at, operations: ['put', 'expire'] });
  expect(step('clock jump 1 reads')).toMatchObject({
    at: step('clock jump 1 ends').at,
    keys: writes.keys,
    operations: ['read'],
  });
});

test('no clock jumps if a starting node needs no peer to trust its clock', () => {
  const { cluster } = WRITTEN;
  expect(survivesClockJumps(cluster)).toBe(true);
  expect(survivesClockJumps({ ...cluster, store: { ...cluster.store!, writeQuorum: 1 } })).toBe(
    false,
  );
});
