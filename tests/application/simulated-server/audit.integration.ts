/* eslint-disable @typescript-eslint/no-unsafe-member-access, @typescript-eslint/no-unsafe-call, @typescript-eslint/no-unsafe-assignment, @typescript-eslint/no-unsafe-return -- the bugs change private members */

/** Plants a bug in each mechanism of the built-in node, which its invariant must then report. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runScenario } from '../../../src';
import { MECHANISMS } from '../../../src/application/simulated-server/audit/mechanisms';
import { explainEvent } from '../../../src/explain/events/explain-event';
import { runPasses } from '../../../src/explain/explain-run';
import {
  type EventLine,
  type Explanation,
  listsOf,
  sectionOf,
} from '../../../src/explain/model/types';
import { RangeDigests } from '../../../src/hash-table/index/range-digests';
import { AntiEntropy } from '../../../src/hash-table/repair/anti-entropy';
import { HintedHandoff } from '../../../src/hash-table/repair/hinted-handoff';
import { Leftovers } from '../../../src/hash-table/repair/leftovers';
import { Offers } from '../../../src/hash-table/repair/offers';
import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import { Stabilizer } from '../../../src/hash-table/repair/stabilizer';
import { TombstoneGc } from '../../../src/hash-table/repair/tombstone-gc';
import { ExpiryScheduler } from '../../../src/hash-table/replica/expiry';
import { MemoryBudget } from '../../../src/hash-table/replica/memory-budget';
import { Replica } from '../../../src/hash-table/replica/replica';
import { ClusterScan } from '../../../src/hash-table/requests/cluster-scan';
import { Forwarder } from '../../../src/hash-table/requests/forwarder';
import { KeyCoordinator } from '../../../src/hash-table/requests/linearizable/key-coordinator';
import { KeyQueue } from '../../../src/hash-table/requests/linearizable/key-queue';
import { Round } from '../../../src/hash-table/requests/linearizable/round';
import { QuorumCalls } from '../../../src/hash-table/requests/quorum-call';
import { RoundTime } from '../../../src/hash-table/requests/round-time';
import { HeapState } from '../../../src/hash-table/storage/heap-state';
import { WalStorage } from '../../../src/hash-table/storage/wal-storage';
import { Repairs } from '../../../src/hash-table/store/repairs';
import { RangeStreamer } from '../../../src/hash-table/streaming/range-streamer';
import { Rebuild } from '../../../src/hash-table/streaming/rebuild';
import { StreamSessions } from '../../../src/hash-table/streaming/sessions';
import { Gossip } from '../../../src/membership/swim/gossip';
import { MemberStates } from '../../../src/membership/swim/member-states';
import { Prober } from '../../../src/membership/swim/prober';
import { SuspicionTimer } from '../../../src/membership/swim/suspicion-timer';
import { ALIVE, SUSPECT } from '../../../src/membership/swim/table/members';
import type { Update } from '../../../src/membership/swim/table/updates';
import { ConcurrencyLimit } from '../../../src/node/cluster/client-service/concurrency-limit';
import { ReaderTable } from '../../../src/node/cluster/client-service/reader-table';
import { checksOf } from '../../../src/search/generate/checks';
import { Ownership } from '../../../src/node/cluster/ownership';
import { Reachability } from '../../../src/node/cluster/reachability';
import { auditCheck } from '../../support/audit-explanation';
import { ROOT } from '../../support/cli-program';
import { patchMethod } from '../../support/patch-method';
import { sweep } from '../../support/trials';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const CLIENT = 'clients: 1, from: 1s, to: 2s, thinkTime: 100ms';
const PUTS = `workload: { ${CLIENT}, keys: 8, mix: { put: 100% } }`;
const KEYS = `workload: { ${CLIENT}, keys: { count: 12, preload: true }, mix: { read: 100% } }`;
const MISSES =
  '{ at: 1s, link: { to: [n3], messages: [replicaRequest, copy], loss: 100%, for: 3s } }';

const cluster = (replication = '', rest = 'nodes: 3') =>
  `cluster: { preset: production, ${rest}, replication: { timeout: 500ms, offerRetry: 300ms, ${replication} } }`;

const SCENARIOS = {
  'a crash': `${cluster('', 'nodes: 3, membership: { probeInterval: 200ms, probeTimeout: 50ms, suspicionMaxTimeoutMult: 1 }')}
faults: [{ at: 1s, pause: { nodes: n2, for: 600ms } }, { at: 2s, crash: n3 }]`,
  writes: `${cluster('', 'nodes: 3, storage: { snapshotEvery: 4 }')}
workload: { ${CLIENT}, libraryClients: 1, keys: 4, mix: { put: 50%, increment: 50% }, ttl: 1min }`,
  'lost replies': `${cluster()}
workload: { ${CLIENT}, libraryClients: 1, keys: 4, mix: { increment: 100% } }
faults:
  - { at: 1500ms, link: { messages: [keyPromise, scanResponse], loss: 100%, for: 1s } }
  - { at: 1800ms, burst: { clients: [c1], operations: [read], keys: [k1], scan: true } }`,
  cache: `${cluster()}
workload: { ${CLIENT}, libraryClients: 1, cache: { policy: invalidate }, keys: 2, mix: { read: 80%, put: 20% } }
faults: [{ at: 2s, crash: [c1] }]`,
  hints: `${cluster('antiEntropy: none')}\n${PUTS}\nfaults: [${MISSES}]`,
  'anti-entropy': `${cluster('hints: none, antiEntropy: { every: 400ms }')}\n${PUTS}\nfaults: [${MISSES}]`,
  purges: `${cluster('tombstoneGrace: 3s, tombstoneRetention: 3s, maxClockOffset: 500ms')}
workload: { ${CLIENT}, keys: 2, mix: { put: 50%, delete: 50% }, ttl: 200ms }`,
  'a removal': `${cluster('', 'nodes: 4, ring: { tokens: 4 }')}\n${KEYS}
faults:
  - { at: 2s, link: { messages: [streamKeys], loss: 100%, for: 1500ms } }
  - { at: 2s, removeOwner: n1 }`,
  'a ring change without streams': `${cluster('', 'nodes: 4, ring: { tokens: 4, epochCheck: off }')}\n${KEYS}
faults:
  - { at: 2s, link: { messages: [held], loss: 100%, for: 3s } }
  - { at: 2s, removeOwner: n1 }`,
  'a troubled join': `${cluster('', 'nodes: 4, later: [n4], ring: { tokens: 4 }')}\n${KEYS}
faults:
  - { at: 1s, link: { to: [n4], messages: [ringState, ping, ack, news, clockProbe, clockReply, connect, connected, pushPull, pushPullReply], loss: 100%, for: 2s } }
  - { at: 1s, link: { to: [n4], messages: [streamKeys], hold: true, for: 7s } }
  - { at: 1s, start: n4 }
  - { at: 6s, removeOwner: n4 }`,
  'a rebuild': `${cluster()}\n${KEYS}
faults: [{ at: 2s, crash: { nodes: n3, wipe: true, restartAfter: 100ms } }]`,
};

type Class = Parameters<typeof patchMethod>[0];
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- the members are private
type Hook<T> = (self: any, ...args: any[]) => T;

/** Skips a method, always or for some calls. */
const skip =
  (type: Class, method: string, when: Hook<boolean> = () => true) =>
  () => {
    patchMethod(
      type,
      method,
      (original) =>
        function (...args: unknown[]) {
          return when(this, ...args) ? undefined : original.apply(this, args);
        },
    );
  };
const after = (type: Class, method: string, then: Hook<unknown>) => () => {
  patchMethod(
    type,
    method,
    (original) =>
      function (...args: unknown[]) {
        const result: unknown = original.apply(this, args);
        then(this, ...args);
        return result;
      },
  );
};
const alter = (type: Class, method: string, change: Hook<unknown>) => () => {
  patchMethod(
    type,
    method,
    (original) =>
      function (...args: unknown[]) {
        return change(this, original.apply(this, args));
      },
  );
};

const BUGS: [invariant: string, bug: string, keyof typeof SCENARIOS, plant: () => void][] = [
  [
    'memberStateNeverRegresses',
    'a dead member returns at its old incarnation',
    'a crash',
    after(MemberStates, 'deadNode', ({ node: { members } }, { member, incarnation }: Update) =>
      members.set(members.find(member), ALIVE, incarnation),
    ),
  ],
  [
    'suspicionEndsByDeadline',
    'a suspicion has no timer',
    'a crash',
    skip(SuspicionTimer, 'setTimer'),
  ],
  [
    'deathFollowsSuspicionTimeout',
    'a suspect dies at once',
    'a crash',
    after(SuspicionTimer, 'begin', (self) => {
      self.deadlines.fill(0);
      self.setTimer(0);
    }),
  ],
  [
    'accusationIsRefuted',
    'a node ignores its suspicion',
    'a crash',
    skip(
      MemberStates,
      'applyUpdate',
      ({ node }, _, { member, state }: Update) => member === node.host.self && state === SUSPECT,
    ),
  ],
  ['changeIsGossiped', 'updates are not queued', 'a crash', skip(Gossip, 'add')],
  [
    'probesContinue',
    'probing stops after a failure',
    'a crash',
    skip(Prober, 'probeNode', (self) => self.states.suspicions !== undefined),
  ],
  [
    'memberCountsMatchTable',
    'a death counts twice',
    'a crash',
    after(MemberStates, 'deadNode', (self) => self.deadCount++),
  ],
  [
    'storeFollowsView',
    'the listener misses a suspicion',
    'a crash',
    after(MemberStates, 'suspectNode', ({ node }, { member }: Update) =>
      node.listener.aliveAgain(member),
    ),
  ],

  ['missedWriteGetsHint', 'no hint is stored', 'hints', skip(HintedHandoff, 'onMissed')],
  [
    'hintStaysUntilAcknowledged',
    'a hint is deleted when it is sent',
    'hints',
    after(HintedHandoff, 'handOff', (self) => {
      for (const [home, key] of [...self.all()]) self.deleteHint(home, key);
    }),
  ],
  [
    'hintStaysUntilAcknowledged',
    'a hint expires early',
    'hints',
    alter(HintedHandoff, 'isTooOld', () => true),
  ],
  [
    'hintsAreResent',
    'a timer ID is stale',
    'hints',
    after(HintedHandoff, 'handOff', (self) => (self.handOffTimer = 0)),
  ],
  [
    'hintBytesMatchHints',
    'a hint counts twice',
    'hints',
    alter(HintedHandoff, 'growth', (_, bytes) => 2 * bytes),
  ],
  [
    'acknowledgedCopyIsStored',
    'a copy is acknowledged on arrival',
    'hints',
    after(Replica, 'onCopy', (self, from, key) => {
      const { version } = self.stateOf(key);
      self.host.send(from, { kind: 'held', entries: [{ key, version }] });
    }),
  ],
  [
    'replicaKeepsItsKeys',
    'an owned key is handed off',
    'a removal',
    alter(Stabilizer, 'isOwnedHere', () => false),
  ],
  [
    'replicaKeepsItsKeys',
    'every key is a leftover',
    'a removal',
    alter(Leftovers, 'gainedIn', () => [{ first: 0, last: 2 ** 32 - 1 }]),
  ],
  [
    'unownedKeysAreHandedOff',
    'a ring change is not reviewed',
    'a removal',
    skip(Stabilizer, 'review'),
  ],
  [
    'offersAreResent',
    'an offer is sent once',
    'a ring change without streams',
    skip(Offers, 'retryLater'),
  ],
  [
    'indexMatchesRecords',
    'an overwrite keeps its hash',
    'writes',
    skip(RangeDigests, 'set', ({ index }, key) => index.entryOf(key).low !== 0),
  ],
  [
    'syncIsScheduled',
    'a round cancels the next one',
    'anti-entropy',
    after(AntiEntropy, 'nextPartner', ({ host, timer }) => host.cancel(timer)),
  ],
  [
    'syncReachesEveryPeer',
    'one partner gets every turn',
    'anti-entropy',
    after(AntiEntropy, 'nextPartner', (self) => (self.turn = 0)),
  ],
  [
    'syncCoversSharedRanges',
    'a range is left out',
    'anti-entropy',
    alter(AntiEntropy, 'sharedWith', (_, [{ first, last }]) => [{ first, last: last - 1 }]),
  ],
  [
    'syncRepairsEveryDifference',
    'nothing is offered',
    'anti-entropy',
    skip(RecordExchange, 'sendOffer'),
  ],
  [
    'syncRepairsEveryDifference',
    'nothing is requested',
    'anti-entropy',
    alter(AntiEntropy, 'isOwnedHere', () => false),
  ],

  ['deadlinesAreScheduled', 'a TTL gets no timer', 'writes', skip(ExpiryScheduler, 'onStored')],
  [
    'purgesAdvance',
    'the second pass never starts',
    'purges',
    skip(TombstoneGc, 'startPhase', (_, __, kind) => kind === 'confirm'),
  ],
  [
    'purgeWaitsForEveryReplica',
    'the second pass awaits nobody',
    'purges',
    after(TombstoneGc, 'startPhase', (self, key, kind) => {
      if (kind !== 'confirm') return;
      self.cancelPhase(key);
      self.finishPhase(key, kind);
    }),
  ],
  [
    'purgeWaitsForGrace',
    'a new tombstone is collected',
    'purges',
    after(
      TombstoneGc,
      'onChanged',
      (self, key, record) => record?.deleted === true && self.onGraceEnded(key),
    ),
  ],

  [
    'streamCopiesItsSource',
    'a session ends before its records arrive',
    'a removal',
    alter(StreamSessions, 'hasVersion', () => true),
  ],
  [
    'streamCopiesItsSource',
    'a list omits its first key',
    'a rebuild',
    after(Repairs, 'onRecovered', ({ streams }) => {
      const { index } = streams.state;
      const visit: Hook<void> = index.visit.bind(index) as Hook<void>;
      index.visit = (range: unknown, visitor: Hook<void>) => {
        visit(range, (key: string, point: number) => {
          if (key !== 'k1') visitor(key, point);
        });
      };
    }),
  ],
  [
    'streamsHaveEnoughSources',
    'a pending replica uses any one source',
    'a removal',
    alter(RangeStreamer, 'choicesAt', (_, [, fallback]) => [
      { sources: [fallback.sources[0]], needed: 1 },
    ]),
  ],
  [
    'streamsHaveEnoughSources',
    'a rebuild uses one source',
    'a rebuild',
    alter(Rebuild, 'groups', (_, groups) =>
      groups.map((group: { sources: number[] }) => ({
        ...group,
        sources: group.sources.slice(1),
        needed: 1,
      })),
    ),
  ],
  [
    'streamAwaitsItsSource',
    'a stream retries without a probe',
    'a troubled join',
    after(StreamSessions, 'probeIfIdle', (self) => self.requestAgain([...self.open.values()])),
  ],
  [
    'joinerIsReachable',
    'a new node asks without a check',
    'a troubled join',
    alter(Reachability, 'check', () => [1]),
  ],
  [
    'canceledJoinStaysCanceled',
    'a node and its peers forget that its join began',
    'a troubled join',
    skip(Ownership, 'update'),
  ],
  [
    'streamsAreRetried',
    'the retry timer is canceled',
    'a removal',
    after(StreamSessions, 'requestRanges', (self) => self.host.cancel(self.timer)),
  ],

  [
    'filesMatchMemory',
    'a snapshot lacks overwrites',
    'writes',
    skip(HeapState, 'apply', ({ records }, { key }) => records.has(key) === true),
  ],
  [
    'filesMatchMemory',
    'commits are not synced',
    'hints',
    after(WalStorage, 'begin', (self) => (self.options = { ...self.options, fsync: 'never' })),
  ],
  [
    'filesMatchMemory',
    'a delivered hint stays on disk',
    'hints',
    skip(WalStorage, 'remove', (_, key) => key.includes('hint') === true),
  ],
  [
    'walAdvances',
    'commits do not resume after a rotation',
    'writes',
    skip(WalStorage, 'resumeCommits', (self) => self.isCompacting === true),
  ],
  [
    'memoryUseMatchesRecords',
    'memory is never released',
    'writes',
    skip(MemoryBudget, 'add', (_, bytes) => bytes < 0),
  ],
  [
    'idleReplicaHoldsNoWrite',
    'a finished write stays accepted',
    'writes',
    after(Replica, 'finishWrite', (self, write) => self.accepted.set(write.key, write)),
  ],
  [
    'idleReplicaHoldsNoWrite',
    'a write is timed forever',
    'writes',
    alter(RoundTime, 'beginWrite', () => () => undefined),
  ],

  [
    'commandEndsByDeadline',
    'a failure is not reported',
    'lost replies',
    skip(Forwarder, 'end', (_, __, { outcome }) => outcome !== 'ok'),
  ],
  [
    'endedCommandIsForgotten',
    'the forwarder keeps its ID',
    'writes',
    after(Forwarder, 'end', ({ byId }, pending) =>
      byId.set(pending.route.idOf(pending.message), pending),
    ),
  ],
  ['attemptsEnd', 'a coordinator drops a failed command', 'lost replies', skip(KeyQueue, 'fail')],
  ['roundsEnd', 'a round has no timeout', 'lost replies', skip(Round, 'check')],
  [
    'idleKeyHasNoQueue',
    'queues are kept',
    'writes',
    after(KeyCoordinator, 'queueOf', ({ context }) => (context.onIdle = () => undefined)),
  ],
  [
    'quorumCallsEnd',
    'a settled call has no deadline',
    'hints',
    after(QuorumCalls, 'settle', ({ host }, { deadline }) => host.cancel(deadline)),
  ],
  [
    'scansEnd',
    'a scan has no timeout',
    'lost replies',
    after(ClusterScan, 'send', ({ host, pending }) => {
      for (const { timeout } of pending.values()) host.cancel(timeout);
    }),
  ],
  ['idleNodeHoldsNoSlot', 'a slot is not released', 'writes', skip(ConcurrencyLimit, 'onEnded')],
  ['cacheSessionsEnd', 'a poll is held forever', 'cache', skip(ReaderTable, 'onRound')],
  [
    'cacheTableMatchesSessions',
    'an invalidation is never uncharged',
    'cache',
    skip(ReaderTable, 'charge', (_, __, bytes) => bytes < 0),
  ],
];

function scenarioFor(name: keyof typeof SCENARIOS, expect = 'expect: [invariants]') {
  return pinnedScenarioOf(
    `duration: ${name === 'a crash' ? 9 : 7.5}s\n${SCENARIOS[name]}\n${expect}`,
  );
}

afterEach(() => jest.restoreAllMocks());

test.each(Object.keys(SCENARIOS) as (keyof typeof SCENARIOS)[])(
  'with %s, the node passes, and the audit does not change the run',
  (name) => {
    const run = runScenario(scenarioFor(name), { seed: '1' });
    expect(run.expected).toMatchObject([{ verdict: { check: 'invariants', verdict: 'pass' } }]);
    expect(run.fingerprint).toBe(runScenario(scenarioFor(name, ''), { seed: '1' }).fingerprint);
  },
);

test.each(BUGS)('%s fails if %s', (invariant, _, name, plant) => {
  plant();
  const { events, expected } = runScenario(scenarioFor(name), { seed: '1' });
  expect(events.where({ kind: 'invariantViolated' }).map((each) => each.name)).toContain(invariant);
  expect(expected[0]!.result).toBe('fail');
});

test('a violation names its node and key, and can be explained', () => {
  alter(HintedHandoff, 'isTooOld', () => true)();
  const scenario = scenarioFor('hints');
  expect(runScenario(scenario, { seed: '1' }).expected[0]!.verdict.reason).toMatch(
    /^n\d violated hintStaysUntilAcknowledged at .*: "k\d for n3"/,
  );
  expect(auditCheck(scenario, '1', 'invariants')).toEqual([]);
});

test.each(['n2', 'order for n2', 'hint 1 a'])('the key "%s" is explained as a key', (key) => {
  after(KeyCoordinator, 'queueOf', ({ context }) => (context.onIdle = () => undefined))();
  const put = `{ at: 1s, operation: put, key: ${key}, value: v }`;
  const scenario = pinnedScenarioOf(
    `duration: 7s\n${cluster()}\nworkload: { operations: [${put}] }\nexpect: [invariants]`,
  );
  const [id] = runScenario(scenario, { seed: '1' }).expected[0]!.verdict.evidence;
  const found = runPasses({ scenario, seed: '1' }, explainEvent(scenario, id!)) as Explanation;
  expect(listsOf(found, undefined).map(({ title }) => title)).toContainEqual(
    expect.stringContaining(`last did about "${key}"`),
  );
});

const TOLD = ['missedWriteGetsHint', 'probesContinue', 'suspicionEndsByDeadline'];
const isTold = ([invariant]: (typeof BUGS)[number]) => TOLD.includes(invariant);

test.each(
  sweep(
    BUGS.filter(isTold),
    BUGS.filter((bug) => !isTold(bug)),
  ),
)('the explanation of %s tells what the node last did, if %s', (invariant, _, name, plant) => {
  plant();
  const scenario = scenarioFor(name);
  const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
  const { id, node, detail } = events
    .where({ kind: 'invariantViolated' })
    .find((each) => each.name === invariant)!;
  const found = runPasses({ scenario, seed: '1' }, explainEvent(scenario, id)) as Explanation;
  expect(sectionOf(found, 'headline')!.why).toMatch(/^The invariant requires that [a-z]/);
  const story = listsOf(found, undefined).find(({ title }) =>
    title?.startsWith(`What ${node} last`),
  )!;
  const cited = (story.lines as EventLine[]).map((line) => events.at(line.id - 1)!);
  for (const event of cited) {
    expect(event.id).toBeLessThan(id);
    expect([event.node, 'to' in event && event.to]).toContain(node);
  }
  // The last event of the node about the key or member must be among them.
  const [subject] = detail.split(' ');
  const last = events
    .where({ node })
    .findLast(
      (each) =>
        each.id < id && ('key' in each ? each.key : 'member' in each && each.member) === subject,
    );
  expect(cited.map((each) => each.id)).toEqual(expect.arrayContaining(last ? [last.id] : []));
});

test('a node may wait for the keys that it has requested from a throttled peer', () => {
  const scenario = pinnedScenarioOf(`
duration: 12s
${cluster('hints: none, streamThroughput: 4kB, antiEntropy: { kind: full, every: 400ms }')}
workload: { clients: 1, from: 1s, to: 3s, thinkTime: 50ms, keys: 100000, valueSize: 4kB, mix: { put: 100% } }
faults: [{ at: 1s, crash: { nodes: n3, restartAfter: 3s } }]
expect: [invariants]`);
  expect(runScenario(scenario, { seed: '1' }).expected[0]!.verdict.verdict).toBe('pass');
});

test('without the preset, the verdict says what the check needs', () => {
  const scenario = pinnedScenarioOf('duration: 1s\ncluster: { nodes: 3 }\nexpect: [invariants]');
  expect(runScenario(scenario, { seed: '1' }).expected[0]!.verdict.reason).toContain(
    'only with `preset: production`',
  );
});

test('every invariant has a planted bug and a statement', () => {
  const sources = [
    'application/simulated-server/audit',
    'membership',
    'hash-table',
    'node',
  ].flatMap((directory) =>
    readdirSync(join(ROOT, 'src', directory), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => readFileSync(join(ROOT, 'src', directory, file), 'utf8')),
  );
  const namesIn = (text: string, pattern: RegExp) =>
    new Set(Array.from(text.matchAll(pattern), ([, name]) => name));
  const planted = new Set(BUGS.map(([invariant]) => invariant));
  expect(namesIn(sources.join(), /audit\.require\w*\([^;]*?'([a-z]+[A-Z]\w+)'/g)).toEqual(planted);
  const stated = MECHANISMS.flatMap(({ statements }) => Object.keys(statements));
  expect(new Set(stated)).toEqual(planted);
});

test('a search adds the check to a production cluster with safe settings', () => {
  const checksFor = (settings: string) =>
    checksOf(pinnedScenarioOf(`duration: 5s\ncluster: { nodes: 3, ${settings} }`)).map(
      ({ check }) => check,
    );
  expect(checksFor('preset: production')).toEqual(
    expect.arrayContaining(['invariants', 'newerIncarnations']),
  );
  expect(checksFor('preset: production, storage: { fsync: never }')).not.toContain('invariants');
  expect(checksFor('replication: {}')).not.toContain('invariants');
});
