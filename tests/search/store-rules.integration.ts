/** A search holds a custom store to its three rules, and fails no correct one. */

import { explainCheck } from '../../src/explain/explain-failure';
import { runPasses } from '../../src/explain/explain-run';
import { sectionOf } from '../../src/explain/model/types';
import { describeRow } from '../../src/explain/render/format-table';
import { cluster, type PluginOptions, runScenario, type Scenario } from '../../src/index';
import { checksOf } from '../../src/search/generate/checks';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import asyncStore from '../support/async-ring-store';
import { ringStore } from '../support/ring-store';
import { runSeedSync } from '../support/run-seed';
import { FEATURES, tokenStore, type Trait } from '../support/token-store';
import { scaledTrials, sweep } from '../support/trials';

type Store = NonNullable<PluginOptions['store']>;

const RULES = ['writesReachQuorum', 'coordinatorsAnswer', 'placementsAgree'] as const;
/** Hints and purges weaken what clients may expect. */
const OTHERS = [
  'stabilizes',
  'acknowledgedWritesSurvive',
  'deletesStayDeleted',
  'availability',
] as const;

function ring(store: Store, only?: string, w = 2): Scenario {
  return cluster(
    {
      nodes: 5,
      duration: '5s',
      tick: '10ms',
      network: { latency: '10ms' },
      disk: { fsync: '10ms' },
      replication: { n: 3, r: 2, w, offerRetry: '500ms' },
      workload: {
        clients: 2,
        keys: 4,
        ratePerClient: '2/s',
        mix: { read: '50%', put: '40%', delete: '10%' },
        ...(only === undefined && { ttl: '1s' }),
      },
      skipChecks: [...OTHERS, ...RULES.filter((check) => check !== (only ?? check))],
    },
    { store },
  );
}

const search = (scenario: Scenario, seed: number) =>
  runSeedSync({ scenario, seed: String(seed) }, 'survivable');

const [KEEPS, ANSWERS, PLACES] = RULES;

test.each(
  sweep<[Trait, check: string, code: string, seed: number, steps: RegExp, w?: number]>(
    [
      ['hides its hints', KEEPS, 'belowQuorum', 1, /reply.*: ok /],
      ['lets a copy replace a newer one', KEEPS, 'replaced', 1, /copy.*stored/],
      ['is silent after a timeout', ANSWERS, 'unanswered', 4, /⇒ sent[^]*timer from onOperation/],
      ['orders its ring by arrival', PLACES, 'misplaced', 1, /onMembershipChange \+n\d/],
    ],
    [
      ['acknowledges after one reply', KEEPS, 'belowQuorum', 1, /reply.*: ok /],
      ['ignores deletes', KEEPS, 'belowQuorum', 1, /delete ⇒ ok /],
      ['hands off at the first confirmation', KEEPS, 'dropped', 1, /confirm.*dropped/, 3],
      ['purges at once', KEEPS, 'replaced', 3, /stored/],
    ],
  ),
)('finds, replays and explains a store that %s', (...[bug, check, code, seed, steps, w]) => {
  const { scenario, result } = search(ring(tokenStore(bug), check, w), seed);
  expect(result.failure).toMatchObject({ check, code });
  const { reason } = result.failure!;
  expect(runScenario(scenario, { seed }).expected.map(({ verdict }) => verdict)).toContainEqual(
    expect.objectContaining({ check, verdict: 'fail', reason }),
  );
  const [explained] = runPasses({ scenario, seed: String(seed) }, explainCheck(scenario, check));
  expect(sectionOf(explained!.explanation, 'headline')!.text).toContain(reason.split('; ')[0]);
  const { rows } = sectionOf(explained!.explanation, 'table')!;
  expect(rows.map((row) => describeRow(row).join('').trim()).join('\n')).toMatch(steps);
});

test.each<[string, Store]>([
  ...FEATURES.map((feature): [string, Store] => [feature, tokenStore(feature)]),
  ['async code', asyncStore],
])('a correct store with a disk and %s passes', (_, store) => {
  for (let seed = 1; seed <= scaledTrials(40, 1); seed++) {
    const { failure, undecided } = search(ring(store), seed).result;
    expect({ seed, failure, undecided }).toEqual({ seed });
  }
});

test('a node that exits on a full disk is restarted', () => {
  const scenario = ring({ ...ringStore(), tolerates: ['full-disk', 'slow-disk'] });
  const steps = ['1', '2', '3', '4'].flatMap((seed) => generateScenario(scenario, seed).faults);
  const filling = steps.filter((step) => 'disk' in step && step.full === true);
  expect(filling.length).toBeGreaterThan(0);
  expect(filling.filter((step) => !('restartAfter' in step))).toEqual([]);
});

test('a coordinator that knows fewer replicas than its quorum needs only those', () => {
  const store = ringStore({ bug: 'shrinks its quorum to its view' });
  const operations = [{ at: '30s', operation: 'put', key: 'k', value: 'v', coordinator: 'n1' }];
  const faults = [{ at: '1s', crash: ['n2', 'n3'] }];
  const options = { nodes: 3, duration: '31s', replication: {}, workload: { operations }, faults };
  const scenario = cluster({ ...options, expect: [KEEPS] } as never, { store });
  expect(runScenario(scenario, { seed: 1 }).expected[0]!.verdict.verdict).toBe('pass');
});

test('a lowered timeout leaves the time for an answer as it was', () => {
  const runs = ['1', '2', '3', '4', '5', '6'].map((seed) =>
    generateScenario(ring(tokenStore()), seed),
  );
  const lowered = runs.find(({ cluster: { store } }) => store!.operationTimeoutTicks < 50)!;
  expect(lowered.expect).toContainEqual({ check: ANSWERS, withinTicks: 500 });
});

test.each<[string, object, readonly string[]]>([
  ['a transparent', {}, RULES],
  ['an opaque', { transparent: false }, ['coordinatorsAnswer']],
  ['an atomic', { atomic: true }, []],
  ['an `ownsNode`', { ownsNode: true }, []],
])('%s store gets the rules that apply to it', (_, flags, expected) => {
  const store = { ...tokenStore(), ...flags };
  const added = checksOf(cluster({ nodes: 3, duration: '5s', replication: {} }, { store }));
  expect(RULES.filter((rule) => added.some(({ check }) => check === rule))).toEqual(expected);
});
