import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { Round, type RoundListener } from '../../../../src/hash-table/requests/linearizable/round';

/** Returns whether a round may wait for n3, once n1 and n2 have promised. */
function mayWaitIf(reachable: readonly number[]): boolean {
  const quorum = {
    targets: [1, 2, 3].map((address) => ({ address })),
    isMetBy: (nodes: readonly number[]) => nodes.length >= 2,
  };
  const context = {
    host: { monotonicNow: () => 0 },
    calls: { quorumFor: () => quorum },
    options: { operationTimeoutTicks: 5_000 },
    roundTime: { boundedTicks: 0 },
    sweepTicks: 250,
    isReachable: (node: number) => reachable.includes(node),
  };
  const propose = jest.fn<undefined, Parameters<RoundListener['propose']>>();
  const prepare = { kind: 'keyPrepare', key: 'k', ballot: NO_VERSION };
  const round = new Round(context as never, prepare as never, { propose, ended: jest.fn() });
  for (const node of [1, 2]) round.onReply(node, { kind: 'keyPromise' } as never);
  return propose.mock.calls[0]![1].includes(3);
}

test('a round may wait for more evidence only from a replica that can answer', () => {
  expect(mayWaitIf([1, 2, 3])).toBe(true);
  expect(mayWaitIf([1, 2])).toBe(false);
});

test('it also waits if a replica that counts as dead has answered', () => {
  expect(mayWaitIf([1])).toBe(true);
});
