import { readFileSync } from 'node:fs';
import { ClockCorrections } from '../../../src/analysis/state/clock-corrections';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { scenarioOf, unmetOf } from '../../support/yaml-files';
import { runToEnd } from '../../../src/run/run-to-end';

const STEPS = {
  purge: '{ at: 3s, clock: { nodes: [n1, n2, n3], step: 5h } }',
  restarts: '{ at: 7s, crash: { nodes: [n1, n2], restartAfter: 10ms } }',
  correction: '{ at: 8s, clock: { nodes: [n1, n2, n3], step: -5h } }',
};

function correctionsAfter(steps: Partial<typeof STEPS>): ClockCorrections | undefined {
  const scenario = scenarioOf(`duration: 9s
cluster: { nodes: 3, preset: production, replication: { tombstoneGrace: 90s, offerRetry: 50ms } }
workload:
  operations:
    - { at: 1s, operation: put, key: deleted, value: v }
    - { at: 1s, operation: put, key: kept, value: v }
    - { at: 2s, operation: delete, key: deleted }
faults: [${Object.values({ ...STEPS, ...steps }).join(', ')}]`);
  const corrections = ClockCorrections.of(scenario);
  runToEnd(scenario, '1', corrections ? [corrections] : []);
  return corrections;
}

test('only an earlier write of a purged key may be repeated', () => {
  const corrections = correctionsAfter({})!;
  expect(corrections.mayRepeat('deleted', 1)).toBe(true);
  expect(corrections.mayRepeat('kept', 1)).toBe(false);
  expect(corrections.mayRepeat('deleted', Infinity)).toBe(false);
});

test.each([
  { restarts: STEPS.restarts.replace('n1, ', '') },
  { correction: STEPS.correction.replace('n1, n2, ', '') },
  { correction: STEPS.correction.replace('-5h', '-10s') },
])('no write may be repeated with %j', (steps) => {
  expect(correctionsAfter(steps)?.mayRepeat('deleted', 1) ?? false).toBe(false);
});

test('the lemmas allow the repeated put that a search found', () => {
  const text = readFileSync('tests/search/found/retry-across-a-clock-correction.yaml', 'utf8');
  const scenario = scenarioOf(text.replace('linearizable', 'lemmasHold'));
  expect(unmetOf(runAsWritten(scenario, { seed: '6319' }))).toEqual([]);
});
