import { cluster, loadScenario } from '../../../src';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { generate } from '../../../src/search/generate/generate-scenario';
import { runSeedSync } from '../../support/run-seed';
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

describe('a rolling upgrade of slow servers', () => {
  function shards(bootMs: number, drainMs: number) {
    const source = (version: number) => `import http from 'node:http';
const listener = http.createServer((_, response) => response.setHeader('connection', 'close').end('${version}'));
setTimeout(() => listener.listen(80), ${bootMs});
process.on('SIGTERM', () => { listener.close(); setTimeout(process.exit, ${drainMs}); });`;
    return server(source(1), { upgrade: server(source(2)).run, copies: 4 });
  }
  const watcher = (rounds: number, after = '') =>
    client(`const versions = () => Promise.all([1, 2, 3, 4].map((n) => call('store-' + n).catch(() => '')));
let outages = 0;
await withFaults(async () => {
  for (let i = 0; i < ${rounds}; i++) {
    const up = (await versions()).join('').length;
    assert.ok(up >= 3, 'two servers are down');
    assert.ok(up === 4 || ++outages <= 27, 'the outages exceed 27 s');
    await sleep(1000);
  }
});
${after}`);

  test.each([
    [3000, 0, 6],
    [0, 9000, 60],
  ])('with a boot of %d ms and a shutdown of %d ms keeps its limits', (boot, drain, rounds) => {
    const scenario = cluster({ apps: [shards(boot, drain), watcher(rounds)] });
    for (const seed of SEEDS.slice(0, 3))
      expect(runSeedSync({ scenario, seed }, ['upgrade']).result.failure).toBeUndefined();
  });

  test('is complete when withFaults returns', () => {
    const check = `assert.equal((await versions()).join(''), '2222');`;
    const scenario = cluster({ apps: [shards(9000, 9000), watcher(4, check)], duration: '30s' });
    expect(runSeedSync({ scenario, seed: '1' }, ['upgrade']).result.failure).toBeUndefined();
  });

  test('rejects a limit without `rolling`', () => {
    const upgrade = { nodes: ['store-1'], within: '1s' as const };
    const faults = [{ at: '1s' as const, upgrade }];
    expect(() => cluster({ apps: [shards(2500, 0)], faults })).toThrow('need `rolling: true`');
  });

  test('skips a step that has waited for longer than `within`', () => {
    const faults = (['1s', '5s', '8s'] as const).map((within, i) => ({
      at: '4s' as const,
      upgrade: { nodes: [`store-${i + 1}`], rolling: true, within },
    }));
    const { plan } = runAsWritten(cluster({ apps: [shards(2500, 0)], faults, duration: '20s' }));
    expect(plan.faults.map(({ at }) => Math.round(at / 100))).toEqual([40, 85]);
  });
});
