import { acquireLock } from '../../../src/api/client/lock';
import { applyChange } from '../../../src/hash-table/data/apply-change';
import type { Entry } from '../../../src/host/procedure';
import type { Change } from '../../../src/hash-table/data/change';

const ttlMs = 100;
let now = 0;

beforeEach(() => {
  jest.spyOn(performance, 'now').mockImplementation(() => now);
});

afterEach(() => {
  jest.restoreAllMocks();
});

/** A key that applies each change at once, and responds after the next of the given delays. */
function keyWithDelays(...delaysMs: number[]) {
  let stored: Entry | undefined;
  let token = 0;
  return (change: Change) => {
    const alive = (stored?.expiresAt ?? 0) > now ? stored : undefined;
    const { entry, result } = applyChange(change, alive, now, String(++token));
    stored = entry;
    now += delaysMs.shift() ?? 0;
    return Promise.resolve(result);
  };
}

test('a lock is valid for its TTL from the start of the request', async () => {
  const lock = (await acquireLock(keyWithDelays(30, 10), { ttlMs }))!;
  expect(lock.remainingMs()).toBe(70);
  expect([await lock.extend(), lock.remainingMs()]).toEqual([true, 90]);
  now += 95;
  expect([lock.remainingMs(), await lock.extend()]).toEqual([0, false]);
});

test('a lock that expires before the response arrives is not returned', async () => {
  await expect(acquireLock(keyWithDelays(100), { ttlMs })).rejects.toMatchObject({
    code: 'TIMEOUT',
    message: 'acquiring the lock took longer than its TTL of 100 ms; raise ttlMs',
  });
  const lock = await acquireLock(keyWithDelays(100, 20), { ttlMs, waitMs: 101 });
  expect([lock?.token, lock?.remainingMs()]).toEqual([2n, 80]);
});

test('an extension that expires before the response arrives fails', async () => {
  const lock = (await acquireLock(keyWithDelays(0, 100), { ttlMs }))!;
  expect(await lock.extend()).toBe(false);
});

test('a released lock has no time left, even if an earlier extension succeeds', async () => {
  const lock = (await acquireLock(keyWithDelays(), { ttlMs }))!;
  expect(await Promise.all([lock.extend(), lock.release()])).toEqual([false, true]);
  expect(lock.remainingMs()).toBe(0);
});
