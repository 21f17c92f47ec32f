import { ViewTracker } from '../../../../src/analysis/checks/membership/view-tracker';
import { HistoryBuilder } from '../../../support/history-builder';

function members(views: ViewTracker, node: number): number[] {
  return [...views.boots.get(node)!.view.keys()].sort((a, b) => a - b);
}

test('starts empty', () => {
  const views = new ViewTracker();
  expect(views.up()).toEqual([]);
  expect([views.lastChange, views.falseRemovalCount, views.falseRemovals]).toEqual([0, 0, []]);
});

test('lists live nodes in numeric order, regardless of start time', () => {
  const { sink } = new HistoryBuilder(new ViewTracker())
    .at(0)
    .starts(10, 9, 2)
    .at(7)
    .starts(1)
    .crashes(9);
  expect(sink.up()).toEqual([1, 2, 10]);
});

test('a view contains the members that were added and not removed', () => {
  const { sink } = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2, 3)
    .at(30)
    .removes(1, 3);
  expect(members(sink, 1)).toEqual([1, 2]);
  expect(members(sink, 2)).toEqual([1, 2, 3]);
});

test('a boot records its start time, failure time and latest lifecycle event', () => {
  const story = new HistoryBuilder(new ViewTracker()).at(4).starts(1);
  expect(story.sink.boots.get(1)).toMatchObject({ startedAt: 4, failedAt: undefined });
  expect(story.sink.boots.get(1)!.changedBy).toBe(1);
  story.at(9).crashes(1);
  expect(story.sink.boots.get(1)).toMatchObject({ startedAt: 4, failedAt: 9, changedBy: story.id });
  expect(story.sink.lastChange).toBe(9);
});

test("a restarted node's view contains only itself", () => {
  const story = new HistoryBuilder(new ViewTracker())
    .startsTogether(1, 2)
    .at(5)
    .crashes(2)
    .at(8)
    .starts(2);
  expect(members(story.sink, 2)).toEqual([2]);
  expect(members(story.sink, 1)).toEqual([1, 2]);
  expect(story.sink.boots.get(2)).toMatchObject({ startedAt: 8, failedAt: undefined });
  expect(story.sink.lastChange).toBe(8);
});

describe('a removal is false', () => {
  test('if the member was up the whole time', () => {
    const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(40).removes(1, 2);
    const removal = { event: story.id, time: 40, observer: 1, member: 2 };
    expect(story.sink.falseRemovals).toEqual([removal]);
    expect(story.sink.falseRemovalCount).toBe(1);
  });

  test('each time a live member is removed again after rejoining', () => {
    const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(40).removes(1, 2);
    story.at(45).joins(1, 2).at(90).removes(1, 2);
    expect(story.sink.falseRemovals.map(({ time }) => time)).toEqual([40, 90]);
  });

  test('if the member restarted and the observer knows its new boot', () => {
    const story = new HistoryBuilder(new ViewTracker())
      .startsTogether(1, 2)
      .at(40)
      .crashes(2)
      .at(50)
      .starts(2);
    story.at(53).hearsOfReturn(1, 2).at(80).removes(1, 2);
    expect(story.sink.falseRemovalCount).toBe(1);
  });

  test('even if the member fails one tick later', () => {
    const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(40).removes(1, 2);
    story.at(41).crashes(2);
    expect(story.sink.falseRemovalCount).toBe(1);
  });

  test('even if the observer then crashes', () => {
    const story = new HistoryBuilder(new ViewTracker())
      .startsTogether(1, 2)
      .at(40)
      .removes(1, 2)
      .crashes(1);
    expect(story.sink.falseRemovalCount).toBe(1);
  });
});

describe('a removal is correct', () => {
  test('if the member failed', () => {
    const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2).at(40).crashes(2);
    expect(story.at(60).removes(1, 2).sink.falseRemovalCount).toBe(0);
  });

  test('if the member failed in the same tick', () => {
    const story = new HistoryBuilder(new ViewTracker())
      .startsTogether(1, 2)
      .at(40)
      .crashes(2)
      .removes(1, 2);
    expect(story.sink.falseRemovalCount).toBe(0);
  });

  test('if the member restarted and the observer knows only its earlier boot', () => {
    const story = new HistoryBuilder(new ViewTracker())
      .startsTogether(1, 2)
      .at(40)
      .crashes(2)
      .at(50)
      .starts(2);
    expect(story.at(61).removes(1, 2).sink.falseRemovalCount).toBe(0);
  });
});

describe('a removal by an observer that has missed a restart', () => {
  /** The news of the restart needs an eighth of this time. */
  const SETTLE_TICKS = 800;
  const restarted = () =>
    new HistoryBuilder(new ViewTracker(SETTLE_TICKS))
      .startsTogether(1, 2, 3)
      .at(40)
      .crashes(2)
      .at(50)
      .starts(2);

  test.each([
    [160, 0],
    [161, 1],
  ])('is false once the news has had time to arrive: tick %i', (tick, count) => {
    const story = restarted().at(60).joins(2, 3);
    expect(story.at(tick).removes(1, 2).sink.falseRemovalCount).toBe(count);
  });

  test('is correct while the member has nobody to tell', () => {
    expect(restarted().at(500).removes(1, 2).sink.falseRemovalCount).toBe(0);
  });

  test('is correct if it may follow an unavoidable removal, but not a false one', () => {
    const countAfter = (tick: number) =>
      restarted().at(60).joins(2, 3).at(tick).removes(3, 2).at(500).removes(1, 2).sink
        .falseRemovalCount;
    expect([countAfter(100), countAfter(400)]).toEqual([0, 2]);
  });
});

test('keeps the first 1,000 false removals and counts all of them', () => {
  const story = new HistoryBuilder(new ViewTracker()).startsTogether(1, 2);
  for (let tick = 2; tick < 1203; tick++) story.at(tick).removes(1, 2).joins(1, 2);
  const { falseRemovals, falseRemovalCount } = story.sink;
  expect([falseRemovals.length, falseRemovalCount]).toEqual([1000, 1201]);
  expect([falseRemovals[0]!.time, falseRemovals.at(-1)!.time]).toEqual([2, 1001]);
});
