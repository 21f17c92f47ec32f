import { RequestRouter, type RoutedResult } from '../../../src/node/requests/eventual/eventual-engine';
import { operationOptions } from '../../../src/node/messages/operation-options';
import { NO_VERSION } from '../../../src/node/data/record';
import type {
  OperationResponse,
  Operation,
  OperationName,
} from '../../../src/node/messages/store-messages';
import { FakeHost } from '../../support/fake-host';

type End = Pick<OperationResponse, 'outcome' | 'reason'>;

const OK: End = { outcome: 'ok', reason: '' };
const MISSING: End = { outcome: 'fail', reason: 'no such key' };
const STALE: End = { outcome: 'fail', reason: 'stale' };
const OLD_RING: End = { outcome: 'unknown', reason: 'wrong epoch' };

/** Submits one request on node 1. Node 2 coordinates writes. */
function submit(operation: OperationName, clock = { isTrusted: true, isChecking: false }) {
  const host = new FakeHost(1);
  const results: RoutedResult[] = [];
  const router = new RequestRouter(
    host,
    { operationTimeoutTicks: 5000 },
    {
      atomic: undefined,
      writerOf: () => 2,
      canStamp: () => clock.isTrusted,
      isCheckingClock: () => clock.isChecking,
      writeOptions: (_key, _expiry, above = NO_VERSION) =>
        operationOptions({ version: { ...above, timestamp: above.timestamp + 1 } })!,
      onMessage: (to, message) => {
        host.send(to, message);
        return true;
      },
    },
    () => true,
  );
  const attempts = () => host.sent.map(({ message }) => message as Operation);
  const wait = (ticks: number) => {
    host.now += ticks;
    for (const { kind, data } of host.dueTimers('store')) router.onTimer(kind, data);
    router.checkTimeouts();
  };
  const answer = (...ends: End[]) => {
    for (const end of ends) {
      const version = { ...NO_VERSION, timestamp: 70 };
      router.onAnswer(host.sent.at(-1)!.to, {
        ...attempts().at(-1)!,
        kind: 'answer',
        version,
        ...end,
      });
      wait(999);
    }
  };
  router.submit({ operation, key: 'k', value: 'v' }, (result) => results.push(result));
  return {
    router,
    results,
    attempts,
    answer,
    wait,
    coordinators: () => host.sent.map(({ to }) => to),
  };
}

test.each<[End, End, string[]]>([
  [OK, OK, ['read', 'delete']],
  [MISSING, MISSING, ['read']],
  [{ outcome: 'unknown', reason: 'no quorum' }, { outcome: 'fail', reason: 'no quorum' }, ['read']],
])('a delete whose read returns %j returns %j', (read, result, operations) => {
  const { answer, attempts, results } = submit('delete');
  answer(read, OK);
  expect(results).toMatchObject([result]);
  expect(attempts().map(({ operation }) => operation)).toEqual(operations);
});

test('a stale write is retried with a new id and a version above the conflicting one', () => {
  const { answer, attempts, results } = submit('put');
  answer(STALE, OK);
  expect(results).toMatchObject([OK]);
  expect(attempts().map(({ request, options }) => [request, options!.version.timestamp])).toEqual([
    [1, 1],
    [2, 71],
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

test('failover counts toward the retry limit', () => {
  const { router, answer, attempts, results } = submit('put');
  answer(...Array<End>(8).fill(OLD_RING));
  router.onDisconnected(2);
  expect(results).toMatchObject([{ outcome: 'unknown' }]);
  expect(attempts()).toHaveLength(9);
});

test('fails over from an unresponsive coordinator, and times out if the local one also does not respond', () => {
  const { wait, attempts, coordinators, results } = submit('put');
  wait(1000);
  expect(coordinators()).toEqual([2, 1]);
  expect(attempts()[1]).toEqual(attempts()[0]);
  wait(5999);
  expect(results).toEqual([]);
  wait(1);
  expect(results).toMatchObject([{ outcome: 'unknown' }]);
});

test('fails over at once when the coordinator disconnects', () => {
  const { router, coordinators } = submit('put');
  router.onDisconnected(3);
  expect(coordinators()).toEqual([2]);
  router.onDisconnected(2);
  expect(coordinators()).toEqual([2, 1]);
});

test('defers a write during the first clock check, and rejects it if the clock is wrong', () => {
  const clock = { isTrusted: false, isChecking: true };
  const { wait, attempts, results } = submit('put', clock);
  wait(50);
  expect(results).toEqual([]);
  clock.isChecking = false;
  wait(50);
  wait(0);
  expect(results).toMatchObject([{ outcome: 'fail', reason: 'clock skew' }]);
  expect(attempts()).toEqual([]);
});
