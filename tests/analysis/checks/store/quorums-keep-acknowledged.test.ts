import { ReplicaTracker } from '../../../../src/analysis/state/replica-tracker';
import { PurgeTracker } from '../../../../src/analysis/trackers/purge-tracker';
import { QuorumsKeepAcknowledged } from '../../../../src/analysis/checks/store/quorums-keep-acknowledged';
import type { RingChangedEvent } from '../../../../src/hash-table/ring/consensus/ring-events';
import { COURSE_PLAN } from '../../../support/course-plan';
import { StoreHistory } from '../../support/store-history';

const GRACE = 100;

/** n1, n2 and n3 store the key, and R is 2. n4 is not on the ring. */
function written(): StoreHistory<QuorumsKeepAcknowledged> {
  const purges = new PurgeTracker(GRACE);
  const copies = new ReplicaTracker(3, { ...COURSE_PLAN, owners: [1, 2, 3] });
  const trace = new StoreHistory(new QuorumsKeepAcknowledged(2, copies, purges));
  const write = trace.starts([1, 2, 3, 4]).createRequest(0, 'put', 'k', 'v');
  trace.at(10).invokes(1, write).serves([1, 2, 3], write, { version: 5 });
  return trace.completes(1, write, { version: 5 });
}

function verdictOf({ sink }: StoreHistory<QuorumsKeepAcknowledged>): string {
  return sink.verdict().verdict;
}

/** Returns a ring version in which n4 replaces n1. `moving` lists the pending nodes. */
function ringOf(epoch: number, moving: readonly number[]): object {
  const owners = moving.length === 0 ? { added: [4], taken: [1] } : { added: [], taken: [] };
  const ring: Partial<RingChangedEvent> = { epoch, moving, ...owners, places: [] };
  return { ...ring, replacing: [], checksum: epoch, coordinator: 2, boot: 1 };
}

test('fails once a read quorum lacks the write, even without a read', () => {
  const trace = written().at(20).emit('handedOff', 1, { key: 'k' });
  expect(verdictOf(trace)).toBe('pass');
  expect(trace.at(21).emit('handedOff', 3, { key: 'k' }).sink.verdict()).toMatchObject({
    check: 'quorumsKeepAcknowledged',
    verdict: 'fail',
    problems: [{ code: 'missedWrite' }],
    evidence: [9],
    reason: 'a read quorum (n1, n3) lacked the latest acknowledged write of "k" at tick 21',
  });
});

test('ignores a loss that is repaired within the same tick', () => {
  const trace = written().at(20).replaysWal(1, {}).replaysWal(2, {});
  trace.replaysWal(1, { k: 5 }).replaysWal(2, { k: 5 });
  expect(verdictOf(trace)).toBe('pass');
  expect(verdictOf(trace.at(30).replaysWal(1, {}).replaysWal(2, {}))).toBe('fail');
});

test('does not judge a node that crashed while loading its keys, until it loads them again', () => {
  const trace = written().at(20).emit('handedOff', 1, { key: 'k' });
  trace.emit('recovered', 2, { records: 1 }).emit('crashed', 2, {});
  expect(verdictOf(trace.at(21))).toBe('pass');
  expect(verdictOf(trace.at(30).starts([2]).replaysWal(2, {}))).toBe('fail');
});

test('ignores a node that lost its disk until it is rebuilt', () => {
  const trace = written().at(20).starts([1], 7).emit('storageDamaged', 2, {}).replaysWal(2, {});
  expect(verdictOf(trace.at(21))).toBe('pass');
  trace.emit('rebuilt', 1, {});
  expect(verdictOf(trace.at(22))).toBe('pass');
  expect(verdictOf(trace.emit('rebuilt', 2, {}))).toBe('fail');
});

test('a joining node must have the write when the ring change completes', () => {
  const trace = written()
    .at(20)
    .emit('ringChanged', 2, ringOf(2, [4]));
  trace.emit('handedOff', 3, { key: 'k' });
  expect(verdictOf(trace.at(21))).toBe('pass');
  trace.emit('ringChanged', 2, ringOf(3, []));
  expect(verdictOf(trace)).toBe('fail');
});

describe('a leaving replica drops a key that another replica lacks', () => {
  /** n1 is leaving, and n4 takes its place. */
  function dropped(): StoreHistory<QuorumsKeepAcknowledged> {
    const trace = written().at(20).emit('handedOff', 3, { key: 'k' });
    trace.emit('ringChanged', 2, ringOf(2, [4])).copies(4, 'k', 5);
    return trace.at(30).emit('handedOff', 1, { key: 'k' }).at(32);
  }
  const stable = ringOf(3, []);
  const returning = { ...stable, moving: [1], replacing: [{ node: 1, of: 4 }] };

  test('passes if the next ring version streams the key back to it', () => {
    expect(dropped().emit('ringChanged', 2, returning).sink.verdict()).toMatchObject({
      verdict: 'pass',
      excused: { 'about to be streamed again': 1 },
    });
  });

  test('fails, with the time of the drop, if that version does not, or never comes', () => {
    for (const trace of [dropped().emit('ringChanged', 2, stable), dropped()])
      expect(trace.sink.verdict().reason).toMatch(
        /^a read quorum \(n1, n3\) lacked .* at tick 30$/,
      );
  });

  test('fails if it serves a read in between', () => {
    const trace = dropped();
    const absent = { outcome: 'fail', reason: 'no such key', version: 0 } as const;
    trace.serves([1], trace.createRequest(0, 'read', 'k'), absent);
    expect(verdictOf(trace.at(33).emit('ringChanged', 2, returning))).toBe('fail');
  });
});

test('a tombstone may be purged after its grace period', () => {
  for (const [tick, verdict] of [
    [50, 'fail'],
    [200, 'pass'],
  ] as const) {
    const trace = written();
    const write = trace.createRequest(0, 'delete', 'k');
    trace.at(30).invokes(1, write).serves([1, 2, 3], write, { version: 30 });
    trace.completes(1, write, { version: 30 }).at(tick);
    trace.emit('handedOff', 1, { key: 'k' }).emit('handedOff', 2, { key: 'k' });
    expect(verdictOf(trace)).toBe(verdict);
  }
});

test('a tombstone must not be purged while a replica still has the deleted value', () => {
  const trace = written();
  const write = trace.createRequest(0, 'delete', 'k');
  trace.at(30).invokes(1, write).serves([1, 2], write, { version: 30 });
  trace.completes(1, write, { version: 30 }).at(200).purges(1, 'k', 30).purges(2, 'k', 30);
  expect(trace.sink.verdict()).toMatchObject({
    verdict: 'fail',
    reason:
      'although its tombstone had been purged, n3 still held the deleted value of "k" at tick 200',
  });
});

test.each([
  { holders: [1, 2, 3], verdict: 'pass' },
  { holders: [1, 2], verdict: 'fail' },
])('a purge that a crash hides is judged like any other: %j', ({ holders, verdict }) => {
  const trace = written();
  const write = trace.createRequest(0, 'delete', 'k');
  trace.at(30).invokes(1, write).serves(holders, write, { version: 30 });
  trace.completes(1, write, { version: 30 }).at(50);
  for (const node of [1, 2]) trace.emit('removing', node, { key: 'k' }).emit('crashed', node, {});
  trace.at(60).starts([1, 2]).replaysWal(1, {}).replaysWal(2, {});
  expect(verdictOf(trace)).toBe(verdict);
});

test('tolerates the reappearance of an older tombstone, but not of an older value', () => {
  const trace = written();
  const write = trace.createRequest(0, 'delete', 'k');
  trace.at(30).invokes(1, write).serves([1, 2, 3], write, { version: 30 });
  trace.completes(1, write, { version: 30 }).at(200);
  for (const node of [1, 2, 3]) trace.purges(node, 'k', 30);
  expect(verdictOf(trace.at(210).copies(3, 'k', 20))).toBe('pass');
  expect(verdictOf(trace.at(220).copies(3, 'k', 5))).toBe('fail');
});

test('is undecided without an acknowledged write', () => {
  const copies = new ReplicaTracker(3, COURSE_PLAN);
  const sink = new QuorumsKeepAcknowledged(2, copies, new PurgeTracker(GRACE));
  expect(sink.verdict()).toMatchObject({
    verdict: 'unknown',
    reason: 'no acknowledged writes to check',
  });
});

test('a rebuild excuses a replica only until it serves the key', () => {
  const trace = written().at(20).starts([1, 2], 7);
  expect(trace.sink.verdict()).toMatchObject({
    verdict: 'pass',
    excused: { 'during a rebuild': 1 },
  });
  const absent = { outcome: 'fail', reason: 'no such key', version: 0 } as const;
  expect(verdictOf(trace.serves([1, 2], trace.createRequest(0, 'read', 'k'), absent))).toBe('fail');
});

test('with vector clocks, each concurrent write needs its own quorum', () => {
  const trace = written().at(20);
  const versionOf = (...actors: number[]) => {
    const vector = actors.map((actor) => ({ actor, counter: 1, usedAt: 0, hasSibling: true }));
    return { timestamp: actors.at(-1), storageId: 1, counter: 1, vector };
  };
  for (const [i, version] of [versionOf(1), versionOf(1, 2), versionOf(2)].entries())
    trace.emit('copied', i + 1, { key: 's', version });
  for (const version of [versionOf(1), versionOf(2)])
    trace.emit('completed', 1, { ...trace.createRequest(0, 'put', 's'), outcome: 'ok', version });
  expect(verdictOf(trace)).toBe('pass');
  expect(verdictOf(trace.emit('handedOff', 1, { key: 's' }))).toBe('fail');
});
