import { searchScenario } from '../../src/api/search/search-scenario';
import { Stabilizer } from '../../src/hash-table/repair/stabilizer';
import { Coordinator } from '../../src/hash-table/requests/eventual/coordinator';
import {
  cluster,
  loadScenario,
  type PluginOptions,
  runScenario,
  type Scenario,
  simulation,
} from '../../src/index';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { patchMethod } from '../support/patch-method';
import { type Bug, ringStore } from '../support/ring-store';
import { runCli } from '../support/run-cli';
import { runSeedSync } from '../support/run-seed';
import { scaledTrials, sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const SEEDS = Array.from({ length: 60 }, (_, i) => i + 1);

function ring(plugins: PluginOptions, n = 3): Scenario {
  const quorum = Math.min(n, 2);
  return cluster(
    {
      nodes: 5,
      duration: '5s',
      tick: '10ms',
      ring: 'auto',
      network: { latency: '10ms' },
      replication: { n, r: quorum, w: quorum, offerRetry: '500ms' },
      workload: {
        clients: 2,
        keys: 4,
        ratePerClient: '2/s',
        mix: { read: '50%', put: '40%', delete: '10%' },
        retries: 0,
      },
    },
    plugins,
  );
}

const search = (scenario: Scenario, seed: number) =>
  runSeedSync({ scenario, seed: String(seed) }, 'survivable');

/** A sweep needs a second seed, so that no bug is found only by luck. */
function expectFound(scenario: Scenario, pinned: number, expected: object): void {
  expect(search(scenario, pinned).result.failure).toMatchObject(expected);
  const others = sweep([], SEEDS).filter((seed) => seed !== pinned);
  if (others.length > 0)
    expect(others.find((seed) => search(scenario, seed).result.failure)).toBeDefined();
}

afterEach(() => jest.restoreAllMocks());

test.each<[bug: Bug, code: string, seed: number, replicas?: number]>([
  ['ignores every change', 'missingCopy', 10],
  ['ignores removals', 'missingCopy', 10],
  ['ignores joins', 'missingCopy', 2],
  ['sends each copy once', 'missingCopy', 10],
  ['sends no tombstones', 'oldCopy', 4],
  ['sends only the first ten keys', 'missingCopy', 7],
  // With more replicas, the others would make up for the lost copy.
  ['hands off without a confirmation', 'belowQuorum', 7, 1],
  ['keeps an old version', 'oldCopy', 4],
  ['breaks no ties', 'diverged', 3],
  ['counts a reply twice', 'belowQuorum', 18],
  ['hands off without a confirmation', 'dropped', 11],
  ['takes an empty value for a delete', 'belowQuorum', 6],
  ['recovers no tombstones', 'olderValue', 3],
  ['confirms a copy before the sync', 'missingValue', 5],
  ['acknowledges before the sync', 'missingValue', 3],
  ['credits a sync with later writes', 'missingValue', 3],
  ['reuses its request IDs after a restart', 'belowQuorum', 3],
])('a search finds a store that %s, as %s', (...[bug, code, seed, replicas]) => {
  expectFound(ring({ store: ringStore({ bug }) }, replicas), seed, { code });
});

test('a search finds a store whose versions follow the clock back', () => {
  const store = (bug?: Bug) => ring({ store: ringStore({ bug, stepsClocks: true }) });
  expectFound(store('lets its versions follow the clock back'), 7, { code: 'olderValue' });
  const { failure, tested } = search(store(), 7).result;
  expect(failure).toBeUndefined();
  // Skew between the nodes can still lose a write, so the report must not claim that it was tested.
  const checked = tested!.checks.filter(({ check }) => check === 'acknowledgedWritesSurvive');
  expect(checked.flatMap(({ faults }) => faults)).not.toContain('clock');
});

test('a store that repairs missed puts must repair missed deletes', () => {
  const store = (repairs: boolean, bug?: Bug) => ring({ store: ringStore({ bug, repairs }) });
  expectFound(store(true, 'repairs no deletes'), 9, { check: 'replicasAgree' });
  for (const repairs of [true, false])
    expect(search(store(repairs), 9).result.failure).toBeUndefined();
});

test('a search finds a built-in stabilizer that does nothing', () => {
  jest.spyOn(Stabilizer.prototype, 'onRing').mockImplementation();
  expectFound(ring({}), 2, { check: 'stabilizes', code: 'missingCopy' });
});

test('a search finds a built-in ring that answers no read', () => {
  patchMethod(Coordinator, 'endRead', () => () => undefined);
  expectFound(ring({}), 2, { check: 'availability' });
});

test.each(
  sweep<[string, PluginOptions, number]>(
    [['a transparent store', { store: ringStore() }, 3]],
    [
      ['the built-in store', {}, 3],
      ['a transparent store with one replica', { store: ringStore() }, 1],
      ['a store with its own placement', { store: ringStore({ placesKeys: true }) }, 3],
    ],
  ),
)('%s passes', (_, plugins, replicas) => {
  for (const seed of SEEDS.slice(0, scaledTrials(SEEDS.length, 3))) {
    const { failure, undecided } = search(ring(plugins, replicas), seed).result;
    expect({ seed, failure, undecided }).toEqual({ seed });
  }
});

test.each<[Bug, number]>([
  ['sends no tombstones', 4],
  ['breaks no ties', 3],
])('a search, its replay and a stepped test agree on a store that %s', (bug, seed) => {
  const { scenario, result } = search(ring({ store: ringStore({ bug }) }), seed);
  const sim = simulation(scenario, { seed });
  for (let tick = 1; tick < scenario.durationTicks; tick += 13) sim.runUntil(tick);
  for (const { expected } of [runScenario(scenario, { seed }), sim.finish()])
    expect(expected.map(({ verdict }) => verdict)).toContainEqual(
      expect.objectContaining({
        check: 'stabilizes',
        verdict: 'fail',
        reason: result.failure!.reason,
      }),
    );
});

describe.each<[string, (file: string) => Promise<string> | string]>([
  [
    'the command',
    async (file) => (await runCli(a.here, 'search', file, '--faults', '--seeds', '2')).stdout,
  ],
  [
    'a test',
    (file) => {
      const info = jest.spyOn(console, 'info').mockImplementation();
      searchScenario(loadScenario(a.here.at(file)), { seeds: 2, faults: true });
      return info.mock.calls.join('\n');
    },
  ],
])('a search that passes in %s', (_, outputOf) => {
  async function summaryOf(transparent: boolean, skipped = ''): Promise<string> {
    a.here.write(
      'store.ts',
      `import store from '${ROOT}/examples/quorum-store';
      export default { ...store, transparent: ${transparent} };`,
    );
    a.here.write(
      'x.yaml',
      `store: ./store.ts\nduration: 5s\ncluster: { nodes: 3, replication: {} }\nexpect: [viewsAgree]\nskipChecks: [${skipped}]`,
    );
    return (await outputOf('x.yaml')).replace(/\n +/g, ' ').trimEnd();
  }

  test('says what it checked', async () => {
    const summary = await summaryOf(true);
    expect(summary).toMatch(/^Checked: viewsAgree, .*\bstabilizes\b/m);
    expect(summary).not.toContain('Nothing checked');
  });

  test('checks the reads of an opaque store', async () => {
    expect(await summaryOf(false)).toMatch(/^Checked: viewsAgree, .*\breadsWereWritten\b/m);
  });

  test("says last if nothing checked the store's data", async () => {
    const summary = await summaryOf(false, 'readsWereWritten');
    expect(summary).toMatch(/^Checked: viewsAgree/m);
    expect(summary).not.toContain('stabilizes');
    expect(summary).toMatch(/\nNothing checked the store's data\. .*`transparent: true`.*$/);
  });
});
