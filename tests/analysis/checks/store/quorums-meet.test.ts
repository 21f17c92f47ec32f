import { PurgeTracker } from '../../../../src/analysis/trackers/purge-tracker';
import { QuorumsMeet } from '../../../../src/analysis/checks/store/quorums-meet';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { FIRST_ROUTER_ID } from '../../../../src/hash-table/messages/request-numbers';
import { StoreHistory } from '../../support/store-history';

/** Tombstones are kept for 50 ticks. */
function story(): StoreHistory<QuorumsMeet> {
  const purges = new PurgeTracker(50);
  return new StoreHistory(new QuorumsMeet(purges), purges);
}

function verdictOf({ sink }: StoreHistory<QuorumsMeet>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

test('passes if reads see the acknowledged version or a newer one', () => {
  const trace = story().does('put', 'k', 3).does('read', 'k', 3).does('read', 'k', 8);
  expect(trace.does('read', 'other', 0, '').sink.verdict()).toMatchObject({
    check: 'quorumsMeet',
    verdict: 'pass',
    evidence: [],
    reason: 'every read reached a replica with the latest acknowledged write',
  });
});

test('a failure cites the read and the acknowledgment', () => {
  const trace = story().does('put', 'k', 2).does('put', 'k', 3);
  const acknowledged = trace.id;
  expect(trace.at(9).does('read', 'k', 2).sink.verdict()).toMatchObject({
    check: 'quorumsMeet',
    verdict: 'fail',
    problems: [{ code: 'missedWrite' }],
    evidence: [trace.id, acknowledged],
    reason: 'a read of "k" at tick 9 reached no replica with the latest acknowledged write',
  });
});

test('ignores concurrent, unacknowledged and superseded writes', () => {
  const trace = story().does('put', 'k', 3);
  const read = trace.createRequest(0, 'read', 'k');
  const unknown = trace.createRequest(0, 'put', 'k', 'v');
  trace.invokes(1, unknown).completes(1, unknown, { outcome: 'unknown', version: 4 });
  trace.invokes(1, read).does('put', 'k', 5).does('put', 'k', 1);
  expect(verdictOf(trace.completes(1, read, { version: 3 }))).toBe('pass');
  expect(verdictOf(trace.does('read', 'k', 3))).toBe('fail');
});

test('reads must see a tombstone until it is purged', () => {
  const trace = () => story().does('put', 'k', 3).does('delete', 'k', 4);
  expect(verdictOf(trace().does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace().purges(2, 'k', 3).does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace().purges(2, 'k', 4).does('read', 'k', 0, ''))).toBe('pass');
  // The value was superseded by an unacknowledged delete or by expiry, and then purged.
  const value = story().does('put', 'k', 3).purges(2, 'k', 5);
  expect(verdictOf(value.does('read', 'k', 0, ''))).toBe('pass');
});

test('reads must see an expiring value until both its TTL and the grace period have passed', () => {
  const trace = (ttlTicks: number, then = 0) => {
    const history = story();
    const options = { quorum: 0, ttlTicks, seen: 0, version: NO_VERSION };
    const put = { ...history.createRequest(0, 'put', 'k', 'v'), options };
    history.invokes(1, put).completes(1, put, { version: 10 });
    return then === 0 ? history : history.at(then).does('put', 'k', then);
  };
  expect(verdictOf(trace(70).at(79).does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace(70).at(80).does('read', 'k', 0, ''))).toBe('pass');
  expect(verdictOf(trace(20).at(59).does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace(20).at(60).does('read', 'k', 0, ''))).toBe('pass');
  // A later write must still be visible. A read that overlaps a later delete may find nothing.
  expect(verdictOf(trace(20, 30).at(60).does('read', 'k', 0, ''))).toBe('fail');
  const late = trace(20);
  const read = late.createRequest(0, 'read', 'k');
  late.invokes(1, read).at(70).does('delete', 'k', 70);
  expect(verdictOf(late.completes(1, read, { version: 0, outcome: 'fail' }))).toBe('pass');
});

test('a client read starts when it is issued, and attempts without a result are ignored', () => {
  const trace = story();
  const read = trace.createRequest(1, 'read', 'k');
  trace.asks(read).does('put', 'k', 3).invokes(1, read).completes(1, read, { version: 0 });
  const later = trace.createRequest(1, 'read', 'k');
  trace.answers(read).completes(2, read, { version: 0 });
  trace.asks(later).invokes(1, later).completes(1, later, { outcome: 'unknown' });
  trace.completes(1, later, { outcome: 'fail', reason: 'wrong epoch' });
  expect(verdictOf(trace)).toBe('pass');
  expect(verdictOf(trace.completes(1, later, { outcome: 'fail' }))).toBe('fail');
});

test('reads may miss a tombstone once its grace period has passed', () => {
  const trace = () => story().does('put', 'k', 3).does('delete', 'k', 4);
  expect(verdictOf(trace().at(53).does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace().at(54).does('read', 'k', 0, ''))).toBe('pass');
  // A later write must still be visible.
  expect(verdictOf(trace().does('put', 'k', 5).at(99).does('read', 'k', 0, ''))).toBe('fail');
});

test('a later unacknowledged delete does not extend the grace period', () => {
  const trace = story().does('put', 'k', 3).does('delete', 'k', 4).at(30);
  const unknown = trace.createRequest(0, 'delete', 'k');
  trace.invokes(1, unknown).completes(1, unknown, { outcome: 'unknown', version: 30 });
  expect(verdictOf(trace.at(54).does('read', 'k', 0, ''))).toBe('pass');
});

test('covers the requests that a node makes for Redis commands', () => {
  const trace = story().does('put', 'k', 3);
  const read = trace.createRequest(FIRST_ROUTER_ID, 'read', 'k');
  expect(verdictOf(trace.invokes(1, read).completes(1, read, { version: 2 }))).toBe('fail');
});
