import '../../src/jest';
import { cluster, type ClusterOptions, runScenario, simulation } from '../../src/index';

const scenarioWith = (lists: Pick<ClusterOptions, 'expect' | 'expectFailure'>) =>
  cluster({
    nodes: 3,
    store: true,
    durationTicks: 100,
    network: { loss: { probability: 1, firstTick: 20, lastTick: 99 } },
    ...lists,
  });
const FAILS = { check: 'noFalseRemovals' } as const;
const PASSES = { ...FAILS, except: [1, 2, 3] } as const;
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
