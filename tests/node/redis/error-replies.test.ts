import {
  type Ending,
  readError,
  writeError,
  multiWriteError,
} from '../../../src/node/redis/commands/error-replies';

const FULL = { outcome: 'fail', reason: 'out of memory' } as const;
const UNCERTAIN: Ending = { ...FULL, outcome: 'unknown' };

test.each<[string, Ending[]]>([
  ['OOM', [FULL]],
  ['OOM', [FULL, FULL]],
  ['PARTIAL', [FULL, { outcome: 'ok', reason: '' }]],
  ['UNKNOWN', [UNCERTAIN]],
  ['UNKNOWN', [FULL, UNCERTAIN]],
])('OOM is only for writes that had no effect: %s for %j', (code, answers) => {
  const keys = answers.map((_, i) => `key${i}`);
  expect(multiWriteError(keys, answers)).toMatch(new RegExp(`^-${code} .*delete keys`));
});

test('clock skew points to /healthz', () => {
  for (const reply of [readError, writeError]) {
    expect(reply({ outcome: 'fail', reason: 'clock skew' })).toMatch(/^-UNAVAILABLE .*\/healthz/);
  }
});

test('an error names at most 1,000 keys', () => {
  const keys = Array.from({ length: 1005 }, (_, i) => `key${i}`);
  const answers = keys.map(() => FULL);
  expect(multiWriteError(keys, answers)).toContain('"key999" and 5 more. Cause:');
});

test.each([
  ['cache with vector clocks', 'ERR'],
  ['no quorum', 'UNAVAILABLE'],
])('a read that fails with "%s" has the error code %s', (reason, code) => {
  expect(readError({ outcome: 'fail', reason })).toMatch(new RegExp(`^-${code} `));
});
