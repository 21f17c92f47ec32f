import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { failure, type Result, success, APPLIED } from '../../../src/hash-table/requests/command';
import type { Route } from '../../../src/hash-table/requests/forwarder';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import type { Message } from '../../../src/host/base/message';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { commandOf } from '../../support/production-cluster';

const TIMEOUT = 5000;
const ID = { client: 1, request: 1 };
const UNDECIDED = failure('unknown', 'stale');
const ROUTE: Route<Message> = {
  transientReasons: [],
  undecidedReasons: ['stale'],
  readsLocally: false,
  hasFixedStamp: () => false,
  messageOf: () => ({ kind: 'command' }),
  asRetry: (message) => message,
  idOf: () => ID,
  coordinate: () => undefined,
};

/** Forwards a put from a node that is not a replica. Its coordinators give these responses in turn. */
function forward(replicas: number, responses: readonly Result[]) {
  const host = new FakeHost(1);
  const space = createTokenSpace({ hash: 'murmur3', tokens: 1, ties: 'address' });
  const ring = new RingVersion(0, ringOf(space, [2, 3, 4, 5, 6]));
  const options = { replicas, readQuorum: replicas, writeQuorum: replicas };
  const { forwarder } = new ReplicatedStore(
    host,
    { ...options, clock: 'hybrid', operationTimeoutTicks: TIMEOUT, offerRetryTicks: 100 },
    { ring: () => ring, peers: IDEAL_PEERS },
  );
  const results: Result[] = [];
  const asked: number[] = [];
  forwarder.forward(commandOf('put', 'k', 'v'), ROUTE, TIMEOUT, (result) => results.push(result));
  while (results.length === 0) {
    for (const { to } of host.take()) {
      const response = responses[asked.push(to) - 1];
      if (response !== undefined) forwarder.onResponse(to, ID, () => response);
    }
    host.now++;
    for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
  }
  return { results, asked };
}

test.each([
  [2, 1],
  [3, 2],
  [5, 3],
])('with %i replicas, a command is undecided once %i of them have said so', (replicas, count) => {
  const { results, asked } = forward(replicas, new Array<Result>(replicas).fill(UNDECIDED));
  expect(results).toEqual([UNDECIDED]);
  expect([asked.length, new Set(asked).size]).toEqual([count, count]);
});

test('a second coordinator can decide a command', () => {
  const applied = success(APPLIED, NO_VERSION);
  expect(forward(3, [UNDECIDED, applied]).results).toEqual([applied]);
});

test('the reason stays the same if the other coordinators are silent', () => {
  expect(forward(3, [UNDECIDED]).results).toEqual([UNDECIDED]);
});
