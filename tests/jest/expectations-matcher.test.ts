import '../../src/jest';
import { runScenario, simulation } from '../../src/index';
import { readConf } from '../../src/scenario/formats/conf/read';
import type { ClusterOptions } from '../../src/scenario/builder/cluster';
import { clusterInTicks } from '../support/cluster-in-ticks';

const scenarioWith = (lists: Pick<ClusterOptions, 'expect' | 'expectFailure'>) =>
  clusterInTicks({
    nodes: 3,
    store: true,
    durationTicks: 100,
    network: { loss: { probability: 1, firstTick: 20, lastTick: 99 } },
    ...lists,
  });
const FAILS = { check: 'noFalseRemovals' } as const;
const PASSES = { ...FAILS, atMost: 6 } as const;
const UNDECIDED = { check: 'replicated' } as const;

test.each([
  [{ expect: [PASSES], expectFailure: [FAILS] }, 'accepted', 'failed (expected to fail)'],
  [{ expect: [PASSES, UNDECIDED, FAILS] }, /noFalseRemovals: failed: .*removed/, 'accepted'],
  [{ expectFailure: [PASSES] }, 'passed (expected to fail)', 'accepted'],
  [{ expect: [PASSES, UNDECIDED] }, 'undecided: no keys', 'undecided: no keys'],
  [{}, 'nothing to check', 'nothing to check'],
])('toMeetExpectations and its negation with %j', (lists, plain, negated) => {
  const run = runScenario(scenarioWith(lists));
  const attempt = (matchers: { toMeetExpectations(): void }) => () => {
    matchers.toMeetExpectations();
    throw new Error('accepted');
  };
  expect(attempt(expect(run))).toThrow(plain);
  expect(attempt(expect(run).not)).toThrow(negated);
});

test('toMeetExpectations rejects an unfinished simulation', () => {
  expect(() => {
    expect(simulation(scenarioWith({ expect: [PASSES] }))).not.toMeetExpectations();
  }).toThrow('requires the Run');
});

test('toMeetExpectations requires full points of a .conf scenario', () => {
  const runWith = (nodes: number) =>
    runScenario(readConf('x.conf', Buffer.from(`MAX_NNB: ${nodes}\nCRUD_TEST: CREATE\n`)).scenario);
  expect(runWith(3)).toMeetExpectations();
  expect(() => {
    expect(runWith(2)).toMeetExpectations();
  }).toThrow(/create: 0 of 3 points: .* meant for at least 3 nodes/);
});
