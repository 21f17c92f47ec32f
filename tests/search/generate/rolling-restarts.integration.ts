import { readFileSync } from 'node:fs';
import { QuorumCalls } from '../../../src/hash-table/requests/quorum-call';
import { generate } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';

/** Returns the rolling-restart runs among the first seeds of a test case. */
function rollingRuns(name: string) {
  const written = scenarioOf(readFileSync(`testcases/${name}.yaml`, 'utf8'));
  return Array.from({ length: 150 }, (_, i) => String(i + 1))
    .map((seed) => ({ written, seed, ...generate(written, seed) }))
    .filter(({ shape }) => shape === 'rolling restart');
}

afterEach(() => jest.restoreAllMocks());

test('nodes and zones restart with and without congestion, and must stay available', () => {
  const cases = rollingRuns('zones').map(({ scenario: { faults, expect: checks } }) => {
    expect(checks).toContainEqual({ check: 'healthyQuorumServes' });
    const unit = faults.some((step) => 'byZone' in step) ? 'zone' : 'node';
    return `${unit}, ${faults.some((step) => 'slow' in step) ? 'slow' : 'fast'}`;
  });
  expect(new Set(cases)).toEqual(new Set(['node, fast', 'node, slow', 'zone, fast', 'zone, slow']));
});

test('a search finds a read that is lost to two restarts in turn', () => {
  const resend = jest.spyOn(QuorumCalls.prototype, 'onConnectionChanged').mockImplementation();
  const found = rollingRuns('production')
    .filter(({ scenario }) => scenario.cluster.cpu !== undefined)
    .find(({ written, seed }) => runGenerated(written, seed).unmet.length > 0)!;
  resend.mockRestore();
  expect(runGenerated(found.written, found.seed).unmet).toEqual([]);
});
