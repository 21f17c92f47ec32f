import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { failure, type Result } from '../../../src/hash-table/requests/command';
import { KeyQueue } from '../../../src/hash-table/requests/linearizable/key-queue';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import type {
  OperationResponse,
  Operation,
  OperationName,
} from '../../../src/hash-table/messages/store-messages';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { commandOf, ProductionCluster } from '../../support/production-cluster';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';

type End = Pick<OperationResponse, 'outcome' | 'reason'>;

const OK: End = { outcome: 'ok', reason: '' };
const MISSING: End = { outcome: 'fail', reason: 'no such key' };
const STALE: End = { outcome: 'fail', reason: 'stale' };
const OLD_RING: End = { outcome: 'unknown', reason: 'wrong epoch' };

const OPTIONS = {
  replicas: 2,
  readQuorum: 1,
  writeQuorum: 2,
  clock: 'hybrid',
  operationTimeoutTicks: 5000,
  offerRetryTicks: 100,
} as const;
const RING = new RingVersion(
  0,
  ringOf(createTokenSpace({ hash: 'murmur3', tokens: 1, ties: 'address' }), [2, 3]),
);
const [FIRST, SECOND] = RING.preferenceList('k', 2).map(({ address }) => address) as [
  number,
  number,
];

/** Submits one command on node 1, which is not a replica. The test plays all coordinators. */
function submit(operation: OperationName, clock = { isTrusted: true, isChecking: false }) {
  const host = new FakeHost(1);
  const results: Result[] = [];
  const node = new ReplicatedStore(host, OPTIONS, {
    ring: () => RING,
    peers: IDEAL_PEERS,
    clock: { now: () => 1, isKnown: () => true, isTrusted: () => clock.isTrusted },
    isCheckingClock: () => clock.isChecking,
  });
  jest.spyOn(node.eventual, 'coordinate').mockImplementation((message) => {
    host.send(1, message);
  });
  const attempts = () => host.sent.map(({ message }) => message as Operation);
  const wait = (ticks: number) => {
    for (let i = 0; i < ticks; i++) {
      host.now++;
      for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
    }
  };
  const answer = (...ends: End[]) => {
    for (const end of ends) {
      const { length } = host.sent;
      const version = { ...NO_VERSION, timestamp: 70 };
      const response: OperationResponse = {
        ...attempts().at(-1)!,
        kind: 'answer',
        version,
        ...end,
      };
      node.onMessage(host.sent.at(-1)!.to, response);
      while (results.length === 0 && host.sent.length === length) wait(1);
    }
  };
  node.dispatcher.submit(commandOf(operation, 'k', 'v'), (result) => results.push(result));
  const coordinators = () => host.sent.map(({ to }) => to);
  return { router: node.forwarder, results, attempts, answer, wait, coordinators };
}

test.each<[End, Partial<Result>, string[]]>([
  [OK, { ...OK, existed: true }, ['read', 'delete']],
  [MISSING, { ...OK, existed: false }, ['read']],
  [{ outcome: 'unknown', reason: 'no quorum' }, { outcome: 'fail', reason: 'no quorum' }, ['read']],
])('a delete whose read returns %j returns %j', (read, result, operations) => {
  const { answer, attempts, results } = submit('delete');
  answer(read, OK);
  expect(results).toMatchObject([result]);
  expect(attempts().map(({ operation }) => operation)).toEqual(operations);
});

test('a retried delete that finds no key has an unknown outcome', () => {
  const { answer, results } = submit('delete');
  answer(OK, OLD_RING, MISSING);
  expect(results).toMatchObject([{ outcome: 'unknown' }]);
});

test('a stale write is retried with a new id and a version above the conflicting one', () => {
  const { answer, attempts, results } = submit('put');
  answer(STALE, OK);
  expect(results).toMatchObject([OK]);
  expect(attempts()[1]!.options!.version.logical).toBe(1);
  expect(attempts().map(({ request, options }) => [request, options!.version.timestamp])).toEqual([
    [1, 1],
    [2, 70],
  ]);
});

test.each(['put', 'read'] as const)('a %s is resent unchanged after a ring change', (operation) => {
  const { answer, attempts, results } = submit(operation);
  answer(OLD_RING, OK);
  expect(results).toMatchObject([OK]);
  expect(attempts()[1]).toEqual(attempts()[0]);
});

test('a write that may have been applied never gets a new version and is never reported as failed', () => {
  const { answer, attempts, results } = submit('put');
  answer(OLD_RING, STALE);
  expect(results).toMatchObject([{ outcome: 'unknown', reason: 'stale' }]);
  expect(attempts()).toHaveLength(2);
});

test('gives up after eight retries', () => {
  const { answer, attempts, results } = submit('put');
  answer(...Array<End>(20).fill(STALE));
  expect(results).toMatchObject([STALE]);
  expect(attempts()).toHaveLength(9);
});

test('tries each replica and then this node while they are silent, until the deadline', () => {
  const { wait, attempts, coordinators, results } = submit('put');
  wait(5249);
  expect(coordinators()).toEqual([FIRST, SECOND, 1, FIRST, SECOND]);
  expect(attempts()[4]).toEqual(attempts()[0]);
  expect(results).toEqual([]);
  wait(1);
  expect(results).toMatchObject([{ outcome: 'unknown' }]);
});

test('fails over at once when the coordinator disconnects', () => {
  const { router, coordinators } = submit('put');
  router.onDisconnected(SECOND);
  expect(coordinators()).toEqual([FIRST]);
  router.onDisconnected(FIRST);
  expect(coordinators()).toEqual([FIRST, SECOND]);
});

test('defers a write during the first clock check, and rejects it if the clock is wrong', () => {
  const clock = { isTrusted: false, isChecking: true };
  const { wait, attempts, results } = submit('put', clock);
  wait(50);
  expect(results).toEqual([]);
  clock.isChecking = false;
  wait(51);
  expect(results).toMatchObject([{ outcome: 'fail', reason: 'clock skew' }]);
  expect(attempts()).toEqual([]);
});

test.each([
  ['stale', 2],
  // Another quorum may have forgotten the request ID, and would apply the write again.
  ['contended', 1],
] as const)('a command that is undecided as %s goes to %i coordinators', (reason, count) => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  const add = jest.spyOn(KeyQueue.prototype, 'add').mockImplementation((_from, _command, done) => {
    done(failure('unknown', reason));
  });
  const result = cluster.execute(1, commandOf('increment', 'k', '1'));
  expect(result).toMatchObject({ outcome: 'unknown', reason });
  expect(add).toHaveBeenCalledTimes(count);
  add.mockRestore();
});
