import { validateScenario } from '../../src/scenario/builder/cluster';
import { generate, generateScenario } from '../../src/search/generate/generate-scenario';
import { runSeedSync } from '../support/run-seed';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { shrinkSync } from '../support/shrink-helpers';
import { trialSeeds } from '../support/trials';
import { pinnedScenarioOf, pinned } from '../support/pinned-settings';

const a = tempDirectoryPerTest();
const STORM = `duration: 20s
cluster: { nodes: 3, membership: swim, replication: {}, cpu: { perMessage: 12ms } }
workload: { clients: 3, ratePerClient: 7/s, keys: 100, mix: { read: 50%, put: 50% }, retries: 3 }
`;
const EXPECT = 'expect: [{ recovers: { within: 15s } }]';
const STORM_SEED = '11';

const runSeed = (text: string, seed: string) =>
  runSeedSync({ scenario: pinnedScenarioOf(text), seed }, 'survivable');
const search = (text: string, ...flags: string[]) =>
  runCli(
    a.here,
    'search',
    a.here.write('s.yaml', flags.includes('--store') ? text : pinned(text)),
    '--faults',
    '--jobs',
    '1',
    ...flags,
  );

test('a search finds a retry storm, and shrinking keeps its cluster and a trigger that ends', () => {
  const { result, scenario } = runSeed(STORM + EXPECT, STORM_SEED);
  expect(result.failure).toMatchObject({ check: 'recovers' });
  const shrunk = shrinkSync(scenario, STORM_SEED, result.failure!)!.scenario;
  expect(shrunk.cluster).toEqual(scenario.cluster);
  expect(shrunk.faults).toHaveLength(1);
  expect(shrunk.faults[0]).toHaveProperty('for');
});

test.each([
  ['12ms', '12ms, queue: 15'],
  ['retries: 3', 'retryBudget: 10%'],
])('the same seed passes if `%s` becomes `%s`', (setting, cure) => {
  const { evaluation } = runSeed(STORM.replace(setting, cure) + EXPECT, STORM_SEED);
  expect(evaluation!.expected![0]!.verdict).toMatchObject({ check: 'recovers', verdict: 'pass' });
});

test.each(trialSeeds(8))('a short queue passes seed %s', (seed) => {
  const { result } = runSeed(STORM.replace('12ms', '12ms, queue: 15'), seed);
  expect(result).toMatchObject({ failure: undefined, undecided: undefined });
});

test('a search is undecided if the cluster never carries its load', async () => {
  const { code, stdout } = await search(STORM.replace('12ms', '50ms, queue: 5'), '--seeds', '2');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('did not carry its load');
  expect(code).toBe(3);
});

test('a listed check stays undecided if the named kinds allow no overload run', () => {
  const scenario = pinnedScenarioOf(`${STORM.replace('20s', '8s')}expect: [recovers]`);
  const { result } = runSeedSync({ scenario, seed: '1' }, ['duplicate'], { checksAll: true });
  expect(result.undecided).toMatchObject({ check: 'recovers' });
});

test('an overload run does not hide the outage that a written fault causes', () => {
  const scenario = pinnedScenarioOf(`${STORM.replace('12ms', '100us')}
faults: [{ at: 9s, slow: { random: 3, by: 5000 } }]
expect: [{ recovers: { within: 1s } }]`);
  const { result } = runSeedSync({ scenario, seed: '1' }, 'survivable', { checksAll: true });
  expect(result.failure).toMatchObject({ check: 'recovers', isAsWritten: true });
});

test('a plug-in gets overload runs, and keeps its order runs', async () => {
  const file = `duration: 5s
cluster: { nodes: 3, membership: swim, replication: { offerRetry: 2s }, cpu: { perMessage: 1ms } }
workload: { clients: 1, ratePerClient: 20/s, keys: 2 }
expect: [{ recovers: { within: 1s } }]`;
  const { code, stdout } = await search(
    file,
    '--seeds',
    '1',
    '--store',
    `${ROOT}/examples/quorum-store.ts`,
    '--out',
    'found.json',
  );
  expect(a.here.read('found.json')).toMatch(/"schedules": ?[1-9]/);
  expect(stdout).toContain('Faults: delay');
  expect(code).toBe(0);
});

test('every fourth seed has no `cpu`, and takes the next turn of a search without it', () => {
  const production = STORM.replace('membership: swim', 'preset: production');
  const slowed = pinnedScenarioOf(
    `${production}faults: [{ id: s, at: 6s, slow: n1 }, { at: 7s, heal: s }]`,
  );
  const unlimited = pinnedScenarioOf(production.replace(/, cpu: .*?\}/, ''));
  for (const seed of [4, 8, 112]) {
    const { scenario, shape } = generate(slowed, String(seed));
    expect(shape).toBe(generate(unlimited, String(seed / 4)).shape);
    expect(scenario.cluster.cpu).toBeUndefined();
    expect(scenario.faults.filter((step) => 'slow' in step)).toEqual([]);
  }
  for (const seed of ['1', '2', '3', '110']) {
    const generated = generateScenario(slowed, seed);
    validateScenario(generated);
    expect(generated.cluster.cpu).toEqual(slowed.cluster.cpu);
    expect(generated.expect).toContainEqual({ check: 'linearizable' });
  }
});

test('settings that do not tolerate delays are checked only for recovery under overload', () => {
  const scenario = pinnedScenarioOf(`${STORM}expect: [acknowledgedWritesSurvive]`);
  expect(generateScenario(scenario, '1').expect).toEqual([{ check: 'recovers' }]);
  expect(generateScenario(scenario, '2').cluster.cpu).toBeUndefined();
});

test('an overload run does not report the other trigger as ruled out', () => {
  const { kinds } = generate(pinnedScenarioOf(`${STORM}expect: [readsWereWritten]`), '1');
  expect([kinds.get('slowdown')?.length, kinds.get('surge')?.length].sort()).toEqual([0, 1]);
});
