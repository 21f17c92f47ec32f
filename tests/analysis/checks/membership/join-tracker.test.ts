import { JoinTracker } from '../../../../src/analysis/checks/membership/join-tracker';
import { HistoryBuilder } from '../../../support/history-builder';

function story(subject: number): HistoryBuilder<JoinTracker> {
  return new HistoryBuilder(new JoinTracker(subject));
}

test('a node that never started has no start or join times', () => {
  const { sink } = story(3).startsTogether(1, 2);
  expect(sink).toMatchObject({ startedAt: undefined, failedAt: undefined });
  expect([sink.joinedAt.size, [...sink.others.keys()]]).toEqual([0, [1, 2]]);
});

test('records when each node, including the subject, added the subject to its view', () => {
  const { sink } = story(2).at(0).starts(1, 2, 3).at(2).joins(1, 2).joins(3, 1).at(5).joins(3, 2);
  expect(sink.startedAt).toBe(0);
  expect([...sink.others]).toEqual([
    [1, 0],
    [3, 0],
  ]);
  expect([...sink.joinedAt]).toEqual([
    [2, 0],
    [1, 2],
    [3, 5],
  ]);
});

test('keeps the first join time after a removal and rejoin', () => {
  const { sink } = story(2).startsTogether(1, 2).at(30).removes(1, 2).at(33).joins(1, 2);
  expect(sink.joinedAt.get(1)).toBe(1);
});

test('tracks nodes that start late', () => {
  const { sink } = story(2).at(0).starts(1).at(100).starts(2).at(104).joins(1, 2).at(200).starts(3);
  expect(sink.startedAt).toBe(100);
  expect(sink.others.get(3)).toBe(200);
  expect(sink.joinedAt.get(1)).toBe(104);
  expect(sink.joinedAt.has(3)).toBe(false);
});

test("records the subject's failure and keeps the join times", () => {
  const { sink } = story(2).startsTogether(1, 2).at(50).crashes(2).at(70).removes(1, 2);
  expect(sink).toMatchObject({ startedAt: 0, failedAt: 50 });
  expect(sink.joinedAt.get(1)).toBe(1);
});

test('resets the join times when the subject restarts', () => {
  const trace = story(2).startsTogether(1, 2, 3).at(50).crashes(2).at(60).starts(2);
  expect(trace.sink).toMatchObject({ startedAt: 60, failedAt: undefined });
  expect([...trace.sink.joinedAt]).toEqual([[2, 60]]);
  trace.at(63).hearsOfReturn(1, 2).at(64).joins(3, 2);
  expect(trace.sink.joinedAt.get(1)).toBe(63);
  expect(trace.sink.joinedAt.get(3)).toBe(64);
});

test('drops a failed observer, which must add the subject again after restarting', () => {
  const trace = story(2).startsTogether(1, 2, 3).at(50).crashes(3);
  expect([...trace.sink.others.keys()]).toEqual([1]);
  expect(trace.sink.joinedAt.has(3)).toBe(false);
  trace.at(55).starts(3);
  expect(trace.sink.others.get(3)).toBe(55);
  expect(trace.sink.joinedAt.has(3)).toBe(false);
  expect(trace.at(57).joins(3, 2).sink.joinedAt.get(3)).toBe(57);
});
