import { readFileSync } from 'node:fs';
import { createApplication } from '../../src/application/create-application';
import { drive } from '../../src/run/drive';
import { RunEvaluator } from '../../src/run/run-evaluator';
import { validateScenario } from '../../src/scenario/builder/cluster';
import type { Script } from '../../src/scenario/sections/workload';
import { generationLines } from '../../src/search/report/changes';
import { generate } from '../../src/search/generate/generate-scenario';
import { GeneratedRun } from '../../src/search/runs/generated-run';
import { trialSeeds } from '../support/trials';
import { scenarioOf } from '../support/yaml-files';
import { runGenerated } from './run-generated';

const STORE = readFileSync(`${__dirname}/../../bench/search/planted/store.yaml`, 'utf8').replace(
  'duration: 4s',
  'duration: 1s',
);
/** Settings in which read and write quorums need not intersect. */
const UNSAFE = `${STORE.replace('strict', 'sloppy').replace('r: 2', 'r: 1').replace('w: 2', 'w: 1').replace('20/s', '100/s')}
expect: [acknowledgedWritesSurvive]`;

test('the resulting scenario reproduces the run and its verdicts', () => {
  const results = trialSeeds(16).map((seed, i) => {
    const written = scenarioOf(i % 2 === 0 ? STORE : UNSAFE, seed);
    const { scenario, expected, application } = runGenerated(written, seed, { beyond: true });
    validateScenario(scenario);
    const evaluator = new RunEvaluator(scenario);
    const replay = createApplication(scenario, seed, evaluator.sinks);
    replay.advance();
    expect(replay.run().counts).toEqual(application.run().counts);
    const evaluation = evaluator.finish(replay.run());
    expect(evaluation.expected).toEqual(expected);
    return evaluation.result;
  });
  expect(results).toEqual(expect.arrayContaining(['pass', 'fail']));
});

test('final reads check the writes of a workload that never reads', () => {
  const text = STORE.replace(/mix: .*/, 'mix: { put: 100% }');
  const written = scenarioOf(`${text}expect: [acknowledgedWritesSurvive]`);
  const { unmet, scenario } = runGenerated(written, '1');
  expect(unmet).toEqual([]);
  const { operations } = scenario.workload as Script;
  expect(operations.length).toBeGreaterThan(0);
  expect(operations.filter(({ at }) => at <= written.durationTicks)).toEqual([]);
});

test('a cluster that never converges runs to the end and fails', () => {
  const written = scenarioOf(`duration: 5s
cluster: { nodes: 3, membership: swim }
faults: [{ at: 1s, partition: { groups: [[n1], [n2, n3]] } }]
expect: [viewsAgree]`);
  expect(runGenerated(written, '1').unmet).toMatchObject([
    { name: 'viewsAgree', isUndecided: false },
  ]);
});

test.each([
  ['does not heal partitions', 'membership: { protocol: lifeguard, preset: memberlist } }'],
  ['forgets incarnations', 'membership: { incarnations: forgotten } }'],
  ['loses its introducer', 'membership: swim }\nfaults: [{ at: 12s, crash: n1 }]'],
  ['lists failedRemoved', 'membership: swim }\nexpect: [viewsAgree, failedRemoved]'],
])('a cluster that %s has no failed or undecided runs', (_, rest) => {
  const written = scenarioOf(
    `duration: 20s\nnetwork: { latency: 20ms }\ncluster: { nodes: 5, ${rest}`,
  );
  for (const seed of trialSeeds(10))
    expect([seed, runGenerated(written, seed).unmet]).toEqual([seed, []]);
});

test('a run may last until a node that was wiped at its end has begun to rebuild', () => {
  const written = scenarioOf(`duration: 2s
cluster:
  nodes: 3
  membership: { protocol: lifeguard, probeInterval: 20ms, probeTimeout: 10ms }
  ring: { policy: operator }
  storage: { kind: log }
  replication: { timeout: 5min, offerRetry: 10ms }`);
  const { durationTicks, cluster } = generate(written, '1').scenario;
  expect(durationTicks).toBeGreaterThan(2000 + 2 * cluster.store!.operationTimeoutTicks);
});

describe('two SWIM nodes that never hear of each other', () => {
  const kinds = ['partition', 'restart', 'pause', 'loss'] as const;
  const strangers = (check: string) => `duration: 14s
cluster: { nodes: 5, membership: swim, ring: auto, replication: { n: 3, quorum: sloppy, hints: {} } }
workload: { clients: 3, ratePerClient: 4/s, keys: 4, from: 3s, mix: { read: 50%, put: 40%, delete: 10% } }
expect: [${check}]`;
  const unmetWith = (check: string) =>
    runGenerated(scenarioOf(strangers(check), '2'), '2', { kinds }).unmet;

  test('fail no check that the search has added', () => {
    expect(unmetWith('deletesStayDeleted')).toEqual([]);
  });

  test('fail a check that the scenario lists', () => {
    expect(unmetWith('deletesStayDeleted, viewsAgree').map(({ reason }) => reason)).toEqual([
      "n3's view lacks n4; n4's view lacks n3",
    ]);
  });
});

test('a changed share is reported without the error of its computation', () => {
  const withLoss = (loss: string) =>
    scenarioOf(`duration: 1s\ncluster: { nodes: 2 }\nnetwork: { loss: ${loss} }`);
  expect(generationLines(withLoss('15%'), withLoss('0.049999999999999996e2%'))[0]).toContain(
    '15% → 5%',
  );
});

test('a run does not end before the nodes of a blackout have restarted', () => {
  const written = scenarioOf(`duration: 4s
cluster: { nodes: 3, preset: production }
faults: [{ at: 3s, crash: { nodes: [n1, n2, n3], restartAfter: 20s } }]`);
  const generated = generate(written, '1', { kinds: ['delay'] });
  // This check never asks for a longer run.
  const scenario = { ...generated.scenario, expect: [{ check: 'invariants' } as const] };
  const run = new GeneratedRun(written, '1', undefined, undefined, { ...generated, scenario });
  drive(run.direct(createApplication(scenario, '1', run.sinks)));
  expect(run.scenario.durationTicks).toBeGreaterThan(23_000);
  expect(run.scenario.durationTicks).toBeLessThan(scenario.durationTicks);
});
