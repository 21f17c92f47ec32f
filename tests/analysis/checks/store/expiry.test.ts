/** `linearizable` with TTLs, atomic commands and gRPC retries. */

import { LinearizableCheck } from '../../../../src/analysis/checks/store/linearizable';
import type { EventSink } from '../../../../src/host/base/events';
import { CommandHistoryBuilder } from '../../support/command-histories';
import { scenarioOf } from '../../../support/yaml-files';

type Builder = CommandHistoryBuilder<EventSink>;

const scenarioWith = (atomic: boolean) =>
  scenarioOf(`duration: 100s
cluster: { nodes: 3, preset: production, replication: { atomic: ${atomic} } }
workload: { clients: 2, grpcClients: 1, thinkTime: 1s }`);
const ATOMIC = scenarioWith(true);

function verdictOf(build: (history: Builder) => unknown, scenario = ATOMIC) {
  const check = new LinearizableCheck(scenario, {});
  build(new CommandHistoryBuilder(check.recorder));
  return check.verdict();
}

/** Checks that "a" must be readable until just before `first`, and must be gone at `last`. */
function expectExpiry(
  build: (h: Builder) => Builder,
  first: number,
  last: number,
  scenario = ATOMIC,
) {
  const reading = (tick: number, value?: string) =>
    verdictOf((h) => build(h).reads(tick, tick, 'k', value), scenario);
  expect(reading(first - 1).reason).toMatch(/^a key was gone before its TTL ended: /);
  expect([reading(first).verdict, reading(last - 1, 'a').verdict]).toEqual(['pass', 'pass']);
  expect(reading(last, 'a').reason).toMatch(/^a key outlived its TTL: /);
}

/** Puts "a" between ticks 10 and 20. */
function put(h: Builder, ttlTicks = 100): Builder {
  const write = h.at(10).puts('k', 'a', ttlTicks);
  return h.at(20).ends(write);
}

describe.each([true, false])('with `atomic: %s`, a key expires', (atomic) => {
  const scenario = scenarioWith(atomic);

  test('one TTL after some moment of its write', () => {
    expectExpiry(put, 110, 120, scenario);
  });

  test.each([30, -30])('within the error of a clock that steps by %i ticks', (stepTicks) => {
    expectExpiry((h) => put(h.skews(1, 2, { stepTicks })), 80, 150, scenario);
  });

  test('on time once the clock has been corrected', () => {
    const corrected = (h: Builder) =>
      h.skews(1, 2, { stepTicks: 5 }).skews(2, 2, { stepTicks: -5 });
    expectExpiry((h) => put(corrected(h)), 110, 120, scenario);
  });

  test('within the error of a drifting clock', () => {
    expectExpiry((h) => put(h.skews(0, 2, { driftPpm: 20_000 }), 1000), 990, 1021, scenario);
  });

  test('within the limit of the clock guard if one clock jumps', () => {
    expectExpiry(
      (h) => put(h.skews(1, 2, { stepTicks: 3_600_000 }), 50_000),
      10_010,
      90_020,
      scenario,
    );
  });

  test('at any time if most clocks jump', () => {
    const jump = { stepTicks: 3_600_000 };
    const build = (h: Builder) => put(h, 50_000).skews(30, 1, jump).skews(30, 2, jump);
    expect(verdictOf((h) => build(h).reads(31, 31, 'k', undefined), scenario).verdict).toBe('pass');
  });
});

test.each([
  [{ expiry: 'after', time: 200 }, 250],
  [{ expiry: 'at', time: 70 }, 70],
] as const)('EXPIRE with %j replaces the TTL', (change, end) => {
  expectExpiry((h) => put(h).proposes('a', 'a').runs(50, 'EXPIRE', change), end, end);
});

test('a key does not expire after PERSIST, unless its outcome is unknown', () => {
  const persist = { condition: 'has ttl', expiry: 'never' } as const;
  const reading = (value: string | undefined, isAnswered: boolean) =>
    verdictOf((h) => {
      const asked = put(h).proposes('a', 'a').asks(50, 'PERSIST', persist);
      if (isAnswered) h.answers(51, asked);
      h.reads(500, 500, 'k', value);
    }).verdict;
  expect([reading('a', true), reading(undefined, true)]).toEqual(['pass', 'fail']);
  expect([reading('a', false), reading(undefined, false)]).toEqual(['pass', 'pass']);
});

test('a write that finds a key after its TTL fails the check', () => {
  const lock = { condition: 'absent', action: 'set', operand: 'b' } as const;
  expect(verdictOf((h) => put(h).runs(120, 'SET', lock, { status: 'unmet' })).reason).toBe(
    'a key outlived its TTL: no order of the operations on "k" explains: SET "b" (if absent) found a value and had no effect at 120 ms',
  );
});

test.each([
  [110, 'applied', 'fail'],
  [111, 'applied', 'pass'],
  [120, 'unmet', 'pass'],
  [121, 'unmet', 'fail'],
] as const)('EXPIREAT %i GT with the status %s gives %s', (time, status, verdict) => {
  const change = { condition: 'later', expiry: 'at', time } as const;
  const build = (h: Builder) => put(h).proposes('a', 'a').runs(50, 'EXPIRE', change, { status });
  expect(verdictOf(build).verdict).toBe(verdict);
});

describe('a gRPC write that was applied twice', () => {
  const appendedTwice = (end: number, between: (h: Builder, asked: object) => unknown) =>
    verdictOf((h) => {
      const asked = h.asks(1, 'APPEND', { action: 'append', operand: 'a' }, 2);
      between(h.proposes(undefined, 'a').proposes('a', 'aa').at(2), asked);
      h.answers(end, asked, { number: '2' }).reads(end, end, 'k', 'aa');
    }).verdict;

  test('fails the check while the replicas must remember it', () => {
    const build = (h: Builder) => {
      const asked = h.asks(1, 'APPEND', { action: 'append', operand: 'a' }, 2);
      h.proposes(undefined, 'a').proposes('a', 'aa').does('retried', 1, asked);
      h.answers(3, asked, { number: '2' }).reads(4, 4, 'k', 'aa').does('crashed', 1);
    };
    expect(verdictOf(build).verdict).toBe('fail');
  });

  test.each([
    ['crashed', 3],
    ['ringChanged', 3],
    ['nothing', 60_001],
  ])('passes after %s at tick %i, if it was retried', (kind, end) => {
    expect(appendedTwice(end, (h, asked) => h.does(kind, 1).does('retried', 1, asked))).toBe(
      'pass',
    );
    expect(appendedTwice(end, (h) => h.does(kind, 1))).toBe('fail');
  });
});

test('a gRPC WATCH that was retried after a crash still guards its transaction', () => {
  const verdictWith = (isWritten: boolean) =>
    verdictOf((h) => {
      const watch = h.asks(1, 'WATCH', { returns: 'token' }, 2);
      h.at(2).does('crashed', 1).does('retried', 1, watch);
      h.answers(3, watch, { existed: false, number: '7' });
      if (isWritten) put(h);
      const exec = h.asks(30, 'EXEC', { action: 'set', operand: 'b' }, 2, '7');
      h.proposes(undefined, 'b').proposes('a', 'b').answers(31, exec, { existed: isWritten });
    }).verdict;
  expect([verdictWith(false), verdictWith(true)]).toEqual(['pass', 'fail']);
});

test('a TTL that outlasts the run does not make concurrent writes harder to check', () => {
  const check = new LinearizableCheck(ATOMIC, { budget: 10_000 });
  const h = new CommandHistoryBuilder(check.recorder);
  const writes = Array.from({ length: 30 }, (_, i) => h.at(10).puts('k', `v${i}`, 3_600_000));
  for (const write of writes) h.at(20).ends(write);
  h.reads(30, 30, 'k', 'v0');
  expect(check.verdict().verdict).toBe('pass');
});
