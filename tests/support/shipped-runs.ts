/** Shipped scenarios, run: what came of what each expects. */

import { runScenario } from '../../src/experiment/application';
import { Expectations } from '../../src/analysis/checks/expectations';
import type { ExpectationResult } from '../../src/history/verdict';
import { scenarioOf } from './yaml-files';

/** What a scenario expects that did not come out so with a seed. */
export function unmet(text: string, seed: string): ExpectationResult[] {
  const scenario = scenarioOf(text, seed);
  const expectations = new Expectations(scenario);
  const expected = expectations.finish(runScenario(scenario, seed, expectations.sinks));
  if (expected.length === 0) throw new Error('it expects nothing');
  return expected.filter(({ result }) => result !== 'pass');
}
