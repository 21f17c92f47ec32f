import { ACTIVE_CALLS_MAX, CallQueue } from '../../../src/node/client/call-queue';

interface Call {
  readonly bytes: number;
  readonly timeoutTicks: number;
  readonly at: number;
}

interface Trial {
  readonly timeoutTicks: number;
  /** The number of calls that arrive in a tick. */
  readonly load: (tick: number) => number;
  /** Whether the cluster completes its oldest call in a tick, even one that has timed out. */
  readonly serves: (tick: number) => boolean;
}

/** Runs for 30 s. Returns the duration of each call that succeeded or was shed. */
function offer({ timeoutTicks, load, serves }: Trial) {
  let now = 0;
  const sent: Call[] = [];
  const arrivals: Call[][] = [];
  const ended = new Set<Call>();
  const outcomes = { ok: [] as number[], shed: [] as number[] };
  const queue = new CallQueue<Call>({
    now: () => now,
    start: (call) => sent.push(call),
    shed: (call) => {
      ended.add(call);
      outcomes.shed.push(now - call.at);
    },
  });
  const end = (call: Call) => {
    if (ended.has(call)) return false;
    ended.add(call);
    queue.remove(call);
    return true;
  };
  for (; now < 30_000; now++) {
    arrivals.push(Array.from({ length: load(now) }, () => ({ bytes: 1, timeoutTicks, at: now })));
    for (const call of arrivals[now]!) queue.add(call);
    arrivals[now - timeoutTicks]?.forEach(end);
    const served = serves(now) ? sent.shift() : undefined;
    if (served !== undefined && end(served)) outcomes.ok.push(now - served.at);
  }
  return outcomes;
}

test.each([1, 4, 20])(
  'at four times a capacity of one call in %i ms, goodput stays high and the excess fails at once',
  (interval) => {
    const serves = (tick: number) => tick % interval === 0;
    const { ok, shed } = offer({
      timeoutTicks: 2_000,
      serves,
      load: (tick) => 4 * Number(serves(tick)),
    });
    expect(ok.length / (30_000 / interval)).toBeGreaterThan(0.85);
    expect(shed.filter((ticks) => ticks === 0).length / shed.length).toBeGreaterThan(0.85);
  },
);

test('a burst succeeds if the cluster can complete it within the time limit', () => {
  const load = (tick: number) => (tick === 0 ? 9_000 : 0);
  expect(offer({ timeoutTicks: 10_000, load, serves: () => true }).ok).toHaveLength(9_000);
});

test('a failover sheds no call', () => {
  const trial = { timeoutTicks: 10_000, load: (tick: number) => tick % 2 };
  expect(offer({ ...trial, serves: (tick) => tick > 2_000 }).shed).toEqual([]);
  const load = (tick: number) => Number(tick % 20 === 0 && tick < 20 * ACTIVE_CALLS_MAX);
  expect(offer({ ...trial, load, serves: (tick) => tick > 7_000 }).shed).toEqual([]);
});
