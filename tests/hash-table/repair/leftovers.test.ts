import { fireTimer } from '../../../src/host/timer';
import type { KeyListDependencies } from '../../../src/hash-table/repair/key-lists';
import { Leftovers } from '../../../src/hash-table/repair/leftovers';
import type { TokenRange } from '../../../src/hash-table/ring/placement/token-range';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { courseRing } from '../../support/course-plan';
import { FakeHost } from '../../host/support/fake-host';

test('a replica with a table drops its leftovers in batches, and then continues', () => {
  const host = new FakeHost(1);
  const steps: string[] = [];
  // Each of three tokens fills a batch.
  const index = {
    toTokenRange: () => ({ first: 1, last: 3 }),
    splitRanges: ([{ first, last }]: [TokenRange]) => ({
      first: [{ first, last: first }],
      rest: first < last ? [{ first: first + 1, last }] : [],
    }),
    keysIn: ([{ first }]: [TokenRange]) => [`k${first}`],
  };
  const replica = { table: {}, removalCount: 0, drop: (key: string) => steps.push(key) };
  const leftovers = new Leftovers(host, 1, { index, replica } as unknown as KeyListDependencies);
  leftovers.begin(new RingVersion(2, courseRing([2]), courseRing([1, 2])));
  leftovers.afterRemovals(() => steps.push('done'));
  expect(steps).toEqual(['k1']);
  for (; host.now < 5; host.now++)
    for (const { kind } of host.dueTimers('store')) fireTimer(kind, 0);
  expect(steps).toEqual(['k1', 'k2', 'k3', 'done']);
});
