import { cluster, type FaultOptions, loadScenario, runScenario } from '../../src/index';
import type { SearchOptions } from '../../src/api/search/search-scenario';
import type { AddTest } from '../../src/jest/test-seeds';
import { searchingTest } from '../../src/jest/test-search';
import type { Scenario } from '../../src/scenario/model/scenario';
import { ANOMALIES } from '../support/anomalies';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { scenarioOf } from '../support/yaml-files';

const a = tempDirectoryPerTest();
const HERE = { testPath: 'x.test.ts', currentTestName: 'x' };
const QUIET = cluster({ name: 'quiet', nodes: 3, duration: '9s', expect: ['noFalseRemovals'] });

afterEach(() => {
  delete process.env['RINGSIM_SEED'];
});

/** Runs the test that `test.search` registers. Returns its name and its failure message, if any. */
function messageOf(
  scenario: Parameters<ReturnType<typeof searchingTest>>[0],
  seeds: number,
  options: Partial<SearchOptions> = {},
) {
  const tests = new Map<string, () => unknown>();
  const add: AddTest = (name, body) => tests.set(name, body);
  searchingTest(add, () => HERE)(scenario, { seeds, faults: false, ...options });
  const [[name, body] = []] = tests;
  process.chdir(a.here.path);
  try {
    body!();
    return { name, message: undefined };
  } catch (error) {
    return { name, message: (error as Error).message };
  } finally {
    process.chdir(ROOT);
  }
}

test('test.search passes if every seed meets the expectations', () => {
  const seeds: string[] = [];
  const scenarioFor = ({ seed }: { readonly seed: string }): Scenario => {
    seeds.push(seed);
    return QUIET;
  };
  expect(messageOf(scenarioFor, 3)).toEqual({
    name: 'quiet: meets its expectations with every seed',
    message: undefined,
  });
  expect(seeds).toEqual(['1', '1', '2', '3']);
});

test('test.search fails with a minimal scenario and a replay command', () => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S01'))!;
  const { message } = messageOf(({ seed }) => scenarioOf(fault, seed), 5);
  expect(message).toMatch(
    /^a read of one replica misses a write, seed 1: acknowledgedWritesSurvive:\s+failed:/,
  );
  expect(message).toContain('\n  cluster: { nodes: 3, replication: { w: 1 } }\n  workload:\n');
  expect(message).toContain('\n  expect: [ acknowledgedWritesSurvive ]\n');
  expect(message).toMatch(/\nReplay: RINGSIM_SEED=1 npx jest x.test.ts -t '\^x\$'$/);
});

test('test.search fails on an undecided check and rejects a scenario without checks', () => {
  const early = cluster({ name: 'early', nodes: 3, duration: '1s', expect: ['failedRemoved'] });
  expect(messageOf(early, 1).message).toMatch(/^early, seed 1: failedRemoved: undecided: /);
  const { expect: _, ...rest } = QUIET;
  expect(() => messageOf({ ...rest, expect: [] }, 1)).toThrow(
    'a search requires checks or an assertion, but quiet has no expect or expectFailure',
  );
});

test('test.search fails if a `sometimes` event never occurs', () => {
  const rare = { ...QUIET, expect: [{ check: 'sometimes', kind: 'removed' } as const] };
  expect(messageOf(rare, 2).message).toMatch(/^removed never happened\n.* check failed/);
  expect(messageOf(rare, 2, { maxTime: '1us' }).message).toContain('check is undecided');
  expect(messageOf(rare, 1).message).toContain('check failed');
  process.env['RINGSIM_SEED'] = '2';
  expect(messageOf(rare, 2).message).toBeUndefined();
});

test('a replay has the name of the whole search', () => {
  process.env['RINGSIM_SEED'] = '2';
  expect(messageOf(({ seed }) => ({ ...QUIET, name: seed }), 3).name).toMatch(/^1: /);
});

test.each<[FaultOptions, string[]]>([
  [{ faults: true }, ['--faults']],
  [{ faults: ['partition', 'loss'] }, ['--fault-kinds', 'loss,partition']],
  [{ beyond: true }, ['--beyond']],
])('%j gives the runs and the verdict of the CLI', async (options, flags) => {
  a.here.write(
    'x.yaml',
    `duration: 3s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
network: { latency: 1ms..9ms, loss: 5% }
workload: { clients: 2, ratePerClient: 20/s, keys: 1 }
expect: [acknowledgedWritesSurvive]`,
  );
  const scenario = loadScenario(a.here.at('x.yaml'));
  const { fingerprint } = runScenario(scenario, { seed: '3', ...options });
  const run = await runCli(a.here, 'run', 'x.yaml', '--seed', '3', '--json', ...flags);
  expect(run.json()).toMatchObject({ run: { fingerprint } });
  const found = await runCli(a.here, 'search', 'x.yaml', '--fail-fast', '--no-shrink', ...flags);
  const [, seed = '', reason = ''] = /\(first seed: (\d+)\): (.*)/.exec(found.stdout)!;
  expect(
    messageOf(scenario, 1000, { ...options, shrink: false }).message?.replaceAll('\n  ', ' '),
  ).toContain(
    `x, seed ${seed}: acknowledgedWritesSurvive: failed: ${reason}\nThe fault generator `,
  );
});

test('a search that injects no fault is undecided', () => {
  expect(messageOf(QUIET, 2, { faults: ['reset'] }).message).toContain('it injected no fault');
});

test.each([
  [{ faults: ['crsh'] }, 'did you mean crash?'],
  [{ faults: [] }, 'the list is empty'],
  [{ faults: 'crash' }, 'must be a list'],
  [{ faults: ['crash'], beyond: true }, 'cannot be combined'],
  [{ beyond: 'yes' }, 'must be true or false'],
])('%j is rejected', (options, message) => {
  expect(() => runScenario(QUIET, options as never)).toThrow(message);
  expect(() => messageOf(QUIET, 1, options as never)).toThrow(message);
});
