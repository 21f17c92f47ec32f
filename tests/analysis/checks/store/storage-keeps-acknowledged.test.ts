import { StorageKeepsAcknowledged } from '../../../../src/analysis/checks/store/storage-keeps-acknowledged';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { StoreHistory } from '../../support/store-history';

/** n1 has acknowledged version 5 of `k` from a write, and version 3 of `l` from a copy. */
function story(): StoreHistory<StorageKeepsAcknowledged> {
  const trace = new StoreHistory(new StorageKeepsAcknowledged()).starts([1, 2]).replaysWal(1, {});
  trace.serves([1], trace.createRequest(0, 'put', 'k', 'v'), { version: 5 });
  return trace.copies(1, 'l', 3);
}

function verdictOf({ sink }: StoreHistory<StorageKeepsAcknowledged>): string {
  return finalizeDefaultVerdict(sink.verdict()).verdict;
}

const ALL = { k: 5, l: 3 };

test('passes if every restart recovers the acknowledged versions or newer ones', () => {
  const trace = story()
    .starts([1])
    .replaysWal(1, ALL)
    .starts([1])
    .replaysWal(1, { k: 6, l: 3, m: 1 });
  expect(trace.sink.verdict()).toMatchObject({
    check: 'storageKeepsAcknowledged',
    verdict: 'pass',
    evidence: [],
    reason: 'every acknowledged record survived every restart',
  });
});

test('is undecided if no node replays a WAL', () => {
  const trace = new StoreHistory(new StorageKeepsAcknowledged()).starts([1]).copies(1, 'k', 3);
  expect(trace.starts([1]).sink.verdict()).toMatchObject({
    verdict: 'unknown',
    reason: 'no recoveries to check: no node replayed a WAL with acknowledged records',
  });
});

test.each([
  ['missing', { l: 3 }],
  ['older', { k: 4, l: 3 }],
])('fails if a record is %s, and cites the recovery and the acknowledgment', (_, found) => {
  const trace = story();
  const acknowledged = trace.id - 1;
  trace.at(9).starts([1]).replaysWal(1, found);
  const readBack = trace.id - Object.keys(found).length;
  expect(trace.sink.verdict()).toMatchObject({
    check: 'storageKeepsAcknowledged',
    verdict: 'fail',
    problems: [{ code: 'notRecovered' }],
    evidence: [readBack, acknowledged],
    reason: 'n1 did not recover the acknowledged write of "k" when it restarted at tick 9',
  });
});

test('fails on an empty recovery, or if a previously recovered record is lost', () => {
  expect(verdictOf(story().starts([1]).replaysWal(1, {}))).toBe('fail');
  const trace = story()
    .starts([1])
    .replaysWal(1, { ...ALL, m: 1 });
  expect(verdictOf(trace)).toBe('pass');
  expect(verdictOf(trace.starts([1]).replaysWal(1, ALL))).toBe('fail');
});

test('reads and rejected writes are not acknowledgments', () => {
  const trace = story();
  trace.serves([1], trace.createRequest(0, 'read', 'm'), { version: 4 });
  trace.serves([1], trace.createRequest(0, 'create', 'n', 'v'), { version: 4, outcome: 'fail' });
  expect(verdictOf(trace.starts([1]).replaysWal(1, ALL))).toBe('pass');
});

test.each(['removing', 'handedOff', 'purged'])(
  'a dropped key (%s) need not be recovered unless it was stored again',
  (kind) => {
    const trace = story().emit(kind, 1, { key: 'k' });
    expect(verdictOf(trace.starts([1]).replaysWal(1, { l: 3 }))).toBe('pass');
    const again = story().emit(kind, 1, { key: 'k' }).copies(1, 'k', 4);
    expect(verdictOf(again.starts([1]).replaysWal(1, { l: 3 }))).toBe('fail');
  },
);

test('a replacement disk may be empty', () => {
  expect(verdictOf(story().starts([1], 77).replaysWal(1, {}))).toBe('pass');
});

test('corruption fails the check unless bit rot was injected', () => {
  const damaged = (trace: StoreHistory<StorageKeepsAcknowledged>, disk?: number) =>
    trace.starts([1], disk).emit('storageDamaged', 1, { file: 'log', offset: 0 }).replaysWal(1, {});
  expect(verdictOf(damaged(story()))).toBe('fail');
  const rotten = story().emit('changed', 1, { step: 's', fault: 'disk', rot: 'log' });
  expect(verdictOf(damaged(rotten.copies(1, 'k', 9)))).toBe('pass');
  // Bit rot on the old disk does not excuse corruption on its replacement.
  const replaced = rotten.starts([1], 77).replaysWal(1, {}).copies(1, 'k', 9);
  expect(verdictOf(damaged(replaced, 77))).toBe('fail');
});

test('bit rot excuses lost records, but a slow disk does not', () => {
  const changed = (effect: object) => {
    const trace = story()
      .emit('changed', 1, { step: 's', fault: 'disk', ...effect })
      .starts([1]);
    return verdictOf(trace.emit('tornTail', 1, { offset: 0, bytes: 9 }).replaysWal(1, {}));
  };
  expect(changed({ rot: 'log' })).toBe('pass');
  expect(changed({ slowTicks: 5 })).toBe('fail');
});

test('bit rot that the node does not detect excuses nothing', () => {
  const rotten = story().emit('changed', 1, { step: 's', fault: 'disk', rot: 'snapshot' });
  expect(verdictOf(rotten.starts([1]).replaysWal(1, { l: 3 }))).toBe('fail');
});
