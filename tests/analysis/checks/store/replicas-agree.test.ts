import { ReplicaTracker } from '../../../../src/analysis/state/replica-tracker';
import { replicasAgree } from '../../../../src/analysis/checks/store/replicas-agree';
import type { Verdict } from '../../../../src/history/verdict';
import { COURSE_PLAN } from '../../../support/course-plan';
import { HistoryBuilder } from '../../../support/history-builder';

const SETTLE = 50;

/** With four nodes, the replicas of `k` are n3, n4 and n1. Without n3, they are n4, n1 and n2. */
function nodes(...up: number[]): HistoryBuilder<ReplicaTracker> {
  return new HistoryBuilder(new ReplicaTracker(3, COURSE_PLAN)).startsTogether(...up).at(10);
}

function verdictOf({ sink }: HistoryBuilder<ReplicaTracker>, now = 700, mergeTicks = 0): Verdict {
  return replicasAgree(sink, now, { ticks: SETTLE, mergeTicks });
}

/** Returns the reason if the check fails, and the verdict otherwise. */
function problem(story: HistoryBuilder<ReplicaTracker>): string {
  const { verdict, reason } = verdictOf(story);
  return verdict === 'fail' ? reason : verdict;
}

const REPLICAS = [3, 4, 1];

test('passes if all replicas have the same version, including tombstones and absent keys', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', REPLICAS);
  story.operates(2, 'delete', 'k', REPLICAS).operates(2, 'read', 'other', REPLICAS);
  expect(verdictOf(story)).toMatchObject({
    check: 'replicasAgree',
    verdict: 'pass',
    evidence: [],
    reason: 'the replicas of every key agree (1 checked)',
  });
});

test('reports replicas with different versions and cites the acknowledged write', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', REPLICAS);
  story.operates(2, 'update', 'k', [3, 4]);
  expect(verdictOf(story)).toMatchObject({
    check: 'replicasAgree',
    verdict: 'fail',
    problems: [{ code: 'differentVersion' }],
    evidence: [story.id],
    reason: 'n3, n4 had a different version of "k" than n1',
  });
});

test('reports a replica without a copy, even if the others have a tombstone', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4]);
  expect(problem(story)).toBe('n1 had no copy of "k"');
  expect(problem(story.operates(2, 'delete', 'k', [3, 4]))).toBe('n1 had no copy of "k"');
});

test('reports a node that stores a key it does not own', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4, 1, 2]);
  expect(problem(story)).toBe('n2 stored "k" despite not owning it');
  expect(problem(story.handsOff(2, 'k'))).toBe('pass');
  const alone = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [2]);
  expect(problem(alone)).toBe('n2 stored "k" despite not owning it');
});

test('ignores nodes that are down', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [4, 1, 2]).at(100).crashes(3);
  expect(problem(story)).toBe('pass');
});

test('replicas may purge a tombstone at different times, but none may keep the deleted value', () => {
  const deleted = nodes(1, 2, 3, 4).operates(2, 'create', 'k', REPLICAS);
  deleted.operates(2, 'delete', 'k', REPLICAS).at(200).purges(3, 'k');
  expect(problem(deleted)).toBe('pass');
  const missed = nodes(1, 2, 3, 4).operates(2, 'create', 'k', REPLICAS);
  missed.operates(2, 'delete', 'k', [3, 4]).at(200).purges(3, 'k').purges(4, 'k');
  expect(problem(missed)).toBe('n3, n4 had no copy of "k"');
});

test('is undecided for the settle time after a write or a fault', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4]);
  const changed = story.now;
  expect(verdictOf(story, changed + SETTLE).verdict).toBe('unknown');
  expect(verdictOf(story, changed + SETTLE + 1).verdict).toBe('fail');
  for (const move of ['crashes', 'starts', 'changes'] as const) {
    const moved = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3]).at(300)[move](2);
    expect(verdictOf(moved, 300 + SETTLE).verdict).toBe('unknown');
    expect(verdictOf(moved, 301 + SETTLE).verdict).toBe('fail');
  }
});

test('on a view-based ring, allows the merge time after a false removal', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4]).at(100).removes(1, 4);
  expect(verdictOf(story, SETTLE + 200, 200).verdict).toBe('unknown');
  expect(verdictOf(story, SETTLE + 300, 200).verdict).toBe('fail');
});
