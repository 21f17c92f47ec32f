import { runToEnd } from '../../../src/run/run-to-end';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { seedResultOf } from '../../../src/search/results/results';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { sweep, trialSeeds } from '../../support/trials';
import { scenarioOf, SHIPPED_CURES, SHIPPED_YAML } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';
import { SAFE } from './safe-scenario';

test('shipped scenarios with generated faults round-trip through YAML', () => {
  const all = [...SHIPPED_YAML.entries()];
  const pinned = all.filter(([i]) => i % 7 === 0);
  const others = all.filter(([i]) => i % 7 !== 0);
  for (const [i, [, text]] of sweep(pinned, others)) {
    const seed = String(i);
    const whole = generateScenario(scenarioOf(text, seed), seed, { beyond: i % 2 === 0 });
    // Long runs have thousands of steps, which take seconds to parse.
    const generated = { ...whole, faults: whole.faults.slice(0, 200) };
    expect(scenarioOf(toYaml(generated), seed)).toEqual(generated);
  }
});

test('a generated scenario has the same fingerprint after a YAML round trip', () => {
  for (const seed of sweep(['1'], trialSeeds(24).slice(1))) {
    const generated = generateScenario(SAFE, seed, { beyond: true });
    const again = scenarioOf(toYaml(generated));
    expect(runToEnd(again, seed).fingerprint).toBe(runToEnd(generated, seed).fingerprint);
  }
});

test('the safe scenario passes under every kind of fault that its settings tolerate', () => {
  const reached = new Set<string>();
  for (const seed of trialSeeds(80)) {
    const { unmet, coverage } = runGenerated(SAFE, seed);
    for (const { kind, runs } of coverage.faults) if (runs > 0) reached.add(kind);
    expect([seed, unmet]).toEqual([seed, []]);
  }
  expect(reached.size).toBeGreaterThan(20);
});

test.each(SHIPPED_CURES)('%s raises no false alarm under generated faults', (_, text) => {
  for (const seed of trialSeeds(8))
    expect([seed, seedResultOf(runGenerated(scenarioOf(text, seed), seed)).failure]).toEqual([
      seed,
      undefined,
    ]);
});
