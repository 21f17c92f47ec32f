/** Compares theoretical predictions with the medians of many seeded runs. */

import { cluster, runScenario, type ScenarioSpec } from '../../../src/index';
import { RUN_METRICS } from '../../../src/analysis/measures/run-metrics';
import type { Measures } from '../../../src/analysis/measures/measures';
import { medianInterval } from '../../../src/analysis/measures/confidence-intervals';
import { predictMetrics } from '../../../src/analysis/measures/predicted-metrics';

/** Returns the run's metrics by name. */
function figures(measures: Measures): Record<string, number | undefined> {
  return Object.fromEntries(RUN_METRICS.map(({ name, of }) => [name, of(measures)]));
}

test('heartbeat medians fall within the predicted ranges', () => {
  // The crash time is random within one period.
  const options: ScenarioSpec = {
    nodes: 32,
    duration: '90s',
    faults: [{ at: '40s..41s', crash: 'n4' }],
  };
  const { 'first removal': first, 'all removed': all, messages } = predictMetrics(cluster(options));
  const samples = Array.from({ length: 20 }, (_, i) => {
    const seed = String(i);
    return figures(runScenario(cluster(options, { seed }), { seed }).measures);
  });
  const median = (name: string) =>
    samples.map((sample) => sample[name]!).sort((a, b) => a - b)[samples.length / 2]!;
  expect(median('first removal')).toBeGreaterThanOrEqual(first!.low);
  expect(median('first removal')).toBeLessThanOrEqual(first!.high);
  expect(median('all removed')).toBeGreaterThanOrEqual(all!.low);
  expect(median('all removed')).toBeLessThanOrEqual(all!.high);
  // Joins and messages to suspects add less than 5%.
  expect(median('messages') / messages!.low).toBeGreaterThan(1);
  expect(median('messages') / messages!.low).toBeLessThan(1.05);
});

// These runs have no message loss and one crash at a random time.
test.each([
  ['swim', ['first suspicion', 'first removal'], 50],
  ['lifeguard', ['first suspicion', 'first removal'], 50],
  ['phi', ['first suspicion', 'first removal'], 10],
] as const)(
  'the prediction for %s overlaps the confidence interval of the median',
  (membership, names, seeds) => {
    const options: ScenarioSpec = {
      nodes: 10,
      duration: '60s',
      membership,
      faults: [{ at: '20s..25s', crash: 'n4' }],
    };
    const samples = Array.from({ length: seeds }, (_, i) => {
      const seed = String(i);
      return figures(runScenario(cluster(options, { seed }), { seed }).measures);
    });
    const predicted = predictMetrics(cluster(options));
    for (const name of names) {
      const { interval } = medianInterval(samples.map((sample) => sample[name]!));
      const { low, high } = predicted[name]!;
      expect(interval![0]).toBeLessThanOrEqual(high);
      expect(interval![1]).toBeGreaterThanOrEqual(low);
    }
  },
);
