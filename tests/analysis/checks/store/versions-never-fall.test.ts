import { VersionsNeverFall } from '../../../../src/analysis/checks/store/versions-never-fall';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { StoreHistory } from '../../support/store-history';

/** n1 has version 5 of k. */
function story(): StoreHistory<VersionsNeverFall> {
  const trace = new StoreHistory(new VersionsNeverFall()).starts([1, 2]);
  return trace.serves([1], trace.createRequest(0, 'put', 'k', 'v'), { version: 5 });
}

function verdictOf({ sink }: StoreHistory<VersionsNeverFall>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

test("passes if each replica's version of each key stays the same or increases", () => {
  const trace = story().copies(1, 'k', 5).copies(1, 'k', 7).copies(2, 'k', 3).copies(1, 'l', 3);
  expect(trace.sink.verdict()).toMatchObject({
    check: 'versionsNeverFall',
    verdict: 'pass',
    evidence: [],
    reason: "no replica's version of a key decreased",
  });
});

test('a decrease fails and cites both versions', () => {
  const trace = story();
  const before = trace.id;
  expect(trace.at(9).copies(1, 'k', 4).sink.verdict()).toMatchObject({
    check: 'versionsNeverFall',
    verdict: 'fail',
    problems: [{ code: 'versionFell' }],
    evidence: [trace.id, before],
    reason: 'n1\'s version of "k" decreased at tick 9',
  });
});

test.each(['put', 'read'] as const)(
  'a %s reveals the stored version even if it fails, unless there is none',
  (of) => {
    for (const outcome of ['ok', 'fail'] as const) {
      const trace = story();
      const request = trace.createRequest(0, of, 'k', 'v');
      expect(verdictOf(trace.serves([1], request, { outcome, version: 0 }))).toBe('pass');
      expect(verdictOf(trace.serves([1], request, { outcome, version: 4 }))).toBe('fail');
    }
  },
);

test('counts a response without a record as excused', () => {
  const trace = story();
  trace.serves([1, 2], trace.createRequest(0, 'read', 'k'), { outcome: 'fail', version: 0 });
  expect(trace.sink.verdict().excused).toEqual({ 'without a record': 1 });
});

test('an older version may return after a handoff or a tombstone purge', () => {
  expect(verdictOf(story().emit('handedOff', 1, { key: 'k' }).copies(1, 'k', 4))).toBe('pass');
  expect(verdictOf(story().purges(1, 'k', 5).copies(1, 'k', 4))).toBe('pass');
  expect(verdictOf(story().purges(1, 'l', 5).copies(1, 'k', 4))).toBe('fail');
});

test('a new disk or a WAL replay resets the versions of a node, but a restart does not', () => {
  expect(verdictOf(story().starts([1], 77).copies(1, 'k', 4))).toBe('pass');
  expect(verdictOf(story().starts([2], 77).copies(1, 'k', 4))).toBe('fail');
  expect(verdictOf(story().starts([1]).copies(1, 'k', 4))).toBe('fail');
  const replayed = story().starts([1]).replaysWal(1, { k: 3 });
  expect(verdictOf(replayed)).toBe('pass');
  expect(verdictOf(replayed.copies(1, 'k', 2))).toBe('fail');
});
