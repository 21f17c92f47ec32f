/** Generates scenarios in which a given check fails, if necessary with a bug in the nodes. */

import { LastWriteWins } from '../../../src/hash-table/conflicts/last-write-wins';
import { HintedHandoff } from '../../../src/hash-table/repair/hinted-handoff';
import { Replica } from '../../../src/hash-table/replica/replica';
import { failure } from '../../../src/hash-table/requests/command';
import { Dispatcher } from '../../../src/hash-table/requests/dispatcher';
import type { RequestContext } from '../../../src/hash-table/requests/request-context';
import * as ballot from '../../../src/hash-table/requests/linearizable/ballot';
import { Round } from '../../../src/hash-table/requests/linearizable/round';
import { Proposer } from '../../../src/hash-table/ring/consensus/paxos';
import { WalStorage } from '../../../src/hash-table/storage/wal-storage';
import { IdentityRecord } from '../../../src/hash-table/store/identity-record';
import type { FileOperation } from '../../../src/host/host';
import { Heartbeat } from '../../../src/membership/heartbeat/heartbeat';
import { type MemberTable, REMOVED } from '../../../src/membership/heartbeat/member-table';
import { ReadCache } from '../../../src/node/client/cache/read-cache';
import { ClusterClient } from '../../../src/node/client/cluster-client';
import { patchMethod } from '../../support/patch-method';
import { type Document, isValid } from '../../support/random-scenarios';
import { Choices } from '../choices';
import { scriptedScenario } from '../clients/sources';
import type { CheckName } from '../definition';
import { resultOf } from '../logs';
import { churn, lastingFaults, ringChanges } from '../membership/scenarios';
import { type Family, wildScenario } from '../wild-scenarios';
import { faultNear, type File } from './faults';

type Source = (random: Choices) => Document;

interface Recipe {
  readonly sources: readonly Source[];
  /** The check's options, as a file gives them. */
  readonly options?: (random: Choices) => Document;
  /** Breaks the nodes until `jest.restoreAllMocks`, for a check that correct nodes always pass. */
  readonly plant?: () => void;
}

/** The private members of `Heartbeat` that let a removed member return. */
interface Revived {
  readonly table: MemberTable;
  addNode(row: number, incarnation: number, heartbeat: number): void;
}

const ATTEMPTS_MAX = 40;

function wild(...families: Family[]): Source {
  return (random) => wildScenario(String(random.between(1, 1_000_000)), families);
}

/** Keys stay where they were written, while nodes fail. */
function withoutRebalancing(random: Choices): Document {
  return {
    duration: '90s',
    cluster: { nodes: random.between(5, 6), ring: 'auto', replication: { rebalance: false } },
    workload: { clients: 1, thinkTime: '300ms', keys: 4, from: '5s', to: '8s' },
    faults: [{ at: `${random.between(10, 20)}s`, crash: `n${random.between(2, 5)}` }],
  };
}

/** A short run on few keys, in which most faults matter. */
function busy(cluster: (random: Choices) => Document, workload: Document, seconds = 5): Source {
  return (random) => {
    const file = {
      duration: `${seconds}s`,
      cluster: { nodes: random.between(3, 4), ...cluster(random) },
      network: { latency: '10ms' },
      workload: { clients: 2, thinkTime: '150ms', keys: 1, from: '1s', to: '4s', ...workload },
    };
    const faults = Array.from({ length: random.between(1, 3) }, () =>
      faultNear({ at: `${100 * random.between(15, 25)}ms` }, file, random),
    );
    return { ...file, faults };
  };
}

function weak(mix: Document): Source {
  const cluster = (random: Choices) => ({
    replication: {
      r: 1,
      w: random.between(1, 2),
      clock: random.pick(['wall', 'hybrid', 'vector']),
      ...random.maybe(30, { readRepair: 'async' }),
      ...random.maybe(30, { hints: {}, quorum: 'sloppy' }),
    },
    storage: { kind: 'log', fsync: random.pick(['always', 'never']) },
  });
  return busy(cluster, { mix, timeout: '300ms' });
}

function production(workload: Document, seconds?: number): Source {
  const cluster = () => ({ preset: 'production', ring: { tokens: 4 } });
  return busy(cluster, { libraryClients: 1, ...workload }, seconds);
}

/** Adds steps to the scenarios of a source. */
function amid(source: Source, steps: (random: Choices) => Document[]): Source {
  return (random) => {
    const file = source(random);
    return { ...file, faults: [...steps(random), ...(file['faults'] as Document[]).slice(0, 2)] };
  };
}

const within = (random: Choices) => ({ within: random.pick(['500ms', '3s', '10s']) });
const VIEWS = [churn, wild('membership'), wild('membership', 'quorums')];
const WEAK = weak({ read: '50%', put: '30%', delete: '20%' });
/** One replica misses the writes of a while, and then answers reads. */
const STALE = amid(weak({ read: '70%', put: '15%', delete: '15%' }), (random) => [
  {
    at: `${random.between(15, 30)}00ms`,
    link: { to: 'n1', messages: ['replicaRequest'], cut: true, for: '700ms' },
  },
]);
const PLAIN = [WEAK, STALE, STALE, scriptedScenario, wild('quorums', 'vectors', 'production')];
const ANY_STORE = [WEAK, production({}), wild('quorums', 'vectors'), wild('production', 'atomic')];
const LOCKING = [production({ mix: { lock: '100%' }, clients: 3 })];
const ALL = ['n1', 'n2', 'n3'];

const powerFailure = (random: Choices) => [
  { at: '3s', crash: { nodes: random.pick([['n1'], ALL]), restartAfter: '1s', unsynced: 'lost' } },
];

function ignorePromisedRecords(): void {
  patchMethod(Round, 'onReply', (original) => {
    return function (from: number, reply: object) {
      original.call(this, from, { ...reply, record: undefined });
    };
  });
}

const RECIPES = {
  viewsAgree: { sources: VIEWS, options: within },
  failedRemoved: { sources: VIEWS, options: within },
  noFalseRemovals: { sources: VIEWS },
  newerIncarnations: {
    sources: [churn],
    plant() {
      patchMethod(Heartbeat, 'onNewerHeartbeat', (original) => {
        return function (this: Revived, row: number, heartbeat: number) {
          if (this.table.stateOf(row) !== REMOVED) original.call(this, row, heartbeat);
          else this.addNode(row, this.table.incarnation[row]!, heartbeat);
        };
      });
    },
  },
  conforms: { sources: VIEWS, options: () => ({ rule: 'unsuspected', node: 'n2' }) },
  detectionTime: {
    sources: VIEWS,
    options: (random) => ({ [random.pick(['first', 'all'])]: random.pick(['1s', '5s', '8s']) }),
  },
  disseminationTime: {
    sources: VIEWS,
    options: (random) => ({ atMost: random.pick(['10ms', '1s']) }),
  },
  falseSuspicions: { sources: VIEWS, options: (random) => ({ atMost: random.pick([0, 0, 3]) }) },
  messageLoad: { sources: VIEWS, options: (random) => ({ atMost: `${random.between(2, 4)}/s` }) },

  oneRingPerEpoch: {
    sources: [
      amid(ringChanges, (random) => [
        { at: '10ms', start: 'n5' },
        { at: '2s', removeOwner: { node: 'n4', by: 'n1' } },
        { at: random.pick(['2s', '2100ms']), removeOwner: { node: 'n3', by: 'n2' } },
      ]),
    ],
    plant() {
      patchMethod(Proposer, 'onPromise', (original) => {
        return function (this: { quorum: number }, ...promise): unknown {
          this.quorum = 1;
          return original.apply(this, promise);
        };
      });
    },
  },
  ringChangesFinish: { sources: [ringChanges, ringChanges, lastingFaults], options: within },

  availability: {
    sources: ANY_STORE,
    options: (random) => ({ atLeast: random.pick(['100%', '90%']) }),
  },
  recovers: {
    sources: [
      (random) => ({
        duration: '20s',
        cluster: { nodes: 3, membership: 'swim', replication: {}, cpu: { perMessage: '10ms' } },
        workload: { clients: 2, ratePerClient: '10/s', from: '1s', retries: random.pick([0, 3]) },
        faults: [
          { surge: { by: random.between(4, 10), for: '1s' } },
          { slow: { nodes: ['n1', 'n2'], by: random.between(4, 9), for: '2s' } },
        ]
          .filter(() => random.chance(70))
          .map((fault) => ({ at: `${random.between(4, 6)}s`, ...fault })),
      }),
    ],
    options: () => ({ within: '1s' }),
  },
  healthyQuorumServes: {
    sources: [production({ thinkTime: '2s', to: '17s' }, 18)],
    plant() {
      patchMethod(ClusterClient, 'submit', (original) => {
        return function (
          request,
          call: { operation?: string },
          timeout,
          done: (end: object) => void,
        ) {
          if (call.operation === 'read') original.call(this, request, call, timeout, done);
          else done({ ...failure('unknown', 'stale'), isAbandoned: false });
        };
      });
    },
  },
  healthyQuorumStaysFast: {
    sources: [production({ libraryClients: 0, thinkTime: '500ms', keys: 20, to: '17s' }, 18)],
    plant() {
      patchMethod(Dispatcher, 'submit', (original) => {
        return function (...call) {
          const { context } = this as unknown as { context: RequestContext };
          context.after(500, () => void original.apply(this, call));
        };
      });
    },
  },
  goesQuiet: {
    sources: [production({ thinkTime: '400ms', mix: { put: '100%' } }, 16)],
    options: () => ({ within: '3s' }),
    plant: () => jest.spyOn(HintedHandoff.prototype, 'onHeld').mockImplementation(),
  },
  outcome: {
    sources: [scriptedScenario, ...ANY_STORE],
    options: (random) => ({ operation: `op${random.between(1, 3)}`, is: 'ok' }),
  },

  replicated: { sources: [scriptedScenario, ...ANY_STORE], options: within },
  stabilizes: { sources: [withoutRebalancing] },
  replicasAgree: { sources: [scriptedScenario, ...ANY_STORE], options: within },
  linearizable: { sources: [...PLAIN, wild('atomic')] },
  acknowledgedWritesSurvive: { sources: PLAIN },
  noLostUpdates: { sources: [weak({ read: '50%', update: '25%', put: '25%' }), ...PLAIN] },
  deletesStayDeleted: { sources: PLAIN },
  readsAreMonotone: { sources: PLAIN },
  quorumsMeet: { sources: PLAIN },
  quorumsKeepAcknowledged: { sources: [...PLAIN, wild('atomic')] },
  oneVersionPerRequest: { sources: [WEAK, wild('quorums')] },
  readsWereWritten: {
    sources: PLAIN,
    plant() {
      patchMethod(Replica, 'get', (original) => {
        return function (key: string) {
          const record = original.call(this, key) as object | undefined;
          return record && { ...record, value: 'invented' };
        };
      });
    },
  },
  writesReachQuorum: {
    sources: PLAIN,
    plant() {
      patchMethod(Replica, 'store', () => () => undefined);
    },
  },
  versionsNeverFall: {
    sources: [WEAK, wild('quorums')],
    plant: () => jest.spyOn(LastWriteWins.prototype, 'adds').mockReturnValue(true),
  },
  storageKeepsAcknowledged: {
    sources: [amid(WEAK, powerFailure), amid(wild('quorums', 'atomic'), powerFailure)],
    plant() {
      patchMethod(WalStorage, 'perform', (original) => {
        return function (operations: readonly FileOperation[]): unknown {
          const unsynced = operations.filter(({ kind }) => kind !== 'fsync');
          return original.call(this, unsynced);
        };
      });
    },
  },
  damageIsNotHidden: {
    sources: [
      amid(production({ keys: 6, thinkTime: '400ms', to: '15s', libraryClients: 0 }, 16), () => [
        { at: '3s', disk: { nodes: ALL, rot: 'log', bytes: [20, 60] } },
        { at: '3s', crash: { nodes: ALL, restartAfter: '100ms' } },
      ]),
    ],
    plant() {
      patchMethod(IdentityRecord, 'markDataMissing', (original) => {
        return function (this: IdentityRecord) {
          this.isDamaged = false;
          original.call(this);
        };
      });
    },
  },
  lemmasHold: {
    sources: [production({ mix: { read: '40%', increment: '60%' } })],
    plant: ignorePromisedRecords,
  },
  locksAreExclusive: { sources: LOCKING, plant: ignorePromisedRecords },
  tokensNeverFall: {
    sources: LOCKING,
    plant: () =>
      jest.spyOn(ballot, 'tokenOf').mockImplementation(({ timestamp }) => String(timestamp % 1000)),
  },
  cacheCoherent: {
    sources: ['invalidate', 'ttl'].map((policy) =>
      production({
        cache: { policy, ttl: '5s' },
        mix: { read: '70%', put: '30%' },
        libraryClients: 2,
      }),
    ),
    plant() {
      patchMethod(ReadCache, 'drop', () => () => undefined);
    },
  },
} satisfies Partial<Record<CheckName, Recipe>>;

export type Check = keyof typeof RECIPES;

/** Returns a scenario that fails the check with this seed, unless every attempt passes. */
export function failingScenario(check: Check, seed: string): File | undefined {
  const { sources, options, plant }: Recipe = RECIPES[check];
  const random = new Choices(seed, check);
  plant?.();
  for (let i = 0; i < ATTEMPTS_MAX; i++) {
    const file = {
      ...varied(random.pick(sources)(random), random),
      expect: [options === undefined ? check : { [check]: options(random) }],
    };
    if (isValid(file) && resultOf(file, seed)?.verdict === 'fail') return file;
  }
  return undefined;
}

/** Gives some scenarios CPUs, and replaces some steps with kinds of fault that the sources lack. */
function varied(file: Document, random: Choices): File {
  const faults = (file['faults'] as Document[]).map((step, i) => ({
    ...(!('start' in step) && random.chance(25) ? faultNear(step, file, random) : step),
    id: `f${i + 1}`,
  }));
  const hasCpus = faults.some((step) => 'slow' in step) || random.chance(15);
  const cpus = hasCpus && { cpu: { perMessage: '1ms' } };
  return { ...file, cluster: { ...cpus, ...(file['cluster'] as Document) }, faults };
}
