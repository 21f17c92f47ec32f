import { ReadsWereWritten } from '../../../../src/analysis/checks/store/reads-were-written';
import { WrittenValues } from '../../../../src/analysis/trackers/bloom-filter';
import { StoreHistory } from '../../support/store-history';

function story(): StoreHistory<ReadsWereWritten> {
  return new StoreHistory(new ReadsWereWritten());
}

const PASSED = {
  check: 'readsWereWritten',
  verdict: 'pass',
  evidence: [],
  reason: 'every value read had been written',
};

test('passes if reads return no value or any value ever written', () => {
  const trace = story().does('create', 'k', 1, 'a').does('put', 'k', 2, 'b').does('delete', 'k', 3);
  trace.does('read', 'k', 1, 'a').does('read', 'k', 2, 'b').does('read', 'other', 0, '');
  expect(trace.sink.verdict()).toMatchObject(PASSED);
});

test('a write counts once a coordinator receives it, whatever its outcome', () => {
  const trace = story();
  const write = trace.createRequest(1, 'update', 'k', 'a');
  trace.asks(write).invokes(2, write).completes(2, write, { outcome: 'unknown' });
  trace.does('read', 'k', 1, 'a');
  expect(trace.sink.verdict()).toMatchObject(PASSED);
  const never = story();
  never.asks(never.createRequest(1, 'update', 'k', 'a')).does('read', 'k', 1, 'a');
  expect(never.sink.verdict().verdict).toBe('fail');
});

test('a fabricated value fails and cites the read', () => {
  const trace = story().does('create', 'k', 1, 'a').does('update', 'k', 2, 'b');
  trace.at(7).does('read', 'k', 3, 'invented');
  expect(trace.sink.verdict()).toMatchObject({
    check: 'readsWereWritten',
    verdict: 'fail',
    problems: [{ code: 'neverWritten' }],
    evidence: [trace.id],
    reason: 'a read of "k" returned "invented" at tick 7, which was never written',
  });
});

test('values of other keys and values attached to reads or deletes do not count as written', () => {
  for (const operation of ['read', 'delete'] as const) {
    const trace = story().does('create', 'other', 1, 'a');
    trace.invokes(1, trace.createRequest(0, operation, 'k', 'a')).does('read', 'k', 1, 'a');
    expect(trace.sink.verdict().verdict).toBe('fail');
  }
});

test('a client read is checked by its response, not by its attempts', () => {
  const trace = story();
  const read = trace.createRequest(1, 'read', 'k');
  trace.asks(read).invokes(1, read).completes(1, read, { value: 'invented', version: 1 });
  expect(trace.sink.verdict().reason).toBe('no reads to check');
  trace.answers(read, { value: 'invented' });
  expect(trace.sink.verdict()).toMatchObject({ verdict: 'fail', evidence: [trace.id] });
});

test('the Bloom filter holds 200,000 values with no false positives in 50,000 lookups', () => {
  const values = new WrittenValues();
  const written = Array.from({ length: 200_000 }, (_, i) => `v${i}`);
  for (const value of written) values.add('k', value);
  expect(written.every((value) => values.has('k', value))).toBe(true);
  const others = Array.from({ length: 50_000 }, (_, i) => `other${i}`);
  expect(others.filter((value) => values.has('k', value))).toEqual([]);
});
