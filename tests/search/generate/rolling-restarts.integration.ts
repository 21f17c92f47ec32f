import { readFileSync } from 'node:fs';
import { generate } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';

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
