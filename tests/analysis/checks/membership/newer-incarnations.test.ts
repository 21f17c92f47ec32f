import { NewerIncarnations } from '../../../../src/analysis/checks/membership/newer-incarnations';
import { feed } from '../../../support/feed-event';

test.each([
  [3, 'fail'],
  [4, 'pass'],
])('a member of a prepopulated view, removed at 3 and added at %i: %s', (incarnation, verdict) => {
  const check = new NewerIncarnations();
  feed(check, { kind: 'started', node: 1 });
  feed(check, { kind: 'removed', node: 1, data: { member: 2, incarnation: 3 } });
  feed(check, { kind: 'returned', node: 1, data: { member: 2, incarnation } });
  expect(check.verdict().verdict).toBe(verdict);
});
