import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { KeyState } from '../../../../src/hash-table/requests/linearizable/key-state';
import { Round, type RoundListener } from '../../../../src/hash-table/requests/linearizable/round';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';

afterEach(() => jest.restoreAllMocks());

/** Returns a round for which n1 and n2 have promised, and which waits for the evidence of n3. */
function waitingRound(reachable: readonly number[]) {
  const quorum = {
    targets: [1, 2, 3].map((address) => ({ address })),
    isMetBy: (nodes: readonly number[]) => nodes.length >= 2,
  };
  const send = jest.fn();
  const context = {
    host: { monotonicNow: () => 0, send },
    calls: { quorumFor: () => quorum },
    options: { operationTimeoutTicks: 5_000 },
    roundTime: { boundedTicks: 0 },
    sweepTicks: 250,
    peers: { isNewerThan03: () => true },
    ring: () => ({ requestTag: 1 }),
    isRingOutdated: () => false,
    onRingMismatch: jest.fn(),
    isReachable: (node: number) => reachable.includes(node),
  };
  const propose = jest.fn<undefined, Parameters<RoundListener['propose']>>();
  const prepare = { kind: 'keyPrepare', key: 'k', ring: 1, ballot: NO_VERSION };
  const round = new Round(context as never, prepare as never, { propose, ended: jest.fn() });
  for (const node of [1, 2]) round.onReply(node, { kind: 'keyPromise' } as never);
  return { round, send, expected: propose.mock.calls[0]![1] };
}

const mayWaitIf = (reachable: readonly number[]) => waitingRound(reachable).expected.includes(3);

test('a waiting round asks a replica that had another ring once more', () => {
  const { round, send } = waitingRound([1, 2, 3]);
  const refusal = { kind: 'keyRefusal', refused: 'keyPrepare', reason: 'wrong epoch' };
  round.check();
  expect(send).not.toHaveBeenCalled();
  for (let i = 0; i < 2; i++) {
    round.onReply(3, refusal as never);
    round.check();
  }
  expect(send.mock.calls).toEqual([[3, round.prepare]]);
});

test('a round may wait for more evidence only from a replica that can answer', () => {
  expect(mayWaitIf([1, 2, 3])).toBe(true);
  expect(mayWaitIf([1, 2])).toBe(false);
});

test('it also waits if a replica that counts as dead has answered', () => {
  expect(mayWaitIf([1])).toBe(true);
});

test('after a wait in vain, later rounds wait only for other replicas', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  const start = jest.spyOn(Round.prototype, 'start').mockImplementation();
  jest.spyOn(KeyState.prototype, 'find').mockReturnValue('missing');
  const promise = { ballot: NO_VERSION, receipts: { since: NO_VERSION, list: [] }, requests: [] };
  const promises = [1, 2].map((from) => ({ from, promise: promise as never }));
  const listener = () => Reflect.get(start.mock.contexts.at(-1), 'listener') as RoundListener;
  const waitsFor = (...nodes: number[]) => listener().propose(promises, nodes) === undefined;

  cluster.submit(1, commandOf('increment', 'k', '1'), jest.fn());
  cluster.wait(0.1);
  expect([waitsFor(3), waitsFor()]).toEqual([true, false]);
  listener().ended('stale', NO_VERSION);
  cluster.wait(0.1);
  expect(start).toHaveBeenCalledTimes(2);
  expect([waitsFor(3), waitsFor(4)]).toEqual([false, true]);
});
