/** `ReplicaTracker` sees only events. Its state must match what the nodes actually store. */

import '../../../src/jest';
import { busyScenario, RETRYING_CLIENTS, replicaSnapshots } from '../support/replica-snapshots';
import { scaledTrials, sweep } from '../../support/trials';
import { scenarioOf, SHIPPED_TWINS, SHIPPED_YAML } from '../../support/yaml-files';
import type { ClusterOptions } from '../../../src/scenario/builder/cluster';

const LOSS = { probability: 0.1, firstTick: 20, lastTick: 400 };
const JITTER = { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 6 } } as const;

/** Enables every repair mechanism, with short TTLs and a short tombstone grace period. */
const REPAIR_AND_EXPIRY: Partial<ClusterOptions> = {
  store: {
    quorum: 'sloppy',
    readRepair: 'async',
    graceTicks: 40,
    hints: { windowTicks: 60, countTowardW: true },
  },
  workload: {
    announcements: [],
    operations: [],
    clients: {
      ...RETRYING_CLIENTS,
      mix: { read: 0.3, update: 0.2, delete: 0.2, put: 0.3 },
      ttlTicks: 25,
    },
  },
};

const CONDITIONS: readonly (readonly [string, Partial<ClusterOptions>])[] = [
  ['nodes fail', {}],
  ['disks are slow', { disk: { latencyTicks: 3 } }],
  ['disks are small', { disk: { maxRecords: 3 } }],
  ['messages are lost', { network: { loss: LOSS } }],
  ['messages are delayed, duplicated and reordered', { network: { ...JITTER, duplicate: 0.2 } }],
  [
    'the ring is operator-managed and messages are lost',
    { ring: 'operator', network: { loss: LOSS } },
  ],
  [
    'disks are slow and messages are delayed and lost',
    { disk: { latencyTicks: 2 }, network: { ...JITTER, loss: LOSS } },
  ],
  ['replicas are repaired and values expire', REPAIR_AND_EXPIRY],
  [
    'replicas are repaired, values expire and messages are lost',
    { ...REPAIR_AND_EXPIRY, network: { loss: LOSS } },
  ],
];

describe.each(CONDITIONS)('when %s', (_, options) => {
  test.seeds(scaledTrials(30, 2))("the tracker matches every node's storage", ({ seed }) => {
    let copies = 0;
    for (const { told, stored } of replicaSnapshots(busyScenario(seed, options), seed, 7)) {
      expect(told).toEqual(stored);
      for (const records of Object.values(stored)) copies += Object.keys(records).length;
    }
    expect(copies).toBeGreaterThan(100);
  });
});

const WITH_STORE = [...SHIPPED_YAML, ...SHIPPED_TWINS].filter(
  ([, text]) => scenarioOf(text).cluster.store !== undefined,
);
const PINNED = /^(atomic|production-lsm|vector-clocks|wiped-disk)\.yaml$/;
const FILES = sweep(
  WITH_STORE.filter(([name]) => PINNED.test(name)),
  WITH_STORE.filter(([name]) => !PINNED.test(name)),
);

test.each(FILES)("the tracker matches every node's storage at the end of %s", (_, text) => {
  const { told, stored } = [...replicaSnapshots(scenarioOf(text, '3'), '3', Infinity)].at(-1)!;
  expect(told).toEqual(stored);
  expect(Object.values(stored).some((records) => Object.keys(records).length > 0)).toBe(true);
});
