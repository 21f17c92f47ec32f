import { RoundTime } from '../../../src/hash-table/requests/round-time';

test.each([
  { isReplica: true, turnTicks: 1_000 },
  { isReplica: false, turnTicks: 20 },
])('only a replica waits longer for its turn after a slow round: %j', (each) => {
  const roundTime = new RoundTime({ monotonicNow: () => 0 }, 5_000);
  roundTime.observeRound(10, true);
  roundTime.observeRound(1_000, each.isReplica);
  expect(roundTime.turnTicks(1)).toBe(each.turnTicks);
});

test('the estimate from a first phase ends when its round should have ended', () => {
  let now = 0;
  const roundTime = new RoundTime({ monotonicNow: () => now }, 5_000);
  roundTime.observePhase(500);
  now = 999;
  expect(roundTime.ticks).toBe(1_000);
  now = 1_000;
  expect(roundTime.ticks).toBe(0);
});
