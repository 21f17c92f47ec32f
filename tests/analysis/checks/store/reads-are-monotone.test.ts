import { PurgeTracker } from '../../../../src/analysis/trackers/purge-tracker';
import { ReadsAreMonotone } from '../../../../src/analysis/checks/store/reads-are-monotone';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { StoreHistory } from '../../support/store-history';

/** Tombstones are kept for 50 ticks. */
function story(): StoreHistory<ReadsAreMonotone> {
  const purges = new PurgeTracker(50);
  return new StoreHistory(new ReadsAreMonotone(purges), purges);
}

function verdictOf({ sink }: StoreHistory<ReadsAreMonotone>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

test('passes if each read of a key returns the same version or a newer one', () => {
  const trace = story().does('read', 'k', 0, '').does('read', 'k', 3).does('read', 'k', 3);
  expect(trace.does('read', 'k', 4).does('read', 'other', 1).sink.verdict()).toMatchObject({
    check: 'readsAreMonotone',
    verdict: 'pass',
    evidence: [],
    reason: 'no read returned an older value than an earlier one',
  });
});

test.each([
  [2, 'v2', '"v2"'],
  [0, '', 'nothing'],
])('reading version %d after version 3 fails and cites both reads', (version, value, what) => {
  const trace = story().does('read', 'k', 3);
  const before = trace.id;
  expect(trace.at(9).does('read', 'k', version, value).sink.verdict()).toMatchObject({
    check: 'readsAreMonotone',
    verdict: 'fail',
    evidence: [trace.id, before],
    reason: `a read of "k" returned ${what} at tick 9, which is older than the result of an earlier read`,
  });
});

test('two reads that find no value are not ordered', () => {
  const trace = story().does('read', 'k', 3, '').does('read', 'k', 0, '');
  expect(verdictOf(trace)).toBe('pass');
  expect(verdictOf(trace.does('read', 'k', 2))).toBe('fail');
});

test('ignores a newer write that no read has returned', () => {
  expect(verdictOf(story().does('put', 'k', 5).does('read', 'k', 3))).toBe('pass');
});

test('concurrent reads may return versions in either order', () => {
  const trace = story();
  const long = trace.createRequest(0, 'read', 'k');
  trace.invokes(1, long).does('read', 'k', 3).completes(1, long, { version: 2, value: 'v2' });
  expect(verdictOf(trace)).toBe('pass');
  // The older result does not lower the version that later reads must return.
  expect(verdictOf(trace.does('read', 'k', 2))).toBe('fail');
});

test('a client read ends with its response, and later attempts are ignored', () => {
  const trace = story();
  const read = trace.createRequest(1, 'read', 'k');
  trace.asks(read).invokes(1, read).completes(1, read, { version: 3 });
  expect(verdictOf(trace.completes(2, read, { version: 5 }).does('read', 'k', 2))).toBe('pass');
  trace.answers(read).completes(3, read, { version: 7 });
  expect(verdictOf(trace.does('read', 'k', 3))).toBe('pass');
  expect(verdictOf(trace.does('read', 'k', 2))).toBe('fail');
});

test('a client read uses the result of the first attempt that produced one', () => {
  const trace = story();
  const read = trace.createRequest(1, 'read', 'k');
  trace.asks(read).invokes(1, read).completes(1, read, { outcome: 'unknown' });
  trace.completes(2, read, { outcome: 'fail', reason: 'wrong epoch' });
  trace.completes(2, read, { version: 3 }).answers(read);
  expect(verdictOf(trace.does('read', 'k', 2))).toBe('fail');
});

test('a read may find no value after a newer tombstone is purged', () => {
  const trace = story().does('read', 'k', 3).purges(2, 'k', 4);
  expect(verdictOf(trace.does('read', 'k', 0, ''))).toBe('pass');
  const tooOld = story().does('read', 'k', 3).purges(2, 'k', 2).purges(2, 'other', 9);
  expect(verdictOf(tooOld.does('read', 'k', 0, ''))).toBe('fail');
});

test("a read may find no value after a tombstone's grace period", () => {
  const trace = () => story().does('read', 'k', 3).does('delete', 'k', 4);
  expect(verdictOf(trace().at(53).does('read', 'k', 0, ''))).toBe('fail');
  expect(verdictOf(trace().at(54).does('read', 'k', 0, ''))).toBe('pass');
});
