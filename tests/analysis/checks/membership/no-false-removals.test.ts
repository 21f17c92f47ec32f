import { noFalseRemovals } from '../../../../src/analysis/checks/membership/no-false-removals';
import { ViewTracker } from '../../../../src/analysis/checks/membership/view-tracker';
import { HistoryBuilder } from '../../../support/history-builder';

test('passes if only failed nodes were removed', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(40)
    .crashes(2)
    .at(60)
    .removes(1, 2);
  expect(noFalseRemovals(story.sink)).toMatchObject({
    check: 'noFalseRemovals',
    verdict: 'pass',
    evidence: [],
    reason: 'no live node was removed',
  });
});

test('fails even if the removed node rejoins', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(40).removes(1, 2);
  const removal = story.id;
  expect(noFalseRemovals(story.at(45).joins(1, 2).sink)).toMatchObject({
    check: 'noFalseRemovals',
    verdict: 'fail',
    evidence: [removal],
    reason: 'n1 removed the live node n2 at tick 40',
  });
});

test('tolerates the removals allowed by except and atMost', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2, 3)
    .at(40)
    .removes(1, 2)
    .removes(1, 3);
  const verdict = (allowed: object) => noFalseRemovals(story.sink, allowed).verdict;
  expect(verdict({ except: [2] })).toBe('fail');
  expect(verdict({ except: [2, 3] })).toBe('pass');
  expect(verdict({ atMost: 1 })).toBe('fail');
  expect(verdict({ atMost: 2 })).toBe('pass');
  expect(noFalseRemovals(story.sink, { except: [2], atMost: 1 }).reason).toBe(
    '1 false removal, not counting n2 (excused: 1 under `except`)',
  );
});

test('describes a recurring removal once and cites ten events', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2);
  for (let tick = 20; tick < 35; tick++) story.at(tick).removes(1, 2).joins(1, 2);
  const { reason, evidence } = noFalseRemovals(story.sink);
  expect(reason).toBe('n1 removed the live node n2 at tick 20; and 14 more');
  expect(evidence).toHaveLength(10);
});

describe('with more than 1,000 false removals', () => {
  /** n1 falsely removes n2 1,200 times. */
  function flapping(): HistoryBuilder<ViewTracker> {
    const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3, 4);
    for (let tick = 1; tick <= 1200; tick++) story.at(tick).removes(1, 2).joins(1, 2);
    return story;
  }

  test('compares the full count with atMost', () => {
    const { sink } = flapping();
    expect(noFalseRemovals(sink, { atMost: 1199 })).toMatchObject({
      verdict: 'fail',
      reason: expect.stringMatching(/; and 1199 more$/) as string,
    });
    expect(noFalseRemovals(sink, { atMost: 1200 })).toMatchObject({
      verdict: 'pass',
      reason: '1200 false removals',
    });
  });

  test('removals of excepted nodes do not hide later ones, which are reported in order', () => {
    const story = flapping();
    const evidence = [3, 4, 3].map((member, i) => {
      const { id } = story.at(2000 + i).removes(1, member);
      story.joins(1, member);
      return id;
    });
    expect(noFalseRemovals(story.sink, { except: [2] })).toMatchObject({
      check: 'noFalseRemovals',
      verdict: 'fail',
      evidence,
      reason: [
        'n1 removed the live node n3 at tick 2000',
        'n1 removed the live node n4 at tick 2001',
        'and 1 more',
      ].join('; '),
    });
  });
});
