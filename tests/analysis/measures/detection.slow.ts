import { DetectionTracker, type MeasuredFailure } from '../../../src/analysis/measures/detection';
import { HistoryBuilder } from '../../support/history-builder';
import { feed } from '../../support/feed-event';

function story(followedMax?: number): HistoryBuilder<DetectionTracker> {
  return new HistoryBuilder(new DetectionTracker(Infinity, followedMax));
}

/** Five nodes with complete views. n3 fails at tick 100. */
function failing(): HistoryBuilder<DetectionTracker> {
  return story().startsTogether(1, 2, 3, 4, 5).at(100).crashes(3);
}

function only({ sink }: HistoryBuilder<DetectionTracker>): MeasuredFailure {
  const [failure, ...more] = sink.failures();
  expect(more).toEqual([]);
  return failure!;
}

test('measures the time until the first and the last observer suspect and remove a node', () => {
  const trace = failing().at(105).suspects(1, 3).at(106).suspects(4, 3).at(107).suspects(2, 3);
  trace.suspects(5, 3).at(120).removes(4, 3).at(121).removes(1, 3).at(124).removedBy(3, 2, 5);
  expect(only(trace)).toEqual({
    node: 3,
    at: 100,
    observers: 4,
    suspected: { by: 4, missing: 0, first: 5, all: 7 },
    removed: { by: 4, missing: 0, first: 20, all: 24 },
  });
});

test('the time for all observers is undefined until the last one detects the failure', () => {
  const trace = failing().at(120).removedBy(3, 1, 2, 4);
  expect(only(trace).removed).toEqual({ by: 3, missing: 1, first: 20, all: undefined });
});

test('an undetected failure has no detection times', () => {
  const nobody = { by: 0, missing: 4, first: undefined, all: undefined };
  expect(only(failing())).toMatchObject({ suspected: nobody, removed: nobody });
});

test('an observer that fails before detecting is excluded', () => {
  const trace = failing().at(120).removedBy(3, 1, 2, 4).at(130).crashes(5);
  expect(trace.sink.failures()[0]!.removed).toEqual({ by: 3, missing: 0, first: 20, all: 20 });
  expect(trace.sink.failures()[1]).toMatchObject({ node: 5, observers: 3 });
});

test('nodes that leave or start after the failure are not observers', () => {
  const trace = failing().at(101).leaves(4).starts(6).joins(6, 3).at(120).removedBy(3, 6, 1, 2, 5);
  expect(only(trace).removed).toEqual({ by: 3, missing: 0, first: 20, all: 20 });
});

test('an excluded observer stays excluded after it restarts', () => {
  const trace = failing().at(101).crashes(4).at(102).starts(4).joins(4, 3).at(110).removes(4, 3);
  expect(trace.sink.failures()[0]!.removed).toMatchObject({ by: 0, missing: 3 });
});

test('nodes that fail together do not observe each other', () => {
  const trace = story().startsTogether(1, 2, 3).at(50).crashes(2, 3).at(70).removes(1, 2, 3);
  expect(trace.sink.failures().map(({ removed }) => removed)).toEqual([
    { by: 1, missing: 0, first: 20, all: 20 },
    { by: 1, missing: 0, first: 20, all: 20 },
  ]);
});

test('detection stops when the failed node restarts', () => {
  const trace = failing().at(110).removes(1, 3).at(115).starts(3).at(130).removes(2, 3);
  expect(only(trace)).toMatchObject({
    returnedAt: 115,
    removed: { by: 1, missing: 3, first: 10, all: undefined },
  });
});

test('repeated failures of a node are measured separately', () => {
  const trace = failing().at(110).removedBy(3, 1, 2, 4, 5).at(115).starts(3).at(118);
  for (const node of [1, 2, 4, 5]) trace.joins(node, 3);
  trace.at(200).crashes(3).at(215).removedBy(3, 1, 2, 4, 5);
  expect(trace.sink.failures().map(({ at, removed }) => [at, removed.all])).toEqual([
    [100, 10],
    [200, 15],
  ]);
  expect(trace.sink.falseRemovals).toBe(0);
});

test('an observer that had removed the node is awaited again if it adds the node back', () => {
  const trace = story().startsTogether(1, 2, 3).at(50).removes(1, 3).at(100).crashes(3);
  trace.at(110).removes(2, 3);
  expect(only(trace).removed).toEqual({ by: 2, missing: 0, first: 10, all: 10 });
  trace.at(115).joins(1, 3);
  expect(only(trace).removed).toEqual({ by: 1, missing: 1, first: 10, all: undefined });
  expect(only(trace.at(130).removes(1, 3)).removed.all).toBe(30);
});

test('an observer that had suspected the node does not delay the suspicion by all', () => {
  const trace = story().startsTogether(1, 2, 3).at(99).suspects(1, 3).at(100).crashes(3);
  trace.at(105).suspects(2, 3).at(120).removedBy(3, 1, 2);
  expect(only(trace).suspected).toEqual({ by: 2, missing: 0, first: 5, all: 5 });
});

test('a node that never knew the failed node is not awaited', () => {
  const trace = story().startsTogether(1, 2).starts(3).at(100).crashes(2).at(120).removes(1, 2);
  expect(only(trace).removed).toEqual({ by: 1, missing: 0, first: 20, all: 20 });
});

test('a graceful leave is not a failure', () => {
  const trace = story().startsTogether(1, 2).at(9).leaves(2).at(30).suspects(1, 2).removes(1, 2);
  expect(trace.sink.failures()).toEqual([]);
  expect([trace.sink.falseSuspicions, trace.sink.falseRemovals]).toEqual([0, 0]);
});

test('a removal without a prior suspicion also counts as a suspicion', () => {
  const trace = failing().at(110).suspects(1, 3).at(120).removedBy(3, 1, 2, 4, 5);
  expect(only(trace).suspected).toEqual({ by: 4, missing: 0, first: 10, all: 20 });
});

test('suspecting or removing a live node is a false positive', () => {
  const trace = story().startsTogether(1, 2, 3).at(10).suspects(1, 2).suspects(3, 2);
  trace.at(20).removes(1, 2).at(25).joins(1, 2).at(40).suspects(1, 2);
  expect([trace.sink.falseSuspicions, trace.sink.falseRemovals]).toEqual([3, 1]);
});

test('suspecting or removing an earlier boot of a live node is not a false positive', () => {
  const trace = failing().at(103).starts(3).at(106).suspects(1, 3).suspects(2, 3).removes(2, 3);
  expect([trace.sink.falseSuspicions, trace.sink.falseRemovals]).toEqual([0, 0]);
  // n1 and n2 learn of the new boot, so their later suspicions refer to it.
  trace.at(110).hearsOfReturn(1, 3).joins(2, 3).at(120).suspects(1, 3).suspects(2, 3);
  expect(trace.sink.falseSuspicions).toBe(2);
  trace.at(125).removes(1, 3).removes(4, 3);
  expect(trace.sink.falseRemovals).toBe(1);
});

test('failures beyond the tracking limit are only counted', () => {
  const trace = story(2).startsTogether(1, 2, 3, 4, 5).at(10).crashes(3).crashes(4).crashes(5);
  expect(trace.sink.failures().map(({ node }) => node)).toEqual([3, 4]);
  expect(trace.sink.untracked).toBe(1);
});

test('a fully detected failure frees its tracking slot', () => {
  const trace = story(1).startsTogether(1, 2, 3, 4).at(10).crashes(3).at(20).removedBy(3, 1, 2, 4);
  trace.crashes(4);
  expect(trace.sink.failures().map(({ node }) => node)).toEqual([3, 4]);
  expect(trace.sink.untracked).toBe(0);
});

test('tracks 100 failures among 100,000 nodes in under 8 MB', () => {
  const nodes = 100_000;
  const failures = 100;
  const detection = new DetectionTracker();
  const view = { id: 1, cause: 0, a: 1, b: 0, c: 0, data: undefined };
  for (let node = 1; node <= nodes; node++) {
    feed(detection, { ...view, time: 0, node, kind: 'started' });
    const data = { kind: 'knewAll', members: nodes };
    feed(detection, { ...view, time: 0, node, kind: 'knewAll', data });
  }
  const before = process.memoryUsage();
  for (let node = 1; node <= failures; node++) {
    feed(detection, { ...view, time: 100, node, kind: 'crashed' });
  }
  const after = process.memoryUsage();
  const held = after.heapUsed + after.arrayBuffers - before.heapUsed - before.arrayBuffers;
  expect(held).toBeLessThan(8_000_000);
  const data = { kind: 'removed', member: 7, incarnation: 0 };
  for (let node = failures + 1; node <= nodes; node++) {
    feed(detection, {
      ...view,
      time: 101 + Math.floor(node / 20_000),
      node,
      kind: 'removed',
      data,
    });
  }
  const removed = { by: nodes - failures, missing: 0, first: 1, all: 6 };
  expect(detection.failures()[6]).toMatchObject({ node: 7, removed });
});
