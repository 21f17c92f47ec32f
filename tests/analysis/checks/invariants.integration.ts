/**
 * Mutation tests for the store's invariants. Each scenario runs once with the real protocol, which
 * must satisfy every invariant, and once with an injected bug, which must violate only the expected
 * ones.
 */

import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import type { FileOperation } from '../../../src/host/host';
import { WalStorage } from '../../../src/hash-table/storage/wal-storage';
import { Coordinator } from '../../../src/hash-table/requests/eventual/coordinator';
import { ExpiryScheduler } from '../../../src/hash-table/replica/expiry';
import * as quorum from '../../../src/hash-table/requests/quorum';
import type { Host } from '../../../src/host/host';
import type { LastWriteWins } from '../../../src/hash-table/conflicts/last-write-wins';
import type { StoredRecord } from '../../../src/host/stored-record';
import { ReplyCache } from '../../../src/hash-table/replica/reply-cache';
import { Replica } from '../../../src/hash-table/replica/replica';
import { ReplicaRequests } from '../../../src/hash-table/replica/replica-requests';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import type { ReplicaRequest } from '../../../src/hash-table/messages/store-messages';
import { RangeStreamer } from '../../../src/hash-table/streaming/range-streamer';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import type { Expectation } from '../../../src/scenario/model/expectation';
import type { ClientsOptions } from '../../../src/scenario/sections/clients';
import { patchMethod } from '../../support/patch-method';
import { sweep } from '../../support/trials';
import { BlockingRepairs } from '../../../src/hash-table/requests/eventual/blocking-repair';

const INVARIANTS = [
  'readsWereWritten',
  'writesReachQuorum',
  'replicasAgree',
  'readsAreMonotone',
  'deletesStayDeleted',
  'versionsNeverFall',
  'quorumsMeet',
  'quorumsKeepAcknowledged',
  'oneVersionPerRequest',
  'storageKeepsAcknowledged',
] as const;
type Invariant = (typeof INVARIANTS)[number];

const STORE: Partial<StoreOptions> = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  quorum: 'strict',
  clock: 'hybrid',
  readRepair: 'blocking',
  antiEntropy: { kind: 'full', everyTicks: 20 },
  operationTimeoutTicks: 40,
  offerRetryTicks: 10,
  graceTicks: 100_000,
};

const CLIENTS: ClientsOptions = {
  count: 3,
  loop: 'open',
  intervalTicks: 5,
  keys: { count: 2, distribution: 'uniform' },
  mix: { read: 0.5, update: 0.1, delete: 0.1, put: 0.3 },
  timeoutTicks: 60,
  retries: 3,
  backoffTicks: 5,
  firstTick: 40,
  lastTick: 400,
};

const ONE_KEY = { count: 1, distribution: 'uniform' } as const;
const MOSTLY_READ = { read: 0.8, update: 0, delete: 0, put: 0 };

function clients(changes: Partial<ClientsOptions>): NonNullable<ClusterOptions['workload']> {
  return { announcements: [], operations: [], clients: { ...CLIENTS, ...changes } };
}

/** n3 loses power mid-run, along with its unsynced writes. */
const POWER_LOSS: FaultStep = {
  id: 'power',
  at: 150,
  crash: { nodes: [3] },
  restartAfter: 60,
  unsynced: 'lost',
};

type Changes = Omit<Partial<ClusterOptions>, 'store'> & { readonly store?: Partial<StoreOptions> };

/** Three replicas on a static ring, each with a WAL. */
function settingOf({ store = {}, ...changes }: Changes = {}) {
  const { workload = clients({}) } = changes;
  // A coordinator gives each retry a new version.
  const hasOneStamp = 'clients' in workload && workload.clients.stamp === 'client';
  const checks = INVARIANTS.filter((check) => hasOneStamp || check !== 'oneVersionPerRequest');
  return cluster({
    nodes: 3,
    durationTicks: 1000,
    store: { ...STORE, ...store },
    ring: { policy: 'operator', hash: 'murmur3', tokens: 8 },
    storage: { kind: 'log', fsync: 'always' },
    network: { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 3 } },
    workload,
    faults: [POWER_LOSS],
    ...changes,
    expect: checks.map((check): Expectation => ({ check })),
  });
}

/** Returns the invariants that a run violates. */
function broken(changes: Changes | undefined, seed: string): string[] {
  const { expected } = runAsWritten(settingOf(changes), { seed });
  return expected.flatMap(({ verdict: { check, verdict } }) => (verdict === 'fail' ? check : []));
}

afterEach(() => {
  jest.restoreAllMocks();
});

/** Delays some messages, so that writes stay in flight for a long time. */
const SLOW: Changes = {
  network: {
    delay: {
      distribution: 'tail',
      minTicks: 1,
      maxTicks: 2,
      slowShare: 0.3,
      slowTicks: 30,
    },
  },
};

/** With many keys, a lost write is unlikely to be masked by a later one. */
const MANY_KEYS: Partial<ClientsOptions> = {
  count: 6,
  intervalTicks: 2,
  keys: { count: 150, distribution: 'uniform' },
  // Each retry gets a new version, and a joining node has no record of earlier attempts.
  retries: 0,
};

/** n4 joins the ring during writes. It must finish streaming before it counts toward quorums. */
const NEWCOMER: Changes = {
  nodes: 4,
  later: [4],
  store: { antiEntropy: { kind: 'full', everyTicks: 100 } },
  network: {
    ...SLOW.network,
    loss: { probability: 0.25, firstTick: 40, lastTick: 400 },
  },
  ring: {
    policy: 'operator',
    hash: 'murmur3',
    tokens: 8,
    pending: 'slot',
    streamFrom: 'replaced',
    epochCheck: 'on',
  },
  workload: clients({ ...MANY_KEYS, mix: { ...MOSTLY_READ, read: 0.5, put: 0.5 } }),
  faults: [
    { id: 'n4 starts', at: 50, start: { nodes: [4] } },
    { id: 'n4 comes', at: 150, addOwner: 4 },
  ],
};

interface Bend {
  readonly breaks: Invariant;
  readonly where: string;
  readonly bend: () => void;
  /** Scenario overrides for both the correct and the buggy run. */
  readonly changes?: Changes;
  /** Other invariants that the bug necessarily violates. */
  readonly also?: readonly Invariant[];
  /** A seed with which the bug violates all of these invariants; by default, 1. */
  readonly seed?: string;
}

function skipStreaming(): void {
  patchMethod(RangeStreamer, 'begin', () => {
    return function ({ name }: RingVersion) {
      // eslint-disable-next-line @typescript-eslint/no-unsafe-call, @typescript-eslint/no-unsafe-member-access -- private
      this.view.streamed(name);
    };
  });
}

const BENDS: readonly Bend[] = [
  {
    breaks: 'readsWereWritten',
    where: 'a replica returns a fabricated value',
    // No deletes: a fabricated value would also violate deletesStayDeleted.
    changes: { workload: clients({ mix: { ...MOSTLY_READ, put: 0.2 } }) },
    bend: () => {
      patchMethod(ReplicaRequests, 'reply', (original) => {
        return function (
          asker,
          request,
          reason,
          record: StoredRecord | undefined,
          before: unknown,
        ) {
          const isFound = (request as ReplicaRequest).operation === 'read' && record !== undefined;
          const returned = isFound ? { ...record, value: 'invented' } : record;
          original.call(this, asker, request, reason, returned, before);
        };
      });
    },
  },
  {
    breaks: 'writesReachQuorum',
    where: 'a coordinator waits for only two of W=3 acknowledgments',
    changes: { store: { writeQuorum: 3 } },
    bend: () => {
      const original = quorum.quorumOf;
      jest.spyOn(quorum, 'quorumOf').mockImplementation((...args) => {
        const [ring, key, replicas, asked, required, rules] = args;
        // Only reads set `countHints`, so this affects only writes.
        const needed = rules.countHints ? required : required - 1;
        return original(ring, key, replicas, asked, needed, rules);
      });
    },
  },
  {
    breaks: 'replicasAgree',
    where: 'copies are not stored',
    changes: { workload: clients({ keys: { count: 40, distribution: 'uniform' } }) },
    bend: () => {
      patchMethod(Replica, 'onCopy', () => () => undefined);
    },
  },
  {
    breaks: 'readsAreMonotone',
    where: 'a read does not wait for read repair',
    seed: '5',
    changes: {
      ...SLOW,
      workload: clients({ count: 8, keys: ONE_KEY, mix: { ...MOSTLY_READ, put: 0.2 } }),
    },
    bend: () => {
      patchMethod(
        BlockingRepairs,
        'begin',
        () => (_call, _record, done: (isRepaired: boolean) => void) => {
          done(true);
        },
      );
    },
  },
  {
    breaks: 'deletesStayDeleted',
    where: 'tombstones are purged immediately',
    seed: '4',
    changes: {
      store: { forgetUnheard: true },
      workload: clients({ mix: { ...MOSTLY_READ, put: 0.15, delete: 0.05 } }),
    },
    bend: () => {
      patchMethod(ExpiryScheduler, 'isOlderThanGrace', () => () => true);
      patchMethod(Replica, 'mayHavePurged', () => () => false);
      patchMethod(
        ExpiryScheduler,
        'deadlineOf',
        () =>
          ({ deleted }: StoredRecord) =>
            deleted ? 0 : undefined,
      );
    },
    also: ['quorumsKeepAcknowledged', 'readsAreMonotone'],
  },
  {
    breaks: 'versionsNeverFall',
    where: 'a replica overwrites newer versions with older ones',
    changes: {
      store: { readQuorum: 3, writeQuorum: 3 },
      network: { ...SLOW.network, duplicate: 0.3 },
    },
    bend: () => {
      patchMethod(Replica, 'onRecovered', (original) => {
        return function (this: { host: Host; conflicts: LastWriteWins }) {
          if (this.host.self === 2) this.conflicts.adds = () => true;
          original.call(this);
        };
      });
    },
  },
  {
    breaks: 'quorumsMeet',
    where: 'a coordinator completes a read after one reply instead of R',
    seed: '2',
    changes: { ...SLOW, workload: clients({ mix: { ...MOSTLY_READ, put: 0.2 } }) },
    bend: () => {
      const original = quorum.quorumOf;
      jest.spyOn(quorum, 'quorumOf').mockImplementation((...args) => {
        const [ring, key, replicas, asked, required, rules] = args;
        const needed = rules.countHints ? 1 : required;
        return original(ring, key, replicas, asked, needed, rules);
      });
    },
    also: ['readsAreMonotone'],
  },
  {
    breaks: 'quorumsMeet',
    where: 'a joining node skips streaming',
    changes: NEWCOMER,
    bend: skipStreaming,
    also: ['quorumsKeepAcknowledged', 'readsAreMonotone'],
    seed: '2',
  },
  {
    breaks: 'quorumsKeepAcknowledged',
    where: 'a joining node skips streaming and there are no reads',
    changes: {
      ...NEWCOMER,
      workload: clients({ ...MANY_KEYS, mix: { ...MOSTLY_READ, read: 0, put: 1 } }),
    },
    bend: skipStreaming,
  },
  {
    breaks: 'oneVersionPerRequest',
    where: 'a coordinator replaces a client-supplied version',
    changes: {
      ...SLOW,
      faults: [],
      workload: clients({ count: 1, loop: 'closed', stamp: 'client', timeoutTicks: 15 }),
    },
    bend: () => {
      patchMethod(Coordinator, 'contentsOf', (original) => {
        return function (operation: object) {
          return original.call(this, { ...operation, options: undefined }) as unknown;
        };
      });
      patchMethod(ReplyCache, 'get', () => () => undefined);
    },
  },
  {
    breaks: 'storageKeepsAcknowledged',
    where: 'storage acknowledges writes without fsync',
    bend: () => {
      patchMethod(WalStorage, 'perform', (original) => {
        return function (operations: readonly FileOperation[]) {
          const unsynced = operations.filter(({ kind }) => kind !== 'fsync');
          return original.call(this, unsynced) as unknown;
        };
      });
    },
  },
];

const SEEDS = ['1', '2', '3', '4', '5', '6'];

describe.each(BENDS)(
  '$breaks: $where',
  ({ breaks, bend: bent, changes, also = [], seed: pinned = '1' }) => {
    const seeds = sweep(
      [pinned],
      SEEDS.filter((seed) => seed !== pinned),
    );

    test('all invariants hold without the bug', () => {
      expect(seeds.map((seed) => broken(changes, seed))).toEqual(seeds.map(() => []));
    });

    test('the bug violates only the expected invariants', () => {
      bent();
      const found = seeds.map((seed) => broken(changes, seed));
      expect(new Set(found.flat())).toEqual(new Set([breaks, ...also]));
    });
  },
);
