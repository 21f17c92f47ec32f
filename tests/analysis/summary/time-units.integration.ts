import { runToEnd } from '../../../src/run/run-to-end';
import { OperationCounter } from '../../../src/analysis/measures/operation-counts';
import { ineffectiveStepLines, summaryLines } from '../../../src/analysis/summary/run-summary';
import { formatTime, formatDuration } from '../../../src/common/time-format';
import { cluster } from '../../../src/scenario/builder/cluster';

test.each([
  [700, undefined, '700 ticks'],
  [1, undefined, '1 tick'],
  [60_000, 1000, '60 s'],
  [2, 1000, '2 ms'],
  [1500, 1000, '1.5 s'],
  [0, 1000, '0 us'],
  [999, 1, '999 us'],
  [1000, 1, '1 ms'],
  [25, 100, '2.5 ms'],
  [86_400_000, 1000, '86400 s'],
  [3, 0.1, '0.3 us'],
  [1, 3_600_000_000, '3600 s'],
])('%s ticks of %s microseconds are %j', (ticks, tickMicros, expected) => {
  expect(formatDuration(ticks, tickMicros)).toBe(expected);
});

test('a time is shown in ticks unless ticks have a length', () => {
  expect(formatTime(83, undefined)).toBe('tick 83');
  expect(formatTime(83, 1000)).toBe('83 ms');
});

/** Summarizes a 2,000-tick run in which the command queue of the paused node n2 overflows. */
function summaryOf(tickMicros: number | undefined): readonly string[] {
  const put = (i: number, at: number, coordinator: number) => {
    return { id: `${i}`, at, operation: 'put', key: 'k', value: 'v', coordinator } as const;
  };
  const operations = Array.from({ length: 10_004 }, (_, i) => put(i, 200, i < 3 ? 1 : 2));
  const scenario = cluster({
    nodes: 3,
    durationTicks: 2000,
    store: true,
    ...(tickMicros === undefined ? {} : { tickMicros }),
    starts: { nodes: 3, ticks: 40 },
    workload: { announcements: [], operations },
    faults: [{ id: 'p', at: 150, pause: { nodes: [2] } }],
  });
  const outcomes = new OperationCounter();
  const run = runToEnd(scenario, '1', [outcomes]);
  return summaryLines(run, outcomes.finish(), 1);
}

test('the summary uses ms and s if ticks have a length', () => {
  const lines = summaryOf(1000);
  expect(lines).toContainEqual(expect.stringMatching(/^virtual time {2}2 s; /));
  expect(lines).toContain('ops ok        3, p50 2 ms, p95 2 ms, p99 2 ms');
});

test('the summary otherwise uses ticks, and reports dropped commands', () => {
  const lines = summaryOf(undefined);
  expect(lines).toContainEqual(expect.stringMatching(/^virtual time {2}2000 ticks; /));
  expect(lines).toContain('ops ok        3, p50 2, p95 2, p99 2 ticks');
  expect(lines).toContain('commands      1 dropped: too many were waiting for a paused node');
});

test('steps without effect share one line only if they fit, and at most ten are named', () => {
  const steps = (count: number) =>
    Array.from({ length: count }, (_, i) => ({ id: `s${i}`, why: 'nothing to heal' as const }));
  expect(ineffectiveStepLines([])).toEqual([]);
  expect(ineffectiveStepLines(steps(2))).toEqual([
    'steps that had no effect: s0 (nothing to heal); s1 (nothing to heal)',
  ]);
  expect(ineffectiveStepLines(steps(13))).toEqual([
    'steps that had no effect:',
    ...steps(10).map(({ id }) => `  ${id} (nothing to heal)`),
    '  and 3 more',
  ]);
  const id = 'generated dead ring member removal 3 missed writes';
  expect(ineffectiveStepLines([{ id, why: 'no message was sent over its links' }])).toEqual([
    'steps that had no effect:',
    `  ${id} (no message was sent over`,
    '    its links)',
  ]);
});
