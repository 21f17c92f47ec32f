import { computeMessageLoad, UpTime } from '../../../src/analysis/measures/message-load';
import { HistoryBuilder } from '../../support/history-builder';

test('node time counts only while a node is up', () => {
  const trace = new HistoryBuilder(new UpTime()).starts(1, 2).at(10).crashes(2).at(15).starts(3);
  trace.at(20).leaves(1).at(30).starts(2);
  expect(trace.sink.nodeTicks(100)).toBe(20 + 10 + 85 + 70);
});

test('computes messages and bytes per node per second, in total and by kind', () => {
  const sent = [
    { kind: 'ping', sent: 300, bytes: 6000 },
    { kind: 'ack', sent: 200, bytes: 1000 },
    { kind: 'leave', sent: 0, bytes: 0 },
  ];
  // Ten nodes for ten seconds.
  const load = computeMessageLoad(sent, 100_000, 1000);
  expect(load.nodeSeconds).toBe(100);
  expect(load.perNodeSecond).toEqual({ messages: 5, bytes: 70 });
  expect(load.kinds).toEqual([
    { kind: 'ping', sent: 300, bytes: 6000, perNodeSecond: { messages: 3, bytes: 60 } },
    { kind: 'ack', sent: 200, bytes: 1000, perNodeSecond: { messages: 2, bytes: 10 } },
  ]);
});

test('a course tick counts as one second, and zero uptime gives zero load', () => {
  const sent = [{ kind: 'ping', sent: 300, bytes: 6000 }];
  expect(computeMessageLoad(sent, 100).perNodeSecond).toEqual({ messages: 3, bytes: 60 });
  expect(computeMessageLoad([], 0, 1000).perNodeSecond).toEqual({ messages: 0, bytes: 0 });
});
