import { LockChecks } from '../../../../src/analysis/checks/store/locks';
import {
  extendLockChange,
  lockChange,
  unlockChange,
} from '../../../../src/hash-table/data/atomic-changes';
import { CommandHistoryBuilder } from '../../support/command-histories';
import { scenarioOf } from '../../../support/yaml-files';

type Builder = CommandHistoryBuilder<LockChecks>;

const SCENARIO = scenarioOf('duration: 1s\ncluster: { nodes: 3, preset: production }');

/** Client 1 acquires the lock for 100 ticks, between ticks 10 and 20, with the token 5. */
function afterFirstLock(): Builder {
  const h = new CommandHistoryBuilder(new LockChecks(SCENARIO));
  return h.answers(20, h.asks(10, 'lock', lockChange('a', 100)), { number: '5' });
}

const secondLock = (h: Builder, tick: number, number = '6') =>
  h.runs(tick, 'lock', lockChange('b', 100), { number }, 2).sink;

test.each<[string, (h: Builder) => Builder, number]>([
  ['its TTL', (h) => h, 110],
  ['an extension', (h) => h.runs(50, 'extendLock', extendLockChange('a', 100)), 150],
  ['its release', (h) => h.answers(50, h.asks(50, 'unlock', unlockChange('a'))), 50],
  ['its TTL on a fast clock', (h) => h.skews(30, 2, { stepTicks: 40 }), 70],
])('a lock excludes others until the end set by %s', (_, build, end) => {
  const verdictAt = (tick: number) => {
    const h = build(afterFirstLock());
    return secondLock(h, tick).exclusionVerdict();
  };
  expect(verdictAt(end).verdict).toBe('pass');
  expect(verdictAt(end - 1).reason).toMatch(
    new RegExp(`^client 2 got the lock at ${end - 1} ms, but client 1 held it .* to ${end} ms$`),
  );
});

test.each([
  ['4', 'fail'],
  ['5', 'fail'],
  ['6', 'pass'],
])('the token %s after the token 5 gives %s', (token, verdict) => {
  expect(secondLock(afterFirstLock(), 200, token).tokenVerdict().verdict).toBe(verdict);
});

test('a delayed response may carry a lower token, and its lock may have expired', () => {
  const h = afterFirstLock();
  const delayed = h.asks(150, 'lock', lockChange('c', 100), 3);
  const checks = secondLock(h, 300, '7');
  h.answers(310, delayed, { number: '6' });
  expect([checks.tokenVerdict().verdict, checks.exclusionVerdict().verdict]).toEqual([
    'pass',
    'pass',
  ]);
});

test('a clock that is set back later does not excuse two holders', () => {
  const h = afterFirstLock();
  secondLock(h, 50);
  expect(h.skews(60, 2, { stepTicks: -500 }).sink.exclusionVerdict().verdict).toBe('fail');
});
