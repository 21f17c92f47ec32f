import { VersionClock } from '../../../../src/hash-table/clock/hybrid-clock';
import { compareTimes, NO_VERSION } from '../../../../src/hash-table/data/record';
import { nextBallot, tokenOf } from '../../../../src/hash-table/requests/linearizable/ballot';
import type { AtomicContext } from '../../../../src/hash-table/requests/linearizable/context';
import { KeyState } from '../../../../src/hash-table/requests/linearizable/key-state';
import {
  type ProposedState,
  Round,
  type RoundListener,
} from '../../../../src/hash-table/requests/linearizable/round';
import { RoundTime } from '../../../../src/hash-table/requests/round-time';
import { FakeHost } from '../../../host/support/fake-host';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';

const SUSPECTED = 3;
const TURN_TICKS = 40;

afterEach(() => jest.restoreAllMocks());

/** Returns a round that n1 coordinates among three replicas, and ways to drive it. */
function roundOf({ connected = [1, 2, 3] } = {}) {
  const quorum = {
    targets: [1, 2, 3].map((address) => ({ address })),
    isMetBy: (nodes: readonly number[]) => nodes.length >= 2,
  };
  const send = jest.fn();
  const timers: [number, () => void][] = [];
  let now = 0;
  const context = {
    host: { self: 1, monotonicNow: () => now, send },
    calls: { quorumFor: () => quorum },
    options: { operationTimeoutTicks: 5_000 },
    roundTime: { boundedTicks: 0, observePhase: () => undefined, turnTicks: () => TURN_TICKS },
    roundTripTicks: () => 0,
    after: (ticks: number, action: () => void) => timers.push([now + ticks, action]),
    sweepTicks: 250,
    peers: {
      isCongested: () => false,
      isConnected: (node: number) => connected.includes(node),
    },
    replica: { sizeAbove: () => undefined },
    ring: () => ({ requestTag: 1 }),
    onRingMismatch: jest.fn(),
    isReachable: (node: number) => connected.includes(node) && node !== SUSPECTED,
  };
  const propose = jest.fn<ProposedState | undefined, Parameters<RoundListener['propose']>>();
  const ended = jest.fn();
  const prepare = { kind: 'keyPrepare', key: 'k', ring: 1, ballot: NO_VERSION };
  const round = new Round(context as never, prepare as never, { propose, ended });
  return {
    round,
    propose,
    ended,
    asked: () => send.mock.calls.map(([node]) => node as number),
    promise: (node: number) => {
      round.onReply(node, { kind: 'keyPromise' } as never);
    },
    refuse: (node: number, reason: string) => {
      const refusal = { kind: 'keyRefusal', refused: 'keyPrepare', reason, conflict: NO_VERSION };
      round.onReply(node, refusal as never);
    },
    checkAt: (tick: number) => {
      now = tick;
      for (const [at, action] of timers) if (at === tick) action();
      round.check();
    },
  };
}

function mayWaitIf(connected: number[]): boolean {
  const { promise, propose } = roundOf({ connected });
  promise(1);
  promise(2);
  return propose.mock.calls[0]![1].includes(3);
}

test('a round that waits for evidence asks a replica that had another ring once more', () => {
  const { promise, refuse, checkAt, asked } = roundOf();
  promise(1);
  promise(2);
  checkAt(1);
  expect(asked()).toEqual([]);
  for (const tick of [2, 3]) {
    refuse(3, 'wrong epoch');
    checkAt(tick);
  }
  expect(asked()).toEqual([3]);
});

test('a wait for evidence does not count as the time of the quorum', () => {
  const { round, promise, checkAt } = roundOf();
  promise(1);
  checkAt(10);
  promise(2);
  checkAt(110);
  expect([round.quorumTicks, round.evidenceTicks]).toEqual([10, 100]);
});

test.each([
  ['full', 1],
  ['wrong epoch', 2],
])('a wait for evidence ends once the last replica has refused as %s', (reason, refusals) => {
  const { promise, refuse, checkAt, propose } = roundOf();
  promise(1);
  promise(2);
  for (let tick = 1; tick <= refusals; tick++) {
    expect(propose).toHaveBeenCalledTimes(1);
    refuse(3, reason);
    checkAt(tick);
  }
  expect(propose.mock.calls.map(([, expected]) => expected)).toEqual([[3], []]);
});

test.each([
  ['full', [], [2, 3]],
  ['clock ahead', ['clock ahead'], []],
  ['out of memory', ['out of memory'], []],
])('if one replica refuses as %s and one is silent, a round does not idle', (reason, ends, to) => {
  const { promise, refuse, checkAt, asked, ended } = roundOf();
  promise(1);
  refuse(2, reason);
  checkAt(250);
  expect([ended.mock.calls.map(([each]) => each as string), asked()]).toEqual([ends, to]);
});

describe('a round that one replica has rejected as stale', () => {
  function outbid(options?: Parameters<typeof roundOf>[0]) {
    const round = roundOf(options);
    round.promise(1);
    round.refuse(2, 'stale');
    return { ...round, ends: () => round.ended.mock.calls.map(([reason]) => reason as string) };
  }

  test('goes on with the other replicas', () => {
    const { promise, propose, ends } = outbid();
    propose.mockReturnValue({} as ProposedState);
    promise(3);
    expect(propose).toHaveBeenCalledTimes(1);
    expect(ends()).toEqual([]);
  });

  test("starts over if it needs that replica's evidence", () => {
    const { promise, propose, ends } = outbid();
    promise(3);
    expect(propose.mock.calls.map(([, expected]) => expected)).toEqual([[2]]);
    expect(ends()).toEqual(['stale']);
  });

  test('also starts over if it was already waiting for that evidence', () => {
    const { promise, refuse, ended } = roundOf();
    promise(1);
    promise(3);
    refuse(2, 'stale');
    expect(ended.mock.calls).toEqual([['stale', NO_VERSION]]);
  });

  test('waits for them for only one turn', () => {
    const { checkAt, ends } = outbid();
    checkAt(TURN_TICKS - 1);
    expect(ends()).toEqual([]);
    checkAt(TURN_TICKS);
    expect(ends()).toEqual(['stale']);
  });

  test('does not wait for a disconnected one', () => {
    expect(outbid({ connected: [1, 2] }).ends()).toEqual(['stale']);
  });

  test.each(['stale', 'full'])('ends once as stale if another refuses as %s', (reason) => {
    const { refuse, checkAt, ends } = outbid();
    refuse(3, reason);
    checkAt(TURN_TICKS);
    expect(ends()).toEqual(['stale']);
  });
});

test('a round may wait for more evidence only from a connected replica, even a suspected one', () => {
  expect(mayWaitIf([1, 2, 3])).toBe(true);
  expect(mayWaitIf([1, 2])).toBe(false);
});

test('it also waits if a replica that counts as disconnected has answered', () => {
  expect(mayWaitIf([1])).toBe(true);
});

/** Returns ways to drive the rounds of a command that has been proposed, and lacks evidence. */
function roundsLackingEvidence() {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  const start = jest.spyOn(Round.prototype, 'start').mockImplementation();
  jest.spyOn(KeyState.prototype, 'find').mockReturnValueOnce('new').mockReturnValue('missing');
  const versions = { forgotten: NO_VERSION, copied: NO_VERSION, accepted: NO_VERSION };
  const evidence = { ...versions, receipts: [], witnessed: [], spans: [] };
  const promise = { ballot: NO_VERSION, evidence, requests: [] };
  const promises = [1, 2].map((from) => ({ from, promise: promise as never }));
  const listener = () => Reflect.get(start.mock.contexts.at(-1), 'listener') as RoundListener;
  const waitsFor = (...nodes: number[]) => listener().propose(promises, nodes) === undefined;
  const lose = () => {
    listener().ended('stale', NO_VERSION);
    cluster.wait(0.05);
  };

  cluster.submit(1, commandOf('increment', 'k', '1'), jest.fn());
  cluster.wait(0.05);
  // The command needs evidence only once a round has proposed it.
  expect(waitsFor(3)).toBe(false);
  lose();
  return { start, waitsFor, lose };
}

test.each([
  [250, true],
  [251, false],
])('after losing a round that waited %i ms for evidence, the next one waits: %s', (ms, waits) => {
  const { waitsFor, lose } = roundsLackingEvidence();
  expect(waitsFor(3)).toBe(true);
  jest.spyOn(Round.prototype, 'evidenceTicks', 'get').mockReturnValue(ms);
  lose();
  expect(waitsFor(3)).toBe(waits);
});

test('after a wait in vain, later rounds wait only for other replicas', () => {
  const { start, waitsFor, lose } = roundsLackingEvidence();
  expect([waitsFor(3), waitsFor()]).toEqual([true, false]);
  lose();
  expect(start).toHaveBeenCalledTimes(3);
  expect([waitsFor(3), waitsFor(4)]).toEqual([false, true]);
});

test('a coordinator that keeps losing gets a head start of one round', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  jest.spyOn(RoundTime.prototype, 'boundedTicks', 'get').mockReturnValue(400);
  const leads: number[] = [];
  jest.spyOn(Round.prototype, 'start').mockImplementation(function (this: Round) {
    const { clock } = Reflect.get(this, 'context') as AtomicContext;
    leads.push(this.prepare.ballot.timestamp - clock.wall.now());
    if (leads.length < 5)
      (Reflect.get(this, 'listener') as RoundListener).ended('stale', NO_VERSION);
  });
  cluster.submit(1, commandOf('increment', 'k', '1'), jest.fn());
  cluster.wait(0.9);
  expect(leads).toEqual([0, 0, 0, 0, 400]);
});

test.each([0, 0xf_ffc0])('ballots above a future one with counter %i rarely tie', (logical) => {
  const host = new FakeHost(1);
  const clock = new VersionClock(host, { clock: 'hybrid' });
  const above = { ...NO_VERSION, timestamp: 60_000, logical };
  const ballots = Array.from({ length: 40 }, () => nextBallot(clock, host.random, above));
  for (const ballot of ballots) {
    expect(compareTimes(ballot, above)).toBeGreaterThan(0);
    expect(BigInt(tokenOf(ballot))).toBeGreaterThan(BigInt(tokenOf(above)));
  }
  expect(new Set(ballots.map(tokenOf)).size).toBeGreaterThan(5);
});
