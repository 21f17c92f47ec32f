import { runToEnd } from '../../src/run/run-to-end';
import { Expectations } from '../../src/analysis/checks/expectations';
import type { ExpectationResult } from '../../src/history/verdict';
import { scenarioOf } from './yaml-files';

/** Runs a YAML scenario and returns the expectations that were not met. */
export function unmet(text: string, seed: string): ExpectationResult[] {
  const scenario = scenarioOf(text, seed);
  const expectations = new Expectations(scenario);
  const expected = expectations.finish(runToEnd(scenario, seed, expectations.sinks));
  if (expected.length === 0) throw new Error('the scenario has no expectations');
  return expected.filter(({ result }) => result !== 'pass');
}
