import { readFileSync } from 'node:fs';
import { runScenario } from '../../src/experiment/application';
import { RunEvaluator } from '../../src/experiment/run-evaluator';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import { runUntilQuiescent } from '../../src/search/quiescence';
import { ANOMALIES } from '../support/anomalies';
import { scaledTrials } from '../support/trials';
import { scenarioOf } from '../support/yaml-files';

const TEXT = readFileSync(`${__dirname}/planted/store.yaml`, 'utf8');
/** Settings in which read and write quorums need not intersect. */
const UNSAFE = `${TEXT.replace('strict', 'sloppy').replace('r: 2', 'r: 1').replace('w: 2', 'w: 1')}
expect: [acknowledgedWritesSurvive]`;

test('stopping at quiescence gives the same results as a full run', () => {
  const judged = Array.from({ length: scaledTrials(12) }, (_, i) => {
    const seed = String(i + 1);
    const written = scenarioOf(i % 2 === 0 ? TEXT : UNSAFE, seed);
    const scenario = generateScenario(written, seed, { beyond: true });
    const judge = new RunEvaluator(scenario);
    const whole = judge.finish(runScenario(scenario, seed, judge.sinks));
    expect(runUntilQuiescent(scenario, seed, written.durationTicks)).toEqual(whole);
    return whole.result;
  });
  // The seeds must include both passing and failing runs.
  expect(new Set(judged).size).toBeGreaterThan(1);
});

test.each(ANOMALIES.filter(({ fault }) => /^ {2}- (replicasAgree|viewsAgree)$/m.test(fault)))(
  '$name never quiesces, so it runs to the end and fails',
  ({ fault }) => {
    const scenario = scenarioOf(fault);
    const judge = new RunEvaluator(scenario);
    const whole = judge.finish(runScenario(scenario, '1', judge.sinks));
    expect(whole.result).toBe('short');
    expect(runUntilQuiescent(scenario, '1', scenario.durationTicks / 2)).toEqual(whole);
  },
);
