/** The scenario pairs in testcases/anomalies: one shows an anomaly, the other prevents it. */

import { join } from 'node:path';
import { anomaliesIn, type Anomaly } from '../../scripts/docs/anomaly-files';
import { runToEnd } from '../../src/run/run-to-end';
import { Expectations } from '../../src/analysis/checks/expectations';
import { ROOT } from './cli-program';
import { scenarioOf } from './yaml-files';

export const ANOMALIES: readonly Anomaly[] = anomaliesIn(join(ROOT, 'testcases', 'anomalies'));

/** Runs a scenario and returns one `check: verdict` line per expectation. */
export function verdictsOf(text: string, seed: string): string[] {
  const scenario = scenarioOf(text, seed);
  const expectations = new Expectations(scenario);
  const run = runToEnd(scenario, seed, expectations.sinks);
  return expectations.finish(run).map(({ verdict: { check, verdict } }) => `${check}: ${verdict}`);
}

/** Lists the checks that do not fail in the fault scenario, or do not pass in the cure scenario. */
export function unexpectedVerdicts({ fault, cure }: Anomaly, seeds: number): string[] {
  return Array.from({ length: seeds }, (_, i) => String(i + 1)).flatMap((seed) => {
    const wrong = verdictsOf(fault, seed).filter((verdict) => !verdict.endsWith(': fail'));
    const right = verdictsOf(cure, seed).filter((verdict) => !verdict.endsWith(': pass'));
    return [
      ...wrong.map((verdict) => `seed ${seed}, fault: ${verdict}`),
      ...right.map((verdict) => `seed ${seed}, cure: ${verdict}`),
    ];
  });
}
