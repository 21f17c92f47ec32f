/**
 * The invariants of a store (I1-I4, I6-I10), each in a run in which all of them hold, and in the same run
 * of a protocol that is bent in one place: there the one fails that names it, and no other.
 */

import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { runScenario } from '../../../src/experiment/run-scenario';
import type { RingVersion } from '../../../src/node/ring/ring-version';
import type { FileOperation } from '../../../src/node/host';
import { WalStorage } from '../../../src/node/storage/wal-storage';
import { Coordinator } from '../../../src/node/store/coordinator/coordinator';
import { ExpiryScheduler } from '../../../src/node/store/replica/expiry';
import * as quorum from '../../../src/node/store/coordinator/quorum';
import { type ReceivedReply, newestFound } from '../../../src/node/store/coordinator/read-repair';
import type { StoredRecord, Version } from '../../../src/node/store/record';
import { ReplyCache } from '../../../src/node/store/replica/reply-cache';
import { Replica } from '../../../src/node/store/replica/replica';
import type { StoreOptions } from '../../../src/node/store/store';
import type { ReplicaRequest } from '../../../src/node/store/messages';
import { RangeStreamer } from '../../../src/node/store/streaming/range-streamer';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import type { Expectation } from '../../../src/scenario/model/expectation';
import type { ClientsOptions } from '../../../src/scenario/parts/clients';
import { bend } from '../../support/bend';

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

/** n3 loses power in between, and what it had not synced. */
const POWER_LOSS: FaultStep = {
  id: 'power',
  at: 150,
  crash: { nodes: [3] },
  restartAfter: 60,
  unsynced: 'lost',
};

type Changes = Omit<Partial<ClusterOptions>, 'store'> & { readonly store?: Partial<StoreOptions> };

/** Three nodes, all of them replicas on a static ring, with logs. */
function settingOf({ store = {}, ...changes }: Changes = {}) {
  return cluster({
    nodes: 3,
    durationTicks: 1000,
    store: { ...STORE, ...store },
    ring: { policy: 'operator', hash: 'murmur3', tokens: 8 },
    storage: { kind: 'log', fsync: 'always' },
    network: { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 3 } },
    workload: clients({}),
    faults: [POWER_LOSS],
    ...changes,
    expect: INVARIANTS.map((check): Expectation => ({ check })),
  });
}

/** The invariants that a run does not keep. */
function broken(changes: Changes | undefined, seed: string): string[] {
  const { expected } = runScenario(settingOf(changes), { seed });
  return expected.flatMap(({ verdict: { check, verdict } }) => (verdict === 'fail' ? check : []));
}

afterEach(() => {
  jest.restoreAllMocks();
});

/** Slow messages, so that writes are under way for long. */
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

/** What two replicas lack nobody else writes soon. */
const MANY_KEYS: Partial<ClientsOptions> = {
  count: 6,
  intervalTicks: 2,
  keys: { count: 150, distribution: 'uniform' },
  // Coordinators stamp each attempt anew, and a newcomer does not remember those before.
  retries: 0,
};

/** n4 comes to be an owner while clients write: what it takes from another it has to have before it counts. */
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
  /** What of the run is otherwise, bent or not. */
  readonly changes?: Changes;
  /** What cannot but fail as well. */
  readonly also?: readonly Invariant[];
}

function saysThatItHasAll(): void {
  bend(RangeStreamer, 'begin', () => {
    return function ({ name }: RingVersion) {
      // eslint-disable-next-line @typescript-eslint/no-unsafe-call, @typescript-eslint/no-unsafe-member-access -- private
      this.view.streamed(name);
    };
  });
}

const BENDS: readonly Bend[] = [
  {
    breaks: 'readsWereWritten',
    where: 'a replica answers reads with a value of its own',
    // Of a key that was deleted such a value is there after all.
    changes: { workload: clients({ mix: { ...MOSTLY_READ, put: 0.2 } }) },
    bend: () => {
      bend(Replica, 'reply', (original) => {
        return function (
          asker,
          request,
          reason,
          record: StoredRecord | undefined,
          before: unknown,
        ) {
          const isFound = (request as ReplicaRequest).operation === 'read' && record !== undefined;
          const told = isFound ? { ...record, value: 'invented' } : record;
          original.call(this, asker, request, reason, told, before);
        };
      });
    },
  },
  {
    breaks: 'writesReachQuorum',
    where: 'a coordinator counts one acknowledgement less than W, which is 3',
    changes: { store: { writeQuorum: 3 } },
    bend: () => {
      const original = quorum.quorumOf;
      jest.spyOn(quorum, 'quorumOf').mockImplementation((...args) => {
        const [ring, key, replicas, asked, required, rules] = args;
        // Of reads whoever stands in for a replica counts, too.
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
      bend(Replica, 'onCopy', () => () => undefined);
    },
  },
  {
    breaks: 'readsAreMonotone',
    where: 'a read does not wait for its repair',
    changes: {
      ...SLOW,
      workload: clients({ count: 8, keys: ONE_KEY, mix: { ...MOSTLY_READ, put: 0.2 } }),
    },
    bend: () => {
      bend(Coordinator, 'startBlockingRepair', () => {
        return function (progress: { answers: readonly ReceivedReply[] }) {
          // eslint-disable-next-line @typescript-eslint/no-unsafe-call, @typescript-eslint/no-unsafe-member-access -- private
          this.endRead(progress, newestFound(progress.answers));
        };
      });
    },
  },
  {
    breaks: 'deletesStayDeleted',
    where: 'tombstones are forgotten at once',
    changes: {
      store: { forgetUnheard: true },
      workload: clients({ mix: { ...MOSTLY_READ, put: 0.15, delete: 0.05 } }),
    },
    bend: () => {
      bend(
        ExpiryScheduler,
        'isOver',
        () =>
          ({ deleted }: StoredRecord) =>
            deleted,
      );
      bend(
        ExpiryScheduler,
        'endOf',
        () =>
          ({ deleted }: StoredRecord) =>
            deleted ? 0 : undefined,
      );
    },
    also: ['quorumsKeepAcknowledged'],
  },
  {
    breaks: 'versionsNeverFall',
    where: 'one replica takes whatever copy comes for the newest',
    changes: {
      store: { readQuorum: 3, writeQuorum: 3 },
      network: { ...SLOW.network, duplicate: 0.3 },
    },
    bend: () => {
      bend(Replica, 'wins', (original) => {
        return function (...args) {
          // eslint-disable-next-line @typescript-eslint/no-unsafe-member-access -- private
          return this.host.self === 2 || (original.apply(this, args) as boolean);
        };
      });
    },
  },
  {
    breaks: 'quorumsMeet',
    where: 'a coordinator takes the first answer for R of them',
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
    where: 'a newcomer to the ring says that it has all before it has',
    changes: NEWCOMER,
    bend: saysThatItHasAll,
    also: ['quorumsKeepAcknowledged'],
  },
  {
    breaks: 'quorumsKeepAcknowledged',
    where: 'it does so, and nobody reads',
    changes: {
      ...NEWCOMER,
      workload: clients({ ...MANY_KEYS, mix: { ...MOSTLY_READ, read: 0, put: 1 } }),
    },
    bend: saysThatItHasAll,
  },
  {
    breaks: 'oneVersionPerRequest',
    where: 'a coordinator stamps anew what its client has stamped',
    changes: {
      ...SLOW,
      faults: [],
      workload: clients({ count: 1, loop: 'closed', stamp: 'client', timeoutTicks: 15 }),
    },
    bend: () => {
      bend(Coordinator, 'versionFor', () => {
        return function () {
          // eslint-disable-next-line @typescript-eslint/no-unsafe-call, @typescript-eslint/no-unsafe-member-access -- private
          return this.clock.stamp() as Version;
        };
      });
      bend(ReplyCache, 'get', () => () => undefined);
    },
  },
  {
    breaks: 'storageKeepsAcknowledged',
    where: 'storage acknowledges what it has not synced',
    bend: () => {
      bend(WalStorage, 'run', (original) => {
        return function (operations: readonly FileOperation[], then: unknown) {
          const unsynced = operations.filter(({ kind }) => kind !== 'fsync');
          original.call(this, unsynced, then);
        };
      });
    },
  },
];

const SEEDS = ['1', '2', '3', '4', '5', '6'];

describe.each(BENDS)('$breaks, where $where', ({ breaks, bend: bent, changes, also = [] }) => {
  test('all invariants hold', () => {
    expect(SEEDS.map((seed) => broken(changes, seed))).toEqual(SEEDS.map(() => []));
  });

  test('bent so, it does not, and the others do', () => {
    bent();
    const found = SEEDS.map((seed) => broken(changes, seed));
    expect(new Set(found.flat())).toEqual(new Set([breaks, ...also]));
  });
});
