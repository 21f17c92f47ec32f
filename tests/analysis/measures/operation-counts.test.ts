import * as fc from 'fast-check';
import { OperationCounter } from '../../../src/analysis/measures/operation-counts';
import type { Outcome } from '../../../src/hash-table/messages/store-events';
import { feed } from '../../support/feed-event';

const OF = { client: 0, operation: 'read', key: 'k', value: '' } as const;
const NONE = { count: 0, latencyTicks: undefined };

/** Returns the expected `fail` entry if no failure is due to a missing or existing key. */
function failures(other: object): object {
  return { ...other, byReason: { notFound: NONE, alreadyExists: NONE, mismatch: NONE, other } };
}

function emitterFor(outcomes: OperationCounter) {
  const show = (kind: string, node: number, time: number, data: unknown) => {
    feed(outcomes, { kind, node, time, data, id: 1, cause: 0 });
  };
  return {
    invoked: (request: number, time: number, node = 1, client = 0) => {
      show('invoked', node, time, { kind: 'invoked', ...OF, request, client });
    },
    completed: (request: number, time: number, outcome: Outcome, node = 1, client = 0) => {
      show('completed', node, time, { kind: 'completed', ...OF, request, outcome, client });
    },
    asked: (request: number, time: number, client: number) => {
      show('asked', 1, time, { ...OF, request, client });
    },
    answered: (request: number, time: number, outcome: Outcome, client: number) => {
      show('answered', 1, time, { ...OF, request, outcome, client });
    },
    crashed: (node: number, time: number) => {
      show('crashed', node, time, undefined);
    },
  };
}

/** Finds by brute force the smallest latency that at least `percent`% of samples do not exceed. */
function nearestRank(latencies: readonly number[], percent: number): number {
  const reached = latencies.filter(
    (each) => latencies.filter((other) => other <= each).length * 100 >= percent * latencies.length,
  );
  return Math.min(...reached);
}

test('all counts start at zero', () => {
  expect(new OperationCounter().finish()).toEqual({
    availability: { answered: 0, ended: 0 },
    ok: NONE,
    fail: failures(NONE),
    unknown: NONE,
  });
});

test('percentiles use the nearest rank, separately for each outcome', async () => {
  const latency = fc.array(fc.nat({ max: 50 }), { maxLength: 250 });
  const property = fc.property(latency, latency, latency, (ok, fail, unknown) => {
    const outcomes = new OperationCounter();
    const tell = emitterFor(outcomes);
    let request = 0;
    const all = Object.entries({ ok, fail, unknown }) as [Outcome, number[]][];
    for (const [outcome, latencies] of all) {
      for (const ticks of latencies) {
        tell.invoked(++request, request);
        tell.completed(request, request + ticks, outcome);
      }
    }
    const result = outcomes.finish();
    for (const [outcome, latencies] of all) {
      const [p50, p95, p99] = [50, 95, 99].map((percent) => nearestRank(latencies, percent));
      const latencyTicks = latencies.length === 0 ? undefined : { p50, p95, p99 };
      const expected = { count: latencies.length, latencyTicks };
      expect(result[outcome]).toEqual(outcome === 'fail' ? failures(expected) : expected);
    }
  });
  await fc.assert(property, { seed: 6, numRuns: 60 });
});

test('latencies are sorted as numbers', () => {
  const outcomes = new OperationCounter();
  const tell = emitterFor(outcomes);
  for (const [request, ticks] of [100, 9, 20].entries()) {
    tell.invoked(request, 0);
    tell.completed(request, ticks, 'ok');
  }
  expect(outcomes.finish().ok.latencyTicks).toEqual({ p50: 20, p95: 100, p99: 100 });
});

test('an unfinished operation counts as unknown and has no latency', () => {
  const outcomes = new OperationCounter();
  const tell = emitterFor(outcomes);
  tell.invoked(1, 10);
  tell.invoked(2, 10);
  tell.completed(2, 12, 'ok');
  expect(outcomes.finish()).toMatchObject({
    ok: { count: 1 },
    unknown: { count: 1, latencyTicks: undefined },
  });
  tell.invoked(3, 20);
  tell.completed(3, 30, 'unknown');
  const latencyTicks = { p50: 10, p95: 10, p99: 10 };
  expect(outcomes.finish().unknown).toEqual({ count: 2, latencyTicks });
});

test('a coordinator crash makes only its own operations unknown', () => {
  const outcomes = new OperationCounter();
  const tell = emitterFor(outcomes);
  tell.invoked(1, 0, 1);
  tell.invoked(2, 0, 2);
  tell.crashed(1, 5);
  tell.completed(1, 9, 'ok', 1);
  tell.completed(2, 9, 'ok', 2);
  expect(outcomes.finish()).toMatchObject({ ok: { count: 1 }, unknown: { count: 1 } });
});

test('operations are identified by client and request number', () => {
  const outcomes = new OperationCounter();
  const tell = emitterFor(outcomes);
  tell.invoked(1, 0);
  tell.asked(1, 5, 2);
  tell.asked(1, 9, 3);
  tell.answered(1, 10, 'ok', 2);
  tell.answered(1, 10, 'fail', 3);
  expect(outcomes.finish()).toEqual({
    availability: { answered: 1, ended: 2 },
    ok: { count: 1, latencyTicks: { p50: 5, p95: 5, p99: 5 } },
    fail: failures({ count: 1, latencyTicks: { p50: 1, p95: 1, p99: 1 } }),
    unknown: { count: 1, latencyTicks: undefined },
  });
});

test("a client operation counts once, with the client's outcome and latency, regardless of retries", () => {
  const outcomes = new OperationCounter();
  const tell = emitterFor(outcomes);
  tell.asked(1, 10, 2);
  tell.invoked(1, 10, 1, 2);
  tell.crashed(1, 15);
  tell.invoked(1, 30, 2, 2);
  tell.completed(1, 40, 'unknown', 2, 2);
  tell.invoked(1, 45, 3, 2);
  tell.completed(1, 47, 'ok', 3, 2);
  expect(outcomes.finish()).toMatchObject({ ok: { count: 0 }, unknown: { count: 1 } });
  tell.answered(1, 47, 'ok', 2);
  tell.completed(1, 50, 'ok', 2, 2);
  expect(outcomes.finish()).toEqual({
    availability: { answered: 1, ended: 1 },
    ok: { count: 1, latencyTicks: { p50: 37, p95: 37, p99: 37 } },
    fail: failures(NONE),
    unknown: { count: 0, latencyTicks: undefined },
  });
});
