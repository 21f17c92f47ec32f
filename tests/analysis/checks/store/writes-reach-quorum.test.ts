import { WritesReachQuorum } from '../../../../src/analysis/checks/store/writes-reach-quorum';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { FIRST_ROUTER_ID } from '../../../../src/hash-table/messages/request-numbers';
import { StoreHistory } from '../../support/store-history';

/** W is 2. */
function story(): StoreHistory<WritesReachQuorum> {
  return new StoreHistory(new WritesReachQuorum(2));
}

function verdictOf({ sink }: StoreHistory<WritesReachQuorum>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

test('passes if W nodes store the write or a newer version', () => {
  const trace = story();
  const write = trace.createRequest(0, 'put', 'k', 'v');
  trace.invokes(1, write).serves([2], write, { version: 5 }).serves([3], write, { version: 9 });
  expect(trace.completes(1, write, { version: 5 }).sink.verdict()).toMatchObject({
    check: 'writesReachQuorum',
    verdict: 'pass',
    evidence: [],
    reason: 'every acknowledged write reached its quorum (1 checked)',
  });
});

test('fails if fewer than W nodes store the write, and cites the acknowledgment', () => {
  const trace = story();
  const write = trace.createRequest(0, 'put', 'k', 'v');
  trace.invokes(1, write).serves([2, 2], write, { version: 5 });
  trace.serves([3], write, { outcome: 'fail', version: 5 });
  expect(trace.at(7).completes(1, write, { version: 5 }).sink.verdict()).toMatchObject({
    check: 'writesReachQuorum',
    verdict: 'fail',
    problems: [{ code: 'belowQuorum' }],
    evidence: [trace.id],
    reason:
      'the put of "k" was acknowledged at tick 7, but only 1 of the required 2 nodes had stored it',
  });
});

test('a replica that acknowledges but holds an older version does not count', () => {
  const trace = story();
  const write = trace.createRequest(0, 'put', 'k', 'v');
  trace.invokes(1, write).serves([2], write, { version: 5 }).serves([3], write, { version: 4 });
  expect(verdictOf(trace.completes(1, write, { version: 5 }))).toBe('fail');
});

test('ignores reads and writes that fail or have an unknown outcome', () => {
  const trace = story();
  for (const outcome of ['fail', 'unknown'] as const) {
    const write = trace.createRequest(0, 'create', 'k', 'v');
    trace.invokes(1, write).completes(1, write, { outcome });
  }
  expect(verdictOf(trace.does('read', 'k', 1))).toBe('pass');
});

test("uses the operation's own quorum if it has one", () => {
  for (const [quorum, nodes, verdict] of [
    [1, [2], 'pass'],
    [3, [2, 3], 'fail'],
  ] as const) {
    const trace = story();
    const write = trace.createRequest(0, 'put', 'k', 'v', quorum);
    trace.invokes(1, write).serves(nodes, write, { version: 5 });
    expect(verdictOf(trace.completes(1, write, { version: 5 }))).toBe(verdict);
  }
});

test("combines replicas across a client's attempts until the client gets a response", () => {
  const trace = story();
  const write = trace.createRequest(1, 'put', 'k', 'v');
  trace.asks(write).invokes(1, write).serves([2], write, { version: 5 });
  trace.completes(1, write, { outcome: 'unknown' });
  trace.invokes(3, write).serves([4], write, { version: 8 }).completes(3, write, { version: 5 });
  // Attempts that complete after the response are ignored.
  trace.answers(write).completes(1, write, { version: 9 });
  expect(trace.sink.verdict()).toMatchObject({
    verdict: 'pass',
    reason: 'every acknowledged write reached its quorum (1 checked)',
  });
});

test('covers the requests that a node makes for Redis commands', () => {
  const trace = story();
  const put = trace.createRequest(FIRST_ROUTER_ID, 'put', 'k', 'v');
  trace.invokes(1, put).serves([2, 3], put, { version: 5 }).completes(1, put, { version: 5 });
  expect(verdictOf(trace.invokes(2, put).completes(2, put, { version: 5 }))).toBe('pass');
  expect(verdictOf(trace.invokes(3, put).completes(3, put, { version: 6 }))).toBe('fail');
});
