import { cluster, keyValueStore, runScenario } from 'ringsim';
import type { Verdict } from 'ringsim';

/**
 * Returns an opaque store that responds to a put after as many ticks as its value says, and a sync.
 * Of the attempts of one request, it answers only the first.
 */
const store = keyValueStore({
  name: 'slow',
  messages: { none: {} },
  records: { put: {} },
  create(host) {
    const seen = new Set<string>();
    return {
      onMessage: () => undefined,
      onOperation({ client, request, value }, respond) {
        if (seen.has(`${client} ${request}`)) return;
        seen.add(`${client} ${request}`);
        host.setTimer(Number(value) || 0, () => {
          host.disk.append({ kind: 'put' });
          host.disk.sync(() => {
            respond('ok');
          });
        });
      },
    };
  },
});

function verdictOf(options: object, plugins: object = { store }): Verdict {
  const base = { nodes: 3, duration: '10s', replication: { timeout: '100ms' } };
  const scenario = cluster(
    { ...base, expect: ['coordinatorsAnswer'], ...options } as never,
    plugins,
  );
  return runScenario(scenario, { seed: 1 }).expected[0]!.verdict;
}

/** n1 gets a put at 1 s, and has until 2 s. */
function answerAfter(ticks: number, options: object = {}): Verdict {
  const put = { at: '1s', operation: 'put', key: 'k', value: String(ticks), coordinator: 'n1' };
  return verdictOf({ workload: { operations: [put] }, ...options });
}

test('an answer may take ten timeouts', () => {
  expect(answerAfter(1000).verdict).toBe('pass');
  expect(answerAfter(1001)).toMatchObject({
    verdict: 'fail',
    reason:
      'n1 left the put of "k" that it received at 1 s unanswered for 1 s (`timeoutTicks` is 100 ms)',
  });
});

test.each<[string, object[], number]>([
  ['a pause', [{ at: '1500ms', pause: { nodes: 'n1', for: '3s' } }], 4000],
  ['a slow clock', [{ at: '0s', clock: { nodes: 'n1', drift: '-500000ppm' } }], 1000],
  [
    'a slow disk',
    [
      { at: '1s', disk: { nodes: 'n1', slowSync: '2s' } },
      { at: '1001ms', disk: { nodes: 'n1', slowSync: '0s' } },
    ],
    3001,
  ],
])('%s does not count', (_, faults, limit) => {
  expect([0, limit, limit + 1].map((ticks) => answerAfter(ticks, { faults }).verdict)).toEqual([
    'pass',
    'pass',
    'fail',
  ]);
});

test('`within` sets the deadline', () => {
  const options = { expect: [{ coordinatorsAnswer: { within: '50ms' } }] };
  expect([50, 51].map((ticks) => answerAfter(ticks, options).verdict)).toEqual(['pass', 'fail']);
});

test("another node's pause counts", () => {
  const faults = [{ at: '1s', pause: { nodes: 'n2', for: '3s' } }];
  expect(answerAfter(1001, { faults }).verdict).toBe('fail');
});

test('a schedule does not count', () => {
  const schedule = { from: '500ms', until: '3s', steps: [{ at: '600ms', stall: 'n1' }] };
  expect(answerAfter(0, { schedule }).verdict).toBe('pass');
  expect(answerAfter(3001, { schedule }).verdict).toBe('fail');
});

test('a crash ends the wait, but does not undo a missed deadline', () => {
  const crashAt = (at: string) => answerAfter(5000, { faults: [{ at, crash: 'n1' }] }).verdict;
  expect(['2s', '2001ms'].map(crashAt)).toEqual(['unknown', 'fail']);
});

test('a run that ends before the deadline is undecided', () => {
  expect(answerAfter(5000, { duration: '1500ms' }).reason).toMatch(/needs a run of 2.001 ?s/);
});

test('a duplicate of a request needs no answer of its own', () => {
  const workload = {
    clients: 1,
    thinkTime: '20ms',
    from: '1s',
    to: '2s',
    mix: { put: '100%' },
    keys: 1,
  };
  const faults = [{ at: '0s', link: { duplicate: '100%' } }];
  const network = { latency: { distribution: 'uniform', min: '1ms', max: '20ms' } };
  expect(verdictOf({ workload, faults, network }).verdict).toBe('pass');
});

test('the built-in store is not checked', () => {
  expect(verdictOf({}, {})).toMatchObject({ verdict: 'unknown', reason: 'needs a custom store' });
});
