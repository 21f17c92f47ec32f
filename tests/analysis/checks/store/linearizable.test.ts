import { readFileSync } from 'node:fs';
import { LinearizableCheck } from '../../../../src/analysis/checks/store/linearizable';
import type { CheckOptions } from '../../../../src/scenario/generated/validators';
import { CommandHistoryBuilder } from '../../support/command-histories';
import { ClientHistoryBuilder } from '../../support/client-histories';
import { explainedCheck } from '../../../support/explained-runs';
import { scenarioOf } from '../../../support/yaml-files';

const SCENARIO = scenarioOf('duration: 1s\ncluster: { nodes: 3, replication: {} }\n');

type Builder = ClientHistoryBuilder<LinearizableCheck['recorder']>;

function verdictOf(build: (history: Builder) => void, options: CheckOptions['linearizable'] = {}) {
  const check = new LinearizableCheck(SCENARIO, options);
  build(new ClientHistoryBuilder(check.recorder));
  return check.verdict();
}

test('a stale read fails, with the read as its first evidence', () => {
  expect(
    verdictOf((h) => h.writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b').reads(5, 6, 'k', 'a')),
  ).toMatchObject({
    verdict: 'fail',
    reason:
      'no order of the operations on "k" explains: update "b" at 4 ms, read returned "a" at 6 ms',
    evidence: [6, 4],
  });
});

test('a later verdict includes the operations since the previous one', () => {
  const check = new LinearizableCheck(SCENARIO, {});
  const history = new ClientHistoryBuilder(check.recorder);
  history.writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'a');
  expect(check.verdict().verdict).toBe('pass');
  history.reads(5, 6, 'k', undefined);
  expect(check.verdict().verdict).toBe('fail');
});

describe('a padded value', () => {
  const padded = (size: number) => 'v1.1'.padEnd(size, 'x');

  test('is remembered without its padding, but differs from one of another size', () => {
    const check = new LinearizableCheck(SCENARIO, {});
    const history = new ClientHistoryBuilder(check.recorder);
    history.writes(1, 2, 'k', padded(5000)).reads(3, 4, 'k', padded(5000));
    expect(JSON.stringify(check.history.operations()).length).toBeLessThan(1000);
    expect(check.verdict().verdict).toBe('pass');
    history.reads(5, 6, 'k', padded(4999));
    expect(check.verdict().verdict).toBe('fail');
  });

  test.each([
    [5001, 'pass'],
    [5002, 'fail'],
  ])('has its whole length for a command: %d is a %s', (length, verdict) => {
    const production = scenarioOf('duration: 1s\ncluster: { nodes: 3, preset: production }\n');
    const check = new LinearizableCheck(production, {});
    const history = new CommandHistoryBuilder(check.recorder);
    history.ends(history.at(1).begins('put', 'k', padded(5000)), 'ok');
    history.proposes(undefined, padded(5000)).proposes(padded(5000), `${padded(5000)}7`);
    history.runs(3, 'APPEND', { action: 'append', operand: '7' }, { number: String(length) });
    history.reads(5, 6, 'k', `${padded(5000)}7`);
    expect(check.verdict().verdict).toBe(verdict);
  });
});

test('operations within one tick keep their order', () => {
  expect(verdictOf((h) => h.writes(1, 2, 'k', 'a').reads(2, 2, 'k', undefined)).verdict).toBe(
    'fail',
  );
});

test.each([
  ['unknown', 'pass'],
  ['fail', 'fail'],
] as const)('reading a write with the outcome %s gives the verdict %s', (outcome, verdict) => {
  const build = (h: Builder) =>
    h.writes(1, 2, 'k', 'a', outcome).reads(3, 4, 'k', undefined).reads(5, 6, 'k', 'a');
  expect(verdictOf(build).verdict).toBe(verdict);
});

test('whether a write found the key is checked only with `conditions`', () => {
  const deletedTwice = (h: Builder) =>
    h
      .ends(h.begins('create', 'k', 'a'))
      .deletes(1, 2, 'k')
      .deletes(3, 4, 'k')
      .reads(5, 6, 'k', undefined);
  const notFound = (h: Builder) => {
    h.ends(h.begins('put', 'k', 'a'));
    h.does('answered', 1, { ...h.begins('delete', 'k'), outcome: 'fail', reason: 'no such key' });
    h.reads(5, 6, 'k', 'a');
  };
  for (const build of [deletedTwice, notFound]) {
    expect(verdictOf(build).verdict).toBe('pass');
    expect(verdictOf(build, { conditions: true }).verdict).toBe('fail');
  }
  expect(verdictOf(deletedTwice).reason).toContain('unconditional');
});

describe('a value with a TTL of 10 ticks', () => {
  const written = (h: Builder) => h.ends(h.at(1).puts('k', 'a', 10));

  test.each([
    [10, 'fail'],
    [11, 'pass'],
  ])('that is missing at tick %i gives the verdict %s', (tick, verdict) => {
    expect(verdictOf((h) => written(h).reads(tick, tick, 'k', undefined)).verdict).toBe(verdict);
  });

  test('may expire early after a clock fault, but must not reappear', () => {
    const missing = (h: Builder) =>
      written(h).does('changed', 1, { fault: 'clock', stepTicks: 8 }).reads(2, 3, 'k', undefined);
    expect(verdictOf(missing).verdict).toBe('pass');
    expect(verdictOf((h) => missing(h).reads(4, 5, 'k', 'a')).verdict).toBe('fail');
  });
});

test('an exhausted budget leaves the check undecided', () => {
  const { verdict, reason } = verdictOf((h) => h.writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'b'), {
    budget: 1,
  });
  expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('raise `budget`')]);
});

test.each([
  ['fault', 'fail'],
  ['cure', 'pass'],
])('explain shows the conflict of reads that go back in time: %s', (variant, expected) => {
  const text = readFileSync(`testcases/anomalies/S02-new-then-old.${variant}.yaml`, 'utf8');
  const scenario = scenarioOf(text.replace('readsAreMonotone', 'linearizable'));
  const [{ verdict, lines } = { lines: [] }] = explainedCheck(scenario, '1', 'linearizable');
  expect(verdict?.verdict).toBe(expected);
  const conflicting = lines.flatMap((line) => /^ +\[=+\] +(.*) \(/.exec(line)?.[1] ?? []);
  expect(conflicting).toEqual(
    expected === 'pass' ? [] : ['n1: read returned "v1"', 'n3: read returned "v0"'],
  );
});
