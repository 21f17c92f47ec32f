import { readFileSync } from 'node:fs';
import { generate } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';

test('nodes and zones restart with and without congestion, and must stay available', () => {
  const written = scenarioOf(readFileSync('testcases/zones.yaml', 'utf8'));
  const runs = Array.from({ length: 300 }, (_, i) => generate(written, String(i + 1))).filter(
    ({ shape }) => shape === 'rolling restart',
  );
  const cases = runs.map(({ scenario: { faults, expect: checks } }) => {
    expect(checks).toContainEqual({ check: 'healthyQuorumServes' });
    const unit = faults.some((step) => 'byZone' in step) ? 'zone' : 'node';
    return `${unit}, ${faults.some((step) => 'slow' in step) ? 'slow' : 'fast'}`;
  });
  expect(new Set(cases)).toEqual(new Set(['node, fast', 'node, slow', 'zone, fast', 'zone, slow']));
});

test('a run ends soon after its clients, although its failure detector is slow', () => {
  const written = scenarioOf(readFileSync('testcases/production.yaml', 'utf8'));
  const seeds = Array.from({ length: 20 }, (_, i) => String(i + 1));
  const seed = seeds.find((each) => generate(written, each).shape === 'rolling restart')!;
  const { scenario, unmet } = runGenerated(written, seed);
  expect(unmet).toEqual([]);
  expect(scenario.durationTicks).toBeLessThan(2 * written.durationTicks);
});
