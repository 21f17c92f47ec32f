/** Compares `StaleReadDetector` with a search over the times at which the writes take effect. */

import * as fc from 'fast-check';
import { StaleReadDetector } from '../../../src/analysis/trackers/stale-read-detector';
import { ClientHistoryBuilder } from '../support/client-histories';
import { scaledTrials } from '../../support/trials';

interface Operation {
  readonly operation: 'put' | 'delete' | 'read';
  /** The value written or read; undefined stands for a missing key. */
  readonly value: string | undefined;
  /** No two events have the same time. */
  readonly from: number;
  readonly to: number;
  readonly result: 'ok' | 'refused' | 'unknown' | 'none';
}

/**
 * Whether each write can take effect at one time, such that every read returns a write that no
 * acknowledged write lies wholly after and wholly before the read.
 */
function isExplained(history: readonly Operation[]): boolean {
  const reads = history.filter(({ operation, result }) => operation === 'read' && result === 'ok');
  const writes = history.filter(({ operation }) => operation !== 'read');
  const acknowledged = writes.filter(({ result }) => result === 'ok');
  // A later effect can only be overwritten less, so the only times worth trying are these deadlines.
  const timesOf = ({ from, to, result }: Operation) => {
    const last = result === 'ok' ? to : Infinity;
    return [last, ...reads.map((read) => read.to).filter((time) => from < time && time < last)];
  };
  const isVisible = (at: number, read: Operation) =>
    at <= read.to && !acknowledged.some(({ from, to }) => at < from && to < read.from);
  const search = (times: readonly number[]): boolean => {
    const next = writes[times.length];
    if (next !== undefined) return timesOf(next).some((time) => search([...times, time]));
    return reads.every(
      (read) =>
        (read.value === undefined && isVisible(-1, read)) ||
        writes.some(
          ({ value, result }, i) =>
            value === read.value && result !== 'refused' && isVisible(times[i]!, read),
        ),
    );
  };
  return search([]);
}

function passes(history: readonly Operation[]): boolean {
  const trace = new ClientHistoryBuilder(new StaleReadDetector());
  const events = history.flatMap(({ operation, value, from, to, result }, request) => {
    const asked = { client: 1, request, operation, key: 'k', value: value ?? '' };
    const isMissing = operation === 'read' && value === undefined;
    const end = {
      ok: isMissing ? { outcome: 'fail', reason: 'no such key' } : { outcome: 'ok', reason: '' },
      refused: { outcome: 'fail', reason: 'no quorum' },
      unknown: { outcome: 'unknown', reason: 'no quorum' },
      none: undefined,
    }[result];
    return [
      { time: from, kind: 'asked', data: asked },
      { time: from, kind: 'invoked', data: asked },
      ...(end === undefined ? [] : [{ time: to, kind: 'answered', data: { ...asked, ...end } }]),
    ];
  });
  for (const { time, kind, data } of events.sort((a, b) => a.time - b.time))
    trace.at(time).does(kind, 1, data);
  return trace.sink.staleReads.length === 0;
}

const LENGTH_MAX = 8;

/** Histories whose reads mostly return one of the last writes, so that few fail at once. */
function histories(valueOf: (index: number) => string | undefined): fc.Arbitrary<Operation[]> {
  const step = fc.record({
    isRead: fc.boolean(),
    writesBack: fc.nat(2),
    ticks: fc.constantFrom(0, 0, 0, 1, 2, 6),
    result: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'refused', 'unknown', 'unknown', 'none'),
  } as const);
  return fc.array(step, { minLength: 4, maxLength: LENGTH_MAX }).map((steps) => {
    const written: (string | undefined)[] = [];
    return steps.map(({ isRead, writesBack, ticks, result }, i): Operation => {
      const value = isRead ? written.at(-1 - writesBack) : valueOf(written.length);
      if (!isRead) written.push(value);
      const operation = isRead ? 'read' : value === undefined ? 'delete' : 'put';
      const to = (i + ticks) * (LENGTH_MAX + 1) + i + 1;
      return { operation, value, from: i * (LENGTH_MAX + 1), to, result };
    });
  });
}

const PARAMETERS = { seed: 21, numRuns: scaledTrials(10_000) };

test('agrees with the oracle if no value is written twice', async () => {
  let failures = 0;
  const distinct = histories((i) => `v${i}`);
  const property = fc.property(distinct, (history) => {
    const expected = isExplained(history);
    failures += Number(!expected);
    return passes(history) === expected;
  });
  await fc.assert(property, PARAMETERS);
  expect(failures / PARAMETERS.numRuns).toBeGreaterThan(0.1);
  expect(failures / PARAMETERS.numRuns).toBeLessThan(0.9);
});

test('agrees with the oracle if one write is a delete', async () => {
  const withDelete = histories((i) => (i === 1 ? undefined : `v${i}`));
  const disagreements = (await fc.sample(withDelete, PARAMETERS)).filter(
    (history) => passes(history) !== isExplained(history),
  );
  expect(disagreements.slice(0, 1)).toEqual([]);
});

test('raises no false alarm if values and deletes repeat', async () => {
  const repeating = histories((i) => ['a', undefined, 'a', 'b', undefined][i % 5]);
  const alarms = (await fc.sample(repeating, PARAMETERS)).filter((history) => !passes(history));
  expect(alarms.length).toBeGreaterThan(0);
  expect(alarms.filter(isExplained).slice(0, 1)).toEqual([]);
});
