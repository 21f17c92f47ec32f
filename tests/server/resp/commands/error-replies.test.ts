import { readError } from '../../../../src/server/resp/commands/error-replies';

test.each([
  ['cache with vector clocks', 'ERR'],
  ['too few replicas', 'UNAVAILABLE'],
])('a read that fails with "%s" has the error code %s', (reason, code) => {
  expect(readError({ outcome: 'failed', reason })).toMatch(new RegExp(`^-${code} `));
});
