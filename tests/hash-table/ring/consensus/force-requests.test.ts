import { ForceRequests } from '../../../../src/hash-table/ring/consensus/force-requests';
import type { RingConsensus } from '../../../../src/hash-table/ring/consensus/ring-consensus';
import { firstState } from '../../../../src/hash-table/ring/consensus/ring-state';
import { forcedState } from '../../../../src/hash-table/ring/consensus/forced-change';
import { courseRing } from '../../../support/course-plan';
import { FakeHost } from '../../../host/support/fake-host';

test('a forced removal that has taken effect is not reported as refused later', () => {
  const host = new FakeHost(1);
  const consensus = { newest: firstState(courseRing([1, 2, 3])), awaited: [], probe: jest.fn() };
  const options = { replicas: 3, isUp: (node: number) => node === 1 };
  const requests = new ForceRequests(host, consensus as unknown as RingConsensus, options);
  requests.begin([2, 3]);
  consensus.newest = { ...consensus.newest, ...forcedState(consensus.newest, [2, 3], 3) };
  requests.propose();
  requests.onSeenUp(2);
  expect(host.events).toEqual([]);
});
