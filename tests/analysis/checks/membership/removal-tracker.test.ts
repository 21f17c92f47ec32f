import { RemovalTracker } from '../../../../src/analysis/checks/membership/removal-tracker';
import { HistoryBuilder } from '../../../support/history-builder';

function story(subject: number): HistoryBuilder<RemovalTracker> {
  return new HistoryBuilder(new RemovalTracker(subject));
}

function observers({ sink }: HistoryBuilder<RemovalTracker>): number[] {
  return [...sink.observers].sort((a, b) => a - b);
}

test('a node that is in no view has no observers', () => {
  const trace = story(3).startsTogether(1, 2).at(5).starts(3).at(8).crashes(3);
  expect(trace.sink.failedAt).toBe(8);
  expect([observers(trace), trace.sink.removedAt.size]).toEqual([[], 0]);
});

test('observers are the other nodes that had the subject in their views', () => {
  const trace = story(3).startsTogether(1, 3).starts(2).at(100).crashes(3).at(121).removes(1, 3);
  expect(observers(trace)).toEqual([1]);
  expect([...trace.sink.removedAt]).toEqual([[1, 121]]);
});

test('ignores removals of other nodes', () => {
  const trace = story(3).startsTogether(1, 2, 3).at(100).crashes(2).at(121).removes(1, 2);
  expect([observers(trace), trace.sink.removedAt.size]).toEqual([[1], 0]);
  expect(trace.sink.failedAt).toBeUndefined();
});

test('a false removal counts until the subject rejoins', () => {
  const trace = story(2).startsTogether(1, 2).at(30).removes(1, 2);
  expect([...trace.sink.removedAt]).toEqual([[1, 30]]);
  trace.at(33).joins(1, 2);
  expect(trace.sink.removedAt.size).toBe(0);
  expect(observers(trace)).toEqual([1]);
  trace.at(60).crashes(2).at(80).removes(1, 2);
  expect([...trace.sink.removedAt]).toEqual([[1, 80]]);
});

test('a node that falsely removed the subject is not an observer of its later failure', () => {
  const trace = story(3).startsTogether(1, 2, 3).at(90).removes(1, 3).at(100).crashes(3);
  expect([observers(trace), [...trace.sink.removedAt]]).toEqual([[2], [[1, 90]]]);
});

test('an observer that fails is dropped, even after it restarts', () => {
  const trace = story(3)
    .startsTogether(1, 2, 3)
    .at(100)
    .crashes(3)
    .at(120)
    .removes(1, 3)
    .crashes(1);
  expect([observers(trace), trace.sink.removedAt.size]).toEqual([[2], 0]);
  trace.at(125).starts(1);
  expect(observers(trace)).toEqual([2]);
});

test('a late starter that added the subject before its failure is an observer', () => {
  const trace = story(1).startsTogether(1, 2).at(50).starts(3).at(52).joins(3, 1).at(60).crashes(1);
  expect(observers(trace)).toEqual([2, 3]);
});

test('a restart clears the failure, and earlier removals do not count toward the next one', () => {
  const trace = story(2).startsTogether(1, 2, 3).at(100).crashes(2).at(120).removedBy(2, 1, 3);
  trace.at(130).starts(2);
  expect(trace.sink.failedAt).toBeUndefined();
  trace.at(133).joins(1, 2);
  expect([...trace.sink.removedAt]).toEqual([[3, 120]]);
  trace.at(140).crashes(2);
  expect(trace.sink.failedAt).toBe(140);
  expect([observers(trace), trace.sink.removedAt.has(1)]).toEqual([[1], false]);
});

test('a restart before detection leaves no removals', () => {
  const trace = story(2).startsTogether(1, 2).at(100).crashes(2).at(105).starts(2).at(108);
  trace.hearsOfReturn(1, 2);
  expect([observers(trace), trace.sink.removedAt.size]).toEqual([[1], 0]);
});
