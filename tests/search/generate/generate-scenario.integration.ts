import { runScenario } from '../../../src/experiment/application';
import { RunEvaluator } from '../../../src/experiment/run-evaluator';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { failureSignature } from '../../../src/search/failure-signature';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { trialSeeds } from '../../support/trials';
import { scenarioOf, SHIPPED_YAML } from '../../support/yaml-files';
import { SAFE } from './safe-scenario';

test('every shipped scenario with generated faults round-trips through YAML', () => {
  for (const [i, [, text]] of SHIPPED_YAML.entries()) {
    const seed = String(i);
    const whole = generateScenario(scenarioOf(text, seed), seed, { beyond: i % 2 === 0 });
    // Long runs have thousands of steps, which take seconds to parse.
    const generated = { ...whole, faults: whole.faults.slice(0, 200) };
    expect(scenarioOf(toYaml(generated), seed)).toEqual(generated);
  }
});

test('a generated scenario has the same fingerprint after a YAML round trip', () => {
  for (const seed of trialSeeds(24)) {
    const generated = generateScenario(SAFE, seed, { beyond: true });
    const again = scenarioOf(toYaml(generated));
    expect(runScenario(again, seed).fingerprint).toBe(runScenario(generated, seed).fingerprint);
  }
});

test('no acknowledged write is lost under faults that the settings tolerate', () => {
  const kinds = new Set<string>();
  for (const seed of trialSeeds(80)) {
    const generated = generateScenario(SAFE, seed);
    for (const { id } of generated.faults) kinds.add(id.replace(/ \d+.*/, ''));
    expect([seed, failureIn(generated, seed)]).toEqual([seed, undefined]);
  }
  expect(kinds.size).toBeGreaterThan(10);
});

function failureIn(scenario: Scenario, seed: string) {
  const evaluator = new RunEvaluator(scenario);
  return failureSignature(evaluator.finish(runScenario(scenario, seed, evaluator.sinks)));
}
