import { ExpiryScheduler } from '../../../src/hash-table/replica/expiry';
import type { StoredRecord } from '../../../src/host/stored-record';
import { unguardedClock } from '../../../src/hash-table/clock/wall-clock';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';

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
  const scheduler = new ExpiryScheduler(
    host,
    graceTicks === undefined ? {} : { graceTicks },
    clock,
    listener,
  );
  const put = (key: string, record: StoredRecord) => {
    stored.set(key, record);
    scheduler.onStored(key, record);
  };
  const remove = (key: string) => {
    stored.delete(key);
    scheduler.onRemoved(key);
  };
  /** Advances tick by tick, and also fires timers that are set with no delay. */
  const runUntil = (tick: number) => {
    for (; host.now <= tick; host.now++) {
      for (let i = 0; i < 3; i++) {
        for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
      }
    }
    return told.splice(0);
  };
  return { host, state, scheduler, put, remove, runUntil };
}

test('a value without a TTL and a tombstone without a grace period set no timer', () => {
  const { host, put } = setUp();
  put('k', valueOf(1));
  put('l', tombstoneOf(1));
  expect(host.timers).toEqual([]);
});

test('a value expires at its expiry time', () => {
  const { put, runUntil } = setUp();
  put('k', valueOf(1, 30));
  put('l', valueOf(1, 20));
  expect(runUntil(100)).toEqual(['20: l expires', '30: k expires']);
});

test('the grace period of a tombstone starts at its timestamp, not at its arrival', () => {
  const { host, put, runUntil } = setUp(50);
  host.now = 30;
  put('k', tombstoneOf(10));
  expect(runUntil(100)).toEqual(['60: k is over']);
});

test('a value becomes a tombstone even if its grace period has ended', () => {
  const { put, runUntil } = setUp(50);
  put('k', valueOf(10, 90));
  expect(runUntil(200)).toEqual(['90: k expires']);
});

test('overwriting or removing a record cancels its expiry', () => {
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

test('setting the clock back delays expiry, but setting it forward does not advance the timer', () => {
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

test('distant expiries share timers and fire less than a second late, never early', () => {
  const { host, put, runUntil } = setUp();
  for (let i = 0; i < 2000; i++) put(`k${i}`, valueOf(1, 1e9 + 1000 * i));
  expect(host.timers.length).toBeLessThan(1005);
  put('k', valueOf(1, 300_500));
  host.now = 300_400;
  expect(runUntil(301_100)).toEqual(['301000: k expires']);
});

test('keys that were loaded while the clock was ahead expire in time once it is corrected', () => {
  const { host, scheduler, put, runUntil } = setUp();
  host.wallAhead = 1e9;
  for (let i = 0; i <= 1_000; i++) put(`k${i}`, valueOf(1, 2_000));
  host.wallAhead = 0;
  scheduler.onClockTrusted();
  expect(runUntil(3_010)).toHaveLength(1_001);
});
