import { cluster } from '../../../src/scenario/builder/cluster';

/** A short scenario whose settings guarantee that no acknowledged write is lost. */
export const SAFE = cluster({
  name: 'safe',
  nodes: 5,
  durationTicks: 800,
  tickMicros: 1000,
  store: {
    replicas: 3,
    readQuorum: 2,
    writeQuorum: 2,
    quorum: 'strict',
    clock: 'hybrid',
    readRepair: 'blocking',
    antiEntropy: { kind: 'merkle', everyTicks: 30 },
    operationTimeoutTicks: 30,
    offerRetryTicks: 10,
  },
  storage: { kind: 'log', fsync: 'always' },
  ring: {
    policy: 'operator',
    hash: 'murmur3',
    tokens: 16,
    pending: 'slot',
    streamFrom: 'replaced',
    epochCheck: 'on',
  },
  network: { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 3 } },
  workload: {
    announcements: [],
    operations: [],
    clients: {
      count: 3,
      loop: 'open',
      intervalTicks: 6,
      timeoutTicks: 50,
      retries: 3,
      keys: { count: 6, distribution: 'uniform' },
      mix: { read: 0.5, update: 0.2, put: 0.2, delete: 0.1 },
      backoffTicks: 5,
      firstTick: 60,
      lastTick: 799,
      stamp: 'client',
    },
  },
});
