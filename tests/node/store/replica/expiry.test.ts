import { ExpiryScheduler } from '../../../../src/node/store/replica/expiry';
import type { StoredRecord } from '../../../../src/node/store/record';
import { unguardedClock } from '../../../../src/node/store/wall-clock';
import { FakeHost } from '../../../support/protocol-host';

function valueOf(timestamp: number, expiresAt?: number): StoredRecord {
  const version = { timestamp, storageId: 1, counter: 1 };
  return { version, deleted: false, value: 'v', ...(expiresAt === undefined ? {} : { expiresAt }) };
}

function tombstoneOf(timestamp: number): StoredRecord {
  return { ...valueOf(timestamp), deleted: true, value: '' };
}

function setUp(graceTicks?: number) {
  const host = new FakeHost(1);
  const stored = new Map<string, StoredRecord>();
  const told: string[] = [];
  const state = { backlog: 0 };
  const clock = unguardedClock(host);
  const listener = {
    get: (key: string) => stored.get(key),
    backlog: () => state.backlog,
    expire: (key: string) => told.push(`${host.now}: ${key} expires`),
    graceEnded: (key: string) => told.push(`${host.now}: ${key} is over`),
  };
  const lifetimes = new ExpiryScheduler(
    host,
    graceTicks === undefined ? {} : { graceTicks },
    clock,
    listener,
  );
  const put = (key: string, record: StoredRecord) => {
    stored.set(key, record);
    lifetimes.onStored(key, record);
  };
  const remove = (key: string) => {
    stored.delete(key);
    lifetimes.onRemoved(key);
  };
  /** Until a tick, tick by tick; timers that are due at once fire at once. */
  const runUntil = (tick: number) => {
    for (; host.now <= tick; host.now++) {
      for (let i = 0; i < 3; i++) {
        for (const { kind, data } of host.dueTimers('store')) lifetimes.onTimer(kind, data);
      }
    }
    return told.splice(0);
  };
  return { host, state, lifetimes, put, remove, runUntil };
}

test('a value without an end, and a tombstone without a grace, stay', () => {
  const { host, put } = setUp();
  put('k', valueOf(1));
  put('l', tombstoneOf(1));
  expect(host.timers).toEqual([]);
});

test('a value ends when it expires', () => {
  const { put, runUntil } = setUp();
  put('k', valueOf(1, 30));
  put('l', valueOf(1, 20));
  expect(runUntil(100)).toEqual(['20: l expires', '30: k expires']);
});

test('the grace of a tombstone counts from its delete, not from when it came', () => {
  const { host, put, runUntil } = setUp(50);
  host.now = 30;
  put('k', tombstoneOf(10));
  expect(runUntil(100)).toEqual(['60: k is over']);
});

test('that of a value that expires counts from its write, too', () => {
  const { put, runUntil } = setUp(50);
  put('k', valueOf(10, 59));
  put('l', valueOf(10, 90));
  // What is left of k is a tombstone: it ends with the grace, at 60.
  expect(runUntil(200)).toEqual(['59: k expires', '90: l is over']);
});

test('what is stored in its place, or removed, ends it no more', () => {
  const { host, put, remove, runUntil } = setUp(50);
  put('k', valueOf(1, 10));
  put('k', valueOf(2, 20));
  put('l', valueOf(1, 10));
  put('l', valueOf(2));
  put('m', tombstoneOf(1));
  remove('m');
  expect(host.timers).toHaveLength(1);
  expect(runUntil(200)).toEqual(['20: k expires']);
});

test('a clock that was set back makes it later, one that was set forward as late as it was', () => {
  const { host, put, runUntil } = setUp(50);
  put('k', valueOf(1, 30));
  put('l', tombstoneOf(0));
  host.wallAhead = -20;
  expect(runUntil(200)).toEqual(['50: k expires', '70: l is over']);
  const forward = setUp(50);
  forward.put('k', valueOf(1, 30));
  forward.host.wallAhead = 20;
  expect(forward.runUntil(200)).toEqual(['30: k expires']);
});

test.each([
  ['a tombstone whose grace is over is', tombstoneOf(10), true],
  ['one whose grace is not over is not', tombstoneOf(11), false],
  ['what expired is, when its grace is over', valueOf(10, 20), true],
  ['but no sooner', valueOf(11, 20), false],
  ['nor before it expires', valueOf(10, 61), false],
])('%s to be passed on no more', (_, record, isOver) => {
  const { host, lifetimes } = setUp(50);
  host.now = 60;
  expect(lifetimes.isPurgeable(record)).toBe(isOver);
  expect(setUp().lifetimes.isPurgeable(record)).toBe(false);
});

test('other timers are not its own', () => {
  const { lifetimes } = setUp();
  expect(lifetimes.onTimer({ name: 'offer', layer: 'store' }, 1)).toBe(false);
});

test('mass expiry shares timers, runs in batches and waits for storage', () => {
  const { host, state, put, runUntil } = setUp();
  for (let i = 0; i < 3000; i++) put(`k${i}`, valueOf(1, 1000));
  expect(host.timers).toHaveLength(1001);
  state.backlog = 250;
  expect(runUntil(1010)).toEqual([]);
  state.backlog = 0;
  expect(runUntil(1011)).toHaveLength(250);
  expect(runUntil(1030)).toHaveLength(2750);
  expect(host.timers).toEqual([]);
});

test('distant expiries share few timers, and are neither early nor a second late', () => {
  const { host, put, runUntil } = setUp();
  for (let i = 0; i < 2000; i++) put(`k${i}`, valueOf(1, 1e9 + 1000 * i));
  expect(host.timers.length).toBeLessThan(1005);
  put('k', valueOf(1, 300_500));
  host.now = 300_400;
  expect(runUntil(301_100)).toEqual(['301000: k expires']);
});
