import { ReplicaTracker } from '../../../../src/analysis/checks/trackers/replica-tracker';
import { PurgeTracker } from '../../../../src/analysis/checks/trackers/purge-tracker';
import { QuorumsKeepAcknowledged } from '../../../../src/analysis/checks/store/quorums-keep-acknowledged';
import type { RingChangedEvent } from '../../../../src/node/ring/ring-events';
import { COURSE_PLAN } from '../../../support/course-plan';
import { StoreHistory } from '../../../support/store-history';

const GRACE = 100;

/** All of n1 to n3 have a key, which two of them are enough to read; n4 is on no ring. */
function written(): StoreHistory<QuorumsKeepAcknowledged> {
  const forgotten = new PurgeTracker(GRACE);
  const copies = new ReplicaTracker(3, { ...COURSE_PLAN, owners: [1, 2, 3] });
  const told = new StoreHistory(new QuorumsKeepAcknowledged(2, copies, forgotten));
  const write = told.starts([1, 2, 3, 4]).wants(0, 'put', 'k', 'v');
  told.at(10).invokes(1, write).serves([1, 2, 3], write, { version: 5 });
  return told.completes(1, write, { version: 5 });
}

function verdictOf({ sink }: StoreHistory<QuorumsKeepAcknowledged>): string {
  return sink.verdict().verdict;
}

/** All but n2 and n3 are to have another owner's place, or have it. */
function ringOf(epoch: number, moving: readonly number[]): object {
  const ring: Partial<RingChangedEvent> = { epoch, moving, added: [4], taken: [1], places: [] };
  return { ...ring, replacing: [], checksum: epoch, coordinator: 2, boot: 1 };
}

test('one of three may lack it, and two may not, whether or not anybody reads', () => {
  const told = written().at(20).tells('handedOff', 1, { key: 'k' });
  expect(verdictOf(told)).toBe('pass');
  expect(told.at(21).tells('handedOff', 3, { key: 'k' }).sink.verdict()).toEqual({
    check: 'quorumsKeepAcknowledged',
    verdict: 'fail',
    evidence: [9],
    reason: 'n1, n3, enough for a read, lacked the latest acknowledged write of "k" at tick 21',
  });
});

test('what comes back within the tick was never gone', () => {
  const told = written().at(20).readsBack(1, {}).readsBack(2, {});
  told.readsBack(1, { k: 5 }).readsBack(2, { k: 5 });
  expect(verdictOf(told)).toBe('pass');
  expect(verdictOf(told.at(30).readsBack(1, {}).readsBack(2, {}))).toBe('fail');
});

test('whoever has lost its disk answers nothing until it is rebuilt', () => {
  const told = written().at(20).starts([1], 7).tells('storageDamaged', 2, {}).readsBack(2, {});
  expect(verdictOf(told.at(21))).toBe('pass');
  told.tells('rebuilt', 1, {});
  expect(verdictOf(told.at(22))).toBe('pass');
  expect(verdictOf(told.tells('rebuilt', 2, {}))).toBe('fail');
});

test('who comes is to have it when the movement is over', () => {
  const told = written()
    .at(20)
    .tells('ringChanged', 2, ringOf(2, [4]));
  told.tells('handedOff', 3, { key: 'k' });
  expect(verdictOf(told.at(21))).toBe('pass');
  told.tells('ringChanged', 2, ringOf(3, []));
  expect(verdictOf(told)).toBe('fail');
});

test('a tombstone may be forgotten when its grace is over', () => {
  for (const [tick, verdict] of [
    [50, 'fail'],
    [200, 'pass'],
  ] as const) {
    const told = written();
    const write = told.wants(0, 'delete', 'k');
    told.at(30).invokes(1, write).serves([1, 2, 3], write, { version: 30 });
    told.completes(1, write, { version: 30 }).at(tick);
    told.tells('handedOff', 1, { key: 'k' }).tells('handedOff', 2, { key: 'k' });
    expect(verdictOf(told)).toBe(verdict);
  }
});

test('but not while a replica has what it deleted', () => {
  const told = written();
  const write = told.wants(0, 'delete', 'k');
  told.at(30).invokes(1, write).serves([1, 2], write, { version: 30 });
  told.completes(1, write, { version: 30 }).at(200).purges(1, 'k', 30).purges(2, 'k', 30);
  expect(told.sink.verdict()).toMatchObject({
    verdict: 'fail',
    reason: 'n3 had what a forgotten delete of "k" outdated at tick 200',
  });
});

test('an older tombstone that comes back does no harm', () => {
  const told = written();
  const write = told.wants(0, 'delete', 'k');
  told.at(30).invokes(1, write).serves([1, 2, 3], write, { version: 30 });
  told.completes(1, write, { version: 30 }).at(200);
  for (const node of [1, 2, 3]) told.purges(node, 'k', 30);
  expect(verdictOf(told.at(210).copies(3, 'k', 20))).toBe('pass');
  expect(verdictOf(told.at(220).copies(3, 'k', 5))).toBe('fail');
});

test('without a write there is nothing to judge', () => {
  const copies = new ReplicaTracker(3, COURSE_PLAN);
  const sink = new QuorumsKeepAcknowledged(2, copies, new PurgeTracker(GRACE));
  expect(sink.verdict()).toMatchObject({
    verdict: 'unknown',
    reason: 'no acknowledged write to judge',
  });
});
