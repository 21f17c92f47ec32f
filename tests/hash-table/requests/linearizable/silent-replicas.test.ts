import { SilentReplicas } from '../../../../src/hash-table/requests/linearizable/silent-replicas';
import type { RequestContext } from '../../../../src/hash-table/requests/request-context';

const NOW = 100_000;

test.each([
  ['recent evidence', { ageTicks: 14_000 }, true],
  ['evidence that is older than any retry', { ageTicks: 16_000 }, false],
  ['a slow replica', { ageTicks: 0, peerTicks: 300 }, false],
  [
    'a replica that is as slow as the others',
    { ageTicks: 0, peerTicks: 300, usualTicks: 200 },
    true,
  ],
  ['a replica that was silent before the evidence arose', { ageTicks: 10, silentAgo: 20 }, true],
  ['a replica that has been silent since', { ageTicks: 30, silentAgo: 20 }, false],
])('whether a round waits for %s', (_, facts: Record<string, number>, expected) => {
  const { ageTicks = 0, peerTicks = 2, usualTicks = 2, silentAgo } = facts;
  let now = NOW - (silentAgo ?? 0);
  const silent = new SilentReplicas({
    host: { monotonicNow: () => now },
    clock: { wall: { now: () => now } },
    options: { graceTicks: 90_000, operationTimeoutTicks: 5_000 },
    peers: { roundTripTicksTo: () => peerTicks },
    roundTripTicks: () => usualTicks,
    sweepTicks: 250,
  } as unknown as RequestContext);
  if (silentAgo !== undefined) silent.onAwaitedInVain([2]);
  now = NOW;
  const version = { timestamp: NOW - ageTicks, storageId: 1, counter: 1 };
  expect(silent.isWorthAwaiting(2, version)).toBe(expected);
});
