/** For each key of the built-in cluster, two values and a scenario in which they should differ. */

/** Values by the paths of their keys. `undefined` removes a key. */
export type Settings = Readonly<Record<string, unknown>>;

export interface Probe {
  /** The value to try, and the one to compare it with, if that is not the scenario's own. */
  readonly values: readonly [tried: unknown, reference?: unknown];
  /** Each is tried on its own. */
  readonly settings: readonly Settings[];
}

const M = 'cluster.membership';
const R = 'cluster.replication';
const W = 'workload';

export const CONTEXTS: Readonly<Record<string, Settings>> = {
  'the default ring': {},
  '`ring: auto`': { 'cluster.ring.policy': 'auto' },
  '`coordinator: client`': { 'cluster.coordinator': 'client' },
  'the production preset': { 'cluster.preset': 'production', 'cluster.ring.tokens': 2 },
};

const SWIM = {
  protocol: 'lifeguard',
  probeInterval: '40ms',
  probeTimeout: '15ms',
  gossipInterval: '30ms',
  joinRetry: '30ms',
  healInterval: '50ms',
  suspicionMaxTimeoutMult: 1,
};

/** A short run with enough trouble to reach most of the code. A production cluster forms in 300 ms. */
export const BASE: Settings = {
  duration: '1400ms',
  cluster: { nodes: 4, membership: SWIM, replication: { timeout: '60ms', offerRetry: '40ms' } },
  network: { latency: { distribution: 'uniform', min: '1ms', max: '3ms' } },
  workload: {
    clients: 2,
    ratePerClient: '30/s',
    from: '300ms',
    keys: { count: 5 },
    mix: { read: '40%', put: '40%', delete: '20%' },
    timeout: '80ms',
    backoff: '5ms',
  },
  faults: [
    { at: '450ms', link: { loss: '25%', duplicate: '20%', for: '300ms' } },
    { at: '550ms', crash: { nodes: 'n2', restartAfter: '700ms' } },
  ],
};

const HEARTBEAT = {
  [M]: { protocol: 'heartbeat', period: '20ms', fail: '80ms', remove: '160ms', joinRetry: '30ms' },
};
const PHI = { [M]: { protocol: 'phi', period: '20ms', threshold: 2, remove: '100ms' } };
const NORMAL = { ...PHI, [`${M}.distribution`]: 'normal', [`${M}.pause`]: '0s' };
const NO_GOSSIP = { [`${M}.gossipInterval`]: '0s' };
const NO_STORE = { [R]: undefined, [W]: undefined };
const ONE_REPLICA = { [`${R}.n`]: 1, [`${R}.r`]: 1, [`${R}.w`]: 1, 'cluster.ring.pending': 'none' };
const FEW_WRITES = { [`${R}.hints`]: 'none', [`${W}.mix`]: { read: '70%', put: '30%' } };
const HINTS = { [`${R}.hints.window`]: '10s' };
const SYNC = { [`${R}.antiEntropy.every`]: '100ms' };
const GRACE = { [`${R}.tombstoneGrace`]: '200ms' };
const VECTOR = { [`${R}.clock`]: 'vector' };
const LOG = { 'cluster.storage.kind': 'log' };
const LSM = { 'cluster.storage.kind': 'lsm' };
const BATCH = { ...LOG, 'cluster.storage.fsync': 'batch' };
const SNAPSHOTS = { ...LOG, 'cluster.storage.snapshotEvery': 3 };
const CPU = { 'cluster.cpu.perMessage': '1ms' };
const ZONES = { 'cluster.zones': 2 };
const LOSS = { 'network.loss.probability': '10%' };
const LIBRARY = { [`${W}.libraryClients`]: 2 };
const SKEW = { faults: [{ at: '400ms', clock: { nodes: ['n1', 'c1'], step: '2s' } }] };
const MOVE = { faults: [{ at: '650ms', removeOwner: 'n1' }], [`${W}.keys.count`]: 30 };
const FULL_DISK = { faults: [{ at: '550ms', disk: { nodes: ['n1', 'n2', 'n3'], full: true } }] };
const ATOMIC = {
  [`${R}.clock`]: 'hybrid',
  [`${R}.atomic`]: true,
  'cluster.ring.pending': 'slot',
  'cluster.ring.streamFrom': 'replaced',
  'cluster.ring.epochCheck': 'on',
};

const cache = (policy: string, prefetch?: string): Settings => ({
  ...LIBRARY,
  [`${W}.cache`]: { policy, prefetch },
  [`${W}.mix`]: { read: '90%', put: '10%' },
});

/** The paths under `operations` refer to its first item. */
const scripted = (first: object = {}): Settings => ({
  [W]: {
    operations: [
      { at: '430ms', operation: 'put', key: 'k', value: 'b', ...first },
      { at: '390ms', operation: 'put', key: 'k', value: 'a' },
      { at: '410ms', operation: 'read', key: 'k', id: 'read' },
    ],
    announcements: [{ at: '260ms', lines: ['a'] }],
  },
});

function probe(value: unknown, ...settings: Settings[]): Probe {
  return { values: [value], settings: settings.length === 0 ? [{}] : settings };
}

function pair(values: readonly [unknown, unknown], ...settings: Settings[]): Probe {
  return { ...probe(undefined, ...settings), values };
}

function under(path: string, probes: Record<string, Probe>): Record<string, Probe> {
  return Object.fromEntries(Object.entries(probes).map(([key, each]) => [`${path}.${key}`, each]));
}

function latencyProbes(path: string, more: Settings): Record<string, Probe> {
  const using = (latency: object) => ({ ...more, [path]: latency });
  const tail = using({
    distribution: 'tail',
    min: '1ms',
    max: '3ms',
    slowShare: '9%',
    slow: '9ms',
  });
  const exponential = using({ distribution: 'exponential', floor: '1ms', mean: '3ms' });
  return under(path, {
    distribution: probe('uniform', tail),
    delay: probe('2ms', using({ distribution: 'constant', delay: '1ms' })),
    min: probe('2ms', tail),
    max: probe('5ms', tail),
    slowShare: probe('50%', tail),
    slow: probe('20ms', tail),
    floor: probe('2ms', exponential),
    mean: probe('5ms', exponential),
  });
}

export const PROBES: Readonly<Record<string, Probe>> = {
  ...under('cluster', {
    nodes: probe(5),
    preset: pair(['production', undefined]),
    parameters: probe({}),
    start: probe('converged'),
    starts: probe(
      { nodes: 9, in: '1ms' },
      { 'cluster.start': 'converged' },
      { 'cluster.nodes': 5 },
    ),
    'starts.nodes': probe(2, { 'cluster.starts': { nodes: 1, in: '5ms' } }),
    'starts.in': probe('9ms', { 'cluster.starts': { nodes: 1, in: '5ms' } }),
    later: probe(['n4']),
    zones: probe(
      { a: ['n1', 'n2', 'n3'], b: ['n4'] },
      { [`${W}.keys.count`]: 50, 'cluster.ring.hash': 'murmur3' },
    ),
    coordinator: probe('server'),
    'cpu.perMessage': probe('1ms'),
    'cpu.perKilobyte': probe('9ms', CPU),
    'cpu.queue': probe(1, CPU),
    'cpu.membershipFirst': probe(true, CPU, { ...CPU, ...NO_STORE }),
    knobs: probe({ walChangesPerCommit: 1, recoveryEntriesPerBatch: 1 }, LOG),
    order: probe('falling'),
    ring: probe({ hash: 'murmur3', tokens: 3 }, {}, NO_STORE),
    'redis.scripting': probe(false, {}, { [`${W}.mix`]: { script: '100%' } }),
    'redis.multiKeyTransactions': probe(
      true,
      {},
      { [`${W}.mix`]: { transaction: '100%' }, duration: '500ms', faults: [] },
    ),
  }),
  ...under(M, {
    protocol: probe('swim', { [`${M}.gossipNodes`]: 3 }),
    preset: probe('serf-local', {}, { [M]: { protocol: 'swim' } }),
    introducers: probe(['n3'], {}, { faults: [{ at: '300ms', crash: 'introducers' }] }),
    period: probe('30ms', HEARTBEAT, PHI),
    fail: probe('40ms', HEARTBEAT),
    remove: probe('90ms', HEARTBEAT, PHI),
    joinRetry: probe('1ms', {}, HEARTBEAT, PHI),
    fanOut: probe('all', {
      ...HEARTBEAT,
      [`${M}.fail`]: '1s',
      [`${M}.remove`]: '9s',
      'cluster.nodes': 9,
      faults: [],
    }),
    incarnations: probe('forgotten', HEARTBEAT),
    heal: probe(false),
    distribution: probe('normal', PHI),
    threshold: probe(1, PHI),
    window: probe(2, PHI),
    pullInterval: probe('700ms', PHI),
    minDeviation: probe('5ms', PHI, NORMAL),
    pause: probe('100ms', PHI, NORMAL),
    probeInterval: probe('50ms'),
    probeTimeout: probe('20ms'),
    indirectChecks: probe(1),
    retransmitMult: probe(1),
    suspicionMult: probe(2),
    suspicionMaxTimeoutMult: probe(6),
    awarenessMax: probe(1, { 'network.loss': '20%' }),
    nacks: probe(false, {}, { [`${M}.indirectChecks`]: 0 }),
    buddy: probe(false),
    reliablePing: probe('0s'),
    gossipInterval: probe('20ms'),
    gossipNodes: probe(1, {}, NO_GOSSIP),
    gossipToTheDead: probe('0s', {}, NO_GOSSIP),
    pushPullInterval: probe('50ms'),
    healInterval: probe('20ms'),
    healLimit: probe('1ms', {}, { [`${M}.heal`]: false }),
    wire: probe('own'),
  }),
  ...under(R, {
    n: probe(2),
    r: probe(3),
    w: probe(3),
    timeout: probe('30ms'),
    offerRetry: probe('10ms', GRACE),
    streamThroughput: probe('100B', HINTS),
    quorum: probe('sloppy', HINTS),
    startsSmall: pair([false, true], { 'cluster.later': ['n2', 'n3', 'n4'], faults: [] }),
    readRepair: pair(['async', 'none'], FEW_WRITES, ONE_REPLICA),
    readFrom: pair(['quorum', 'all'], {}, { [`${R}.r`]: 3 }),
    'hints.window': probe('1ms', HINTS),
    'hints.countTowardW': probe(true, { ...HINTS, [`${R}.quorum`]: 'sloppy', [`${R}.w`]: 3 }),
    'antiEntropy.kind': probe('full', SYNC, { ...SYNC, ...ONE_REPLICA }),
    'antiEntropy.every': probe('50ms', SYNC),
    clock: pair(['hybrid', 'wall'], SKEW),
    atomic: probe(false, ATOMIC),
    maxSiblings: probe(1, VECTOR),
    maxClockOffset: probe('100ms', SKEW, { ...SKEW, ...VECTOR }),
    clockGuard: pair([true, false], { [`${R}.maxClockOffset`]: '100ms' }),
    ties: probe('arrival', {
      [W]: {
        operations: ['n1', 'n2', 'n3', 'n4'].map((value) => ({
          at: '400ms',
          operation: 'put',
          key: 'k',
          value,
          coordinator: value,
        })),
      },
    }),
    tombstoneGrace: probe('100ms'),
    tombstoneRetention: probe('5s', { ...ATOMIC, ...GRACE }),
    maxMemory: probe('200B', {}, LSM),
    forgetUnheard: probe(
      true,
      { [`${R}.tombstoneGrace`]: '100ms' },
      { 'cluster.preset': undefined, 'cluster.ring.tokens': 1 },
    ),
    dedupe: probe(false, { 'network.duplicate': '50%' }),
    rebalance: probe(
      false,
      { ...MOVE, 'cluster.ring.pending': 'none' },
      { 'cluster.ring.policy': 'auto' },
    ),
  }),
  ...under('cluster.storage', {
    kind: probe('lsm'),
    fsync: probe('never', LOG, LSM),
    batchTime: probe('3ms', BATCH),
    batchRecords: probe(1, BATCH),
    checksum: probe(false, {
      ...LOG,
      faults: [
        { at: '500ms', disk: { nodes: 'n1', rot: 'log' } },
        { at: '510ms', crash: { nodes: 'n1', restartAfter: '9ms' } },
      ],
    }),
    snapshotEvery: probe(3, LOG, LSM),
    renameBeforeTruncate: probe(false, {
      ...SNAPSHOTS,
      'disk.latency': '2ms',
      faults: [
        {
          when: 'snapshotBegun',
          after: '8ms',
          times: 9,
          crash: { nodes: ['n1', 'n2'], restartAfter: '9ms' },
        },
      ],
    }),
  }),
  ...under('cluster.ring', {
    preset: probe('dstore', { 'cluster.ring.tokens': undefined }),
    policy: pair(['auto', 'operator']),
    hash: pair(['murmur3', 'course'], { 'cluster.ring.tokens': 1 }),
    tokens: probe(3, { 'cluster.ring.hash': 'murmur3' }),
    // n8 and n34 have the same token.
    ties: probe('arrival', {
      ...ONE_REPLICA,
      'cluster.nodes': 34,
      'cluster.later': Array.from({ length: 32 }, (_, i) => `n${i + 2}`),
      'cluster.ring.hash': 'course',
      'cluster.ring.tokens': 1,
      [`${W}.keys.count`]: 50,
      faults: [
        { at: '350ms', start: 'n8' },
        { at: '550ms', addOwner: 'n8' },
      ],
    }),
    pending: probe('inflate', MOVE),
    streamFrom: pair(['replaced', 'any'], MOVE, { ...MOVE, 'cluster.ring.pending': 'slot' }),
    epochCheck: pair(['on', 'off']),
  }),
  ...latencyProbes('network.latency', {}),
  ...latencyProbes('network.zoneLatency', ZONES),
  ...under('network', {
    zoneLatency: probe('5ms', ZONES, { 'cluster.zones': 1 }),
    'zoneLatency.roundTrip': probe({ a: { b: '9ms' } }, ZONES),
    'zoneLatency.oneWay': probe({ a: { b: '5ms' } }, ZONES),
    'loss.probability': probe('10%'),
    'loss.from': probe('100ms', LOSS),
    'loss.to': probe('50ms', LOSS),
    selfMessages: probe('local', {}, MOVE, NO_STORE),
    refuseConnections: probe(true),
    duplicate: probe('10%'),
    reorder: probe('10%'),
    linkCapacity: probe(1),
    maxMessageSize: probe('200B', { ...scripted({ value: 'v'.repeat(2000) }), ...LOSS }),
    limitRequests: probe(false),
    localhost: probe('shared'),
    splitReads: probe(false),
    maxInFlight: probe(2),
  }),
  ...under('disk', {
    latency: probe('2ms', {}, NO_STORE),
    fsync: probe('2ms', {}, LOG),
    copyOnWrite: probe(true, FULL_DISK, { ...FULL_DISK, ...LOG }),
    fileSystem: probe('ext4', {
      ...SNAPSHOTS,
      faults: [{ at: '550ms', crash: { nodes: 'n1', unsynced: 'lost', restartAfter: '9ms' } }],
    }),
    reorder: probe(true, { ...SNAPSHOTS, 'disk.latency': '2ms' }),
    maxRecords: probe(2, {}, LOG),
  }),
  ...under(W, {
    clients: probe(3),
    libraryClients: probe(1),
    grpcClients: probe(1),
    'cache.policy': probe('validate', cache('ttl')),
    'cache.ttl': probe('5ms', cache('ttl'), cache('invalidate'), cache('validate'), cache('none')),
    'cache.maxEntries': probe(1, cache('ttl'), cache('validate'), cache('none')),
    'cache.prefetch': probe('sequential', cache('ttl'), cache('validate'), cache('none')),
    'cache.prefetchDepth': probe(
      1,
      cache('ttl', 'sequential'),
      cache('ttl'),
      cache('none', 'sequential'),
    ),
    ratePerClient: probe('50/s'),
    thinkTime: pair(['10ms', '20ms'], { [`${W}.ratePerClient`]: undefined }),
    'keys.count': probe(9),
    'keys.distribution': probe('zipf'),
    'keys.preload': probe(true),
    'valueSize.min': probe('100B'),
    valueSize: probe('100B', {}, { ...ATOMIC, [`${W}.mix`]: { increment: '100%' } }),
    'valueSize.max': probe('200B', { [`${W}.valueSize.min`]: '100B' }),
    zones: probe(['b'], { ...ZONES, 'network.zoneLatency': '5ms' }),
    failover: probe('spread'),
    retryBudget: probe('1%', {}, LIBRARY, { [`${W}.retries`]: 0 }),
    ttl: probe('50ms', {}, { [`${W}.keys.preload`]: true, [`${W}.mix`]: { read: '100%' } }),
    stamp: probe('client', {}, ATOMIC, LIBRARY, { [`${W}.grpcClients`]: 2 }),
    timeout: probe('20ms', {}, LIBRARY),
    retries: probe(0, {}, LIBRARY),
    backoff: probe('20ms', {}, LIBRARY, { [`${W}.retries`]: 0 }),
    from: probe('50ms'),
    to: probe('350ms'),
    'operations.at': probe('190ms', scripted()),
    'operations.operation': probe('delete', scripted()),
    'operations.key': probe('other', scripted()),
    'operations.value': probe('c', scripted()),
    'operations.expected': probe('x', {
      ...ATOMIC,
      ...scripted({ operation: 'compareAndSet', expected: 'a' }),
    }),
    'operations.coordinator': pair(['n1', 'n3'], scripted()),
    'operations.quorum': probe(3, scripted()),
    'operations.ttl': probe('5ms', scripted()),
    'operations.basedOn': probe('read', scripted(), { ...scripted(), ...VECTOR }),
    // The id seeds the operation's ranges.
    'operations.id': probe('other', scripted({ at: '420ms..540ms' })),
    'operations.announce': probe(['a'], scripted()),
    'announcements.at': probe('20ms', scripted()),
    'announcements.lines': probe(['b'], scripted()),
    course: pair(['CREATE', 'DELETE'], { [W]: {}, faults: [] }),
  }),
};
