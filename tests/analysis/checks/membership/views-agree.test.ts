import type { Verdict } from '../../../../src/history/verdict';
import { ViewTracker } from '../../../../src/analysis/checks/membership/view-tracker';
import { viewsAgree } from '../../../../src/analysis/checks/membership/views-agree';
import { HistoryBuilder } from '../../../support/history-builder';

const SETTLE = 50;

function verdictOf(story: HistoryBuilder<ViewTracker>, now: number): Verdict {
  return viewsAgree(story.sink, now, SETTLE);
}

test('passes if every view contains exactly the live nodes', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3);
  story.at(40).crashes(3).at(60).removedBy(3, 1, 2);
  expect(verdictOf(story, 61)).toMatchObject({
    check: 'viewsAgree',
    verdict: 'pass',
    reason: 'the views of all 2 live nodes agree',
    evidence: [],
  });
});

test('is undecided if no node is up', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(9).crashes(1, 2);
  expect(verdictOf(story, 700).verdict).toBe('unknown');
  expect(verdictOf(new HistoryBuilder(new ViewTracker()), 700).reason).toBe(
    'no live nodes to check',
  );
});

test('reports missing and extra members', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3, 4).at(40).crashes(4);
  story.at(60).removedBy(4, 2, 3).removes(1, 2);
  const removal = story.id;
  const { verdict, reason, evidence } = verdictOf(story, 700);
  expect(verdict).toBe('fail');
  expect(reason).toBe("n1's view lacks n2 and still includes n4");
  expect(evidence).toEqual([removal]);
});

test('is undecided until the settle time has passed', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(100).crashes(2);
  expect(verdictOf(story, 101).verdict).toBe('unknown');
  expect(verdictOf(story, 100 + SETTLE).verdict).toBe('unknown');
  expect(verdictOf(story, 101 + SETTLE).verdict).toBe('fail');
});

test('allows the merge time for missing members but not for failed ones', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3).at(100).removes(1, 2);
  const at = (now: number) => viewsAgree(story.sink, now, SETTLE, 30).verdict;
  expect(at(100 + SETTLE + 30)).toBe('unknown');
  expect(at(101 + SETTLE + 30)).toBe('fail');
  story.joins(1, 2).crashes(3);
  expect(at(100 + SETTLE)).toBe('unknown');
  expect(at(101 + SETTLE)).toBe('fail');
});

test('is undecided after a late start until all views include the new node', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(300).starts(3);
  const { verdict, reason } = verdictOf(story, 310);
  expect(verdict).toBe('unknown');
  expect(reason).toBe("n1's view lacks n3; n2's view lacks n3; n3's view lacks n1, n2");
  story.at(303).joins(1, 3).joins(2, 3).joins(3, 1, 2);
  expect(verdictOf(story, 310).verdict).toBe('pass');
});

test('a restarted node must rediscover the other members', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(100)
    .crashes(2)
    .at(105)
    .starts(2);
  expect(verdictOf(story, 110)).toMatchObject({ verdict: 'unknown', reason: "n2's view lacks n1" });
  expect(verdictOf(story, 200).verdict).toBe('fail');
  expect(verdictOf(story.at(107).joins(2, 1), 200).verdict).toBe('pass');
});

test('ignores the views of failed nodes', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(9)
    .removes(1, 2)
    .crashes(1);
  story.at(30).removes(2, 1);
  expect(verdictOf(story, 700).verdict).toBe('pass');
});

test('truncates to three problems, three nodes per problem and ten events', () => {
  const nodes = Array.from({ length: 14 }, (_, i) => i + 1);
  const { reason, evidence } = verdictOf(
    new HistoryBuilder(new ViewTracker()).starts(...nodes),
    700,
  );
  expect(reason).toBe(
    [
      "n1's view lacks n2, n3, n4 and 10 more",
      "n2's view lacks n1, n3, n4 and 10 more",
      "n3's view lacks n1, n2, n4 and 10 more",
      'and 11 more',
    ].join('; '),
  );
  expect(evidence).toHaveLength(10);
});
