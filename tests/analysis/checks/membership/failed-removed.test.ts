import { failedRemoved } from '../../../../src/analysis/checks/membership/failed-removed';
import type { Verdict } from '../../../../src/history/verdict';
import { ViewTracker } from '../../../../src/analysis/checks/membership/view-tracker';
import { HistoryBuilder } from '../../../support/history-builder';

const SETTLE = 50;

function verdictOf(story: HistoryBuilder<ViewTracker>, now: number): Verdict {
  return failedRemoved(story.sink, now, SETTLE);
}

test('is undecided if no node failed', () => {
  expect(verdictOf(new HistoryBuilder(new ViewTracker()).startsTogether(1, 2), 700)).toMatchObject({
    verdict: 'unknown',
    reason: 'no failures to check',
  });
});

test('passes if every live node removed every failed node', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2, 3, 4)
    .at(100)
    .crashes(3, 4);
  story.at(120).removedBy(3, 1, 2).removedBy(4, 1, 2);
  expect(verdictOf(story, 121).verdict).toBe('pass');
});

test('reports the failed node, the failure time and the nodes that have not removed it', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3).at(100).crashes(2);
  const failure = story.id;
  story.at(120).removes(1, 2);
  expect(verdictOf(story, 700)).toMatchObject({
    check: 'failedRemoved',
    verdict: 'fail',
    problems: [{ code: 'notRemoved' }],
    evidence: [failure],
    reason: '1 of 2 live nodes, including n3, have not removed n2, which failed at tick 100',
  });
});

test('is undecided until the settle time has passed', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(100).crashes(2);
  expect(verdictOf(story, 101).verdict).toBe('unknown');
  expect(verdictOf(story, 100 + SETTLE).verdict).toBe('unknown');
  expect(verdictOf(story, 101 + SETTLE).verdict).toBe('fail');
});

test('fails on an old undetected failure even if there is a recent one', () => {
  const story = () =>
    new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3).at(100).crashes(2);
  expect(verdictOf(story().at(690).crashes(3), 700).verdict).toBe('fail');
  const noticed = story().at(110).removedBy(2, 1, 3).at(690).crashes(3);
  expect(verdictOf(noticed, 700).verdict).toBe('unknown');
});

test('fails if the removal or restart comes after the settle time', () => {
  const story = () => new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(100).crashes(2);
  expect(
    verdictOf(
      story()
        .at(100 + SETTLE)
        .removes(1, 2),
      700,
    ).verdict,
  ).toBe('pass');
  const late = verdictOf(
    story()
      .at(101 + SETTLE)
      .removes(1, 2),
    700,
  );
  expect(late.verdict).toBe('fail');
  expect(late.reason).toBe(
    `n1 kept n2 in its view for ${SETTLE + 1} ticks after the failure at tick 100`,
  );
  expect(
    verdictOf(
      story()
        .at(100 + SETTLE)
        .starts(2),
      700,
    ).verdict,
  ).toBe('pass');
  expect(
    verdictOf(
      story()
        .at(101 + SETTLE)
        .starts(2),
      700,
    ).verdict,
  ).toBe('fail');
});

test('does not require removing a node that was never in the view or has restarted', () => {
  const stranger = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(5)
    .starts(3)
    .crashes(3);
  expect(verdictOf(stranger, 700)).toMatchObject({ verdict: 'unknown', examined: 0 });
  const again = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(100)
    .crashes(2)
    .at(110)
    .starts(2);
  expect(verdictOf(again, 700)).toMatchObject({ verdict: 'pass', examined: 1 });
});

test('passes if a removed node restarts and fails again before rejoining', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(100)
    .crashes(2)
    .at(120);
  story.removes(1, 2).at(130).starts(2).at(140).crashes(2);
  expect(verdictOf(story, 700).verdict).toBe('pass');
});

test('ignores observers that are down or started after the failure', () => {
  const dead = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(100)
    .crashes(2)
    .at(101)
    .crashes(1);
  expect(verdictOf(dead, 700)).toMatchObject({ verdict: 'unknown', examined: 0 });
  expect(verdictOf(dead.at(200).starts(1), 700)).toMatchObject({ verdict: 'unknown', examined: 0 });
});

test('accepts a false removal that precedes the failure', () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(90)
    .removes(1, 2)
    .at(100);
  expect(verdictOf(story.crashes(2), 700).verdict).toBe('pass');
});

test('the time for which an observer is paused does not count', () => {
  const pausedAt = (tick: number) =>
    new HistoryBuilder(new ViewTracker())
      .startsTogether(1, 2)
      .at(100)
      .crashes(2)
      .at(tick)
      .pauses(1);
  const removedAt = (pause: number, tick: number) =>
    verdictOf(pausedAt(pause).at(300).resumes(1).at(tick).removes(1, 2), 700).verdict;
  expect(verdictOf(pausedAt(110), 700).verdict).toBe('unknown');
  expect(removedAt(110, 290 + SETTLE)).toBe('pass');
  expect(removedAt(110, 291 + SETTLE)).toBe('fail');
  expect(removedAt(101 + SETTLE, 301)).toBe('fail');
});

test('counts an excuse only if it keeps the check from failing', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2, 3).at(100).crashes(3);
  story.pauses(1).at(110).resumes(1).at(120).crashes(2).at(130).removes(1, 3).removes(1, 2);
  expect([30, 20, 19].map((within) => failedRemoved(story.sink, 700, within).excused)).toEqual([
    { 'cut short by a crash': 1 },
    { 'cut short by a crash': 1, 'delayed by a pause': 1 },
    undefined,
  ]);
});

test('does not say that a node kept a member which it had removed in between', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(100).crashes(2);
  story.at(110).removes(1, 2).at(300).joins(1, 2).at(320).removes(1, 2);
  expect(verdictOf(story, 700).reason).toBe(
    'n1 added n2 to its view at tick 300, after the failure at tick 100, and kept it until tick 320',
  );
});
