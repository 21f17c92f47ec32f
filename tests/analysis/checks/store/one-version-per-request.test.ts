import { OneVersionPerRequest } from '../../../../src/analysis/checks/store/one-version-per-request';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { FIRST_ROUTER_ID } from '../../../../src/hash-table/messages/request-numbers';
import { StoreHistory } from '../../support/store-history';

function story(): StoreHistory<OneVersionPerRequest> {
  return new StoreHistory(new OneVersionPerRequest());
}

function verdictOf({ sink }: StoreHistory<OneVersionPerRequest>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

test('passes if all successful attempts return the same result', () => {
  const trace = story();
  const put = trace.createRequest(1, 'put', 'k', 'v');
  trace.asks(put).completes(1, put, { outcome: 'unknown', version: 2 });
  trace.completes(2, put, { version: 3, replaced: ['a'] });
  trace.answers(put).completes(3, put, { version: 3, replaced: ['a'] });
  trace.completes(3, put, { outcome: 'fail', version: 0 });
  expect(trace.sink.verdict()).toMatchObject({
    check: 'oneVersionPerRequest',
    verdict: 'pass',
    evidence: [],
    reason: 'no request was applied twice or got conflicting responses',
  });
});

test.each([
  ['version', { version: 4, replaced: [''] }, 'was applied as two separate writes'],
  ['replaced value', { version: 3, replaced: ['b'] }, 'reported replacing [""], then ["b"]'],
  ['number of replaced values', { version: 3, replaced: [] }, 'reported replacing [""], then []'],
])('fails if a late attempt reports a different %s', (_, other, difference) => {
  const trace = story();
  const put = trace.createRequest(2, 'put', 'k', 'v');
  trace.asks(put).completes(1, put, { version: 3, replaced: [''] });
  const first = trace.id;
  trace.answers(put).completes(2, put, other);
  expect(trace.sink.verdict()).toMatchObject({
    check: 'oneVersionPerRequest',
    verdict: 'fail',
    evidence: [trace.id, first],
    reason: `request 1 of client 2 (put) ${difference}`,
  });
});

test('does not compare replaced values if an attempt omits them', () => {
  const trace = story();
  const put = trace.createRequest(1, 'put', 'k', 'v');
  trace.asks(put).completes(1, put, { version: 3, replaced: ['a'] });
  expect(verdictOf(trace.completes(2, put, { version: 3 }))).toBe('pass');
  expect(verdictOf(trace.completes(2, put, { version: 4 }))).toBe('fail');
});

test('does not compare replaced values if another write is in flight or unacknowledged', () => {
  for (const outcome of ['ok', 'unknown'] as const) {
    const trace = story();
    const put = trace.createRequest(1, 'put', 'k', 'v');
    const other = trace.createRequest(2, 'put', 'k', 'w');
    trace.asks(other);
    if (outcome === 'unknown') trace.answers(other, { outcome });
    trace.asks(put).completes(1, put, { version: 3, replaced: ['a'] });
    expect(verdictOf(trace.completes(2, put, { version: 3, replaced: ['w'] }))).toBe('pass');
    expect(verdictOf(trace.completes(2, put, { version: 4, replaced: ['w'] }))).toBe('fail');
  }
});

test('ignores distinct requests, reads and scripted operations', () => {
  const trace = story().does('put', 'k', 1).does('put', 'k', 2);
  for (const version of [3, 4]) {
    const put = trace.createRequest(1, 'put', 'k', 'v');
    trace.asks(put).completes(1, put, { version }).answers(put);
  }
  const read = trace.createRequest(1, 'read', 'k');
  trace.asks(read).completes(1, read, { version: 3 }).completes(2, read, { version: 4 });
  expect(verdictOf(trace)).toBe('pass');
});

test('retains only the last 10,000 answered requests', () => {
  const trace = story();
  const put = () => {
    const write = trace.createRequest(1, 'put', 'k', 'v');
    trace.asks(write).completes(1, write, { version: 3 }).answers(write);
    return write;
  };
  const evicted = put();
  const oldest = put();
  for (let i = 0; i < 9999; i++) put();
  expect(verdictOf(trace.completes(2, evicted, { version: 4 }))).toBe('pass');
  expect(verdictOf(trace.completes(2, oldest, { version: 4 }))).toBe('fail');
});

test('covers the requests that a node makes for Redis commands', () => {
  const trace = story();
  const put = trace.createRequest(FIRST_ROUTER_ID, 'put', 'k', 'v');
  trace.invokes(1, put).serves([2], put, { version: 5 });
  expect(verdictOf(trace.invokes(2, put).serves([3], put, { version: 6 }))).toBe('fail');
});

test('a replica that is handing a key off, and so reports no version, has not written it again', () => {
  const trace = story();
  const put = trace.createRequest(1, 'put', 'k', 'v');
  trace.asks(put).serves([2], put, { version: 5 });
  expect(verdictOf(trace.serves([2], put, { version: 0 }))).toBe('pass');
});
