import { ForceRequests } from '../../../../src/node/ring/consensus/force-requests';
import type { RingConsensus } from '../../../../src/node/ring/consensus/ring-consensus';
import { firstState } from '../../../../src/node/ring/consensus/ring-state';
import { forcedState } from '../../../../src/node/ring/consensus/forced-change';
import { courseRing } from '../../../support/course-plan';
import { FakeHost } from '../../support/fake-host';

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
