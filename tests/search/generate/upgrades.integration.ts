import { cluster, loadScenario } from '../../../src';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { generate } from '../../../src/search/generate/generate-scenario';
import { runSeedSync } from '../../../src/search/seed-run';
import { client, server, STORE } from '../../support/programs';

const SYSTEM = loadScenario('examples/upgrade/system.yaml');
const SEEDS = Array.from({ length: 120 }, (_, i) => String(i + 1));

test('the first seed finds the bug of a mixed cluster, which needs an upgrade', () => {
  const seeded = { scenario: SYSTEM, seed: '1' };
  expect(runSeedSync(seeded, 'survivable').result.failure?.reason).toContain('the price is 0');
  expect(runSeedSync(seeded, ['restart']).result.failure).toBeUndefined();
});

test('upgrades are whole or partial, alone or with faults, and the new code is a target', () => {
  const shapes = new Set<string>();
  for (const seed of SEEDS) {
    const { scenario } = generate(SYSTEM, seed);
    validateScenario(scenario);
    const upgrades = scenario.faults.filter((step) => 'upgrade' in step).length;
    shapes.add(`${upgrades} ${scenario.faults.length > upgrades ? 'with faults' : 'alone'}`);
    if (scenario.faults.some((step) => 'interrupt' in step && step.line?.includes('v2.js')))
      shapes.add('at v2.js');
  }
  expect([...shapes]).toEqual(
    expect.arrayContaining([
      '2 alone',
      '2 with faults',
      '1 with faults',
      '0 with faults',
      'at v2.js',
    ]),
  );
});

test('the kind `upgrade` generates nothing else', () => {
  const steps = SEEDS.flatMap(
    (seed) => generate(SYSTEM, seed, { kinds: ['upgrade'] }).scenario.faults,
  );
  expect(new Set(steps.map((step) => 'upgrade' in step))).toEqual(new Set([true]));
});

test('an upgrade follows even a write at the very end of withFaults', () => {
  const upgrade = server(STORE.replaceAll("'value'", "'renamed'")).run;
  const source = `const stored = await withFaults(() => call('store', 'a').catch(() => ''));
assert.ok((await call('store')) >= stored, 'lost');`;
  const scenario = cluster({ apps: [server(STORE, { upgrade }), client(source)] });
  expect(runSeedSync({ scenario, seed: '3' }, ['upgrade']).result.failure?.reason).toContain(
    'lost',
  );
});
