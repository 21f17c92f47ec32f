import { ACTIVE_CALLS_MAX, CallQueue } from '../../../src/node/client/call-queue';

/** The calls per tick that the cluster completes, in the order in which they started. */
const CAPACITY = 1;

interface Call {
  readonly bytes: number;
  readonly timeoutTicks: number;
  readonly at: number;
}

/** Offers `load(tick)` calls in each tick. Returns the duration of each call, by its outcome. */
function offer(
  ticks: number,
  timeoutTicks: number,
  load: (tick: number) => number,
  pauseTicks = 0,
) {
  let now = 0;
  const active: Call[] = [];
  const outcomes = { ok: [] as number[], late: [] as number[], shed: [] as number[] };
  const queue = new CallQueue<Call>({
    now: () => now,
    start: (call) => active.push(call),
    shed: ({ at }) => outcomes.shed.push(now - at),
  });
  for (; now < ticks; now++) {
    for (let i = 0; i < load(now); i++) queue.add({ bytes: 1, timeoutTicks, at: now });
    for (const call of active.splice(0, now < pauseTicks ? 0 : CAPACITY)) {
      outcomes[now - call.at < timeoutTicks ? 'ok' : 'late'].push(now - call.at);
      queue.remove(call);
    }
  }
  return outcomes;
}

test('at four times the capacity, the cluster stays fully used and the excess fails at once', () => {
  const { ok, late, shed } = offer(20_000, 2_000, () => 4 * CAPACITY);
  expect([ok.length, late.length]).toEqual([20_000 * CAPACITY, 0]);
  expect(shed.filter((ticks) => ticks === 0).length / shed.length).toBeGreaterThan(0.95);
});

test('a burst succeeds if the cluster can complete it well within the time limit', () => {
  const { ok } = offer(10_000, 10_000, (tick) => (tick === 0 ? 7_000 : 0));
  expect(ok).toHaveLength(7_000);
});

test('a failover sheds no call', () => {
  expect(offer(9_000, 10_000, (tick) => tick % 2, 2_000).shed).toEqual([]);
  const few = (tick: number) => Number(tick % 20 === 0 && tick < 20 * 2 * ACTIVE_CALLS_MAX);
  expect(offer(9_000, 10_000, few, 7_000).shed).toEqual([]);
});
