import { createApplication } from '../../src/application/create-application';
import { type RunRecord, RUN_VERSION } from '../../src/history/run';
import { runToEnd } from '../../src/run/run-to-end';
import { COURSE_SCENARIOS, shipped } from '../support/course-runs';

function copyOf(run: RunRecord): RunRecord {
  return JSON.parse(JSON.stringify(run)) as RunRecord;
}

/** Returns the paths of all nested values that are not plain JSON data. */
function nonJsonPaths(value: unknown, path = 'run'): string[] {
  if (value === undefined || value === null) return [];
  if (typeof value === 'string' || typeof value === 'boolean') return [];
  if (typeof value === 'number') return Number.isFinite(value) ? [] : [path];
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  if (typeof value !== 'object' || !isPlain) return [path];
  return Object.entries(value).flatMap(([key, each]) => nonJsonPaths(each, `${path}.${key}`));
}

/** 320 ticks cover every step of every course scenario. */
const runs = COURSE_SCENARIOS.map((name) => {
  return [name, runToEnd({ ...shipped(name), durationTicks: 320 }, '3')] as const;
});

test.each(runs)('the run record of %s survives a JSON round trip', (_, run) => {
  expect(nonJsonPaths(run)).toEqual([]);
  expect(copyOf(run)).toEqual(run);
  expect(run.version).toBe(RUN_VERSION);
  expect(run.fingerprint).toMatch(/^[0-9a-f]{16}$/);
});

test.each(runs)('the run record of %s replays after a JSON round trip', (_, run) => {
  const { scenario, seed } = copyOf(run);
  expect(runToEnd(scenario, seed)).toEqual(run);
});

test.each(runs)(
  'the resolved plan of %s replays without its random choices and rules',
  (_, run) => {
    const { scenario, seed, plan } = copyOf(run);
    const faults = plan.faults.map(({ rule: _rule, ...fault }) => fault);
    const operations = plan.operations.map(({ id, at, operation, key, value, announce = [] }) => {
      return { id, at, operation, key, value, announce };
    });
    const workload = { announcements: plan.announcements, operations };
    const again = runToEnd({ ...scenario, faults, workload }, seed);
    expect(again.fingerprint).toBe(run.fingerprint);
  },
);

test('counts and checkpoints cover the whole run', () => {
  const run = runToEnd(shipped('create'), '3');
  const { sent, delivered, lost, dropped } = run.counts.network;
  const fate = Object.values(dropped).reduce((sum, count) => sum + count, delivered + lost);
  // Messages sent in the last tick are still in flight.
  expect(sent - fate).toBeGreaterThan(0);
  expect(sent - fate).toBeLessThan(100);
  const last = run.checkPoints.at(-1)!;
  expect(last.events).toBeLessThanOrEqual(run.counts.events);
  expect(last.time).toBeLessThan(700);
});

test('a run record is a snapshot that does not change as the run continues', () => {
  const application = createApplication(shipped('read'), '3');
  application.advance(20_000);
  const early = application.run();
  const kept = copyOf(early);
  application.advance();
  expect(application.run().counts.events).toBeGreaterThan(kept.counts.events);
  expect(early).toEqual(kept);
});
