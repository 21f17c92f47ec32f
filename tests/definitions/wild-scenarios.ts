/**
 * Generates small scenarios in which checks often fail: weak quorums, anomaly switches, faults that
 * never end, wiped disks, TTLs, ring changes, and every kind of client.
 */

import { type Document, isValid } from '../support/random-scenarios';
import { Choices } from './choices';

const FAMILIES = ['membership', 'quorums', 'vectors', 'production', 'atomic'] as const;
/** `production` is the preset without consensus, and `atomic` the preset with it. */
export type Family = (typeof FAMILIES)[number];

const ATTEMPTS_MAX = 100;

/** Returns a valid scenario file without checks. Consecutive seeds take the families in turn. */
export function wildScenario(seed: string, families: readonly Family[] = FAMILIES): Document {
  const choices = new Choices(seed, 'wild scenario');
  const family = families[Number(seed) % families.length]!;
  for (let i = 0; i < ATTEMPTS_MAX; i++) {
    const document = new WildScenario(choices, family).document();
    if (isValid(document)) return document;
  }
  throw new Error(`seed ${seed} generated no valid scenario of the family ${family}`);
}

class WildScenario {
  private readonly nodes: string[];
  /** A node that starts late, if any. */
  private readonly spare: string | undefined;
  private readonly hasPreset: boolean;
  /** The time in milliseconds until which faults and operations start. */
  private readonly busyUntil: number;

  constructor(
    private readonly random: Choices,
    private readonly family: Family,
  ) {
    this.nodes = Array.from({ length: random.between(3, 5) }, (_, i) => `n${i + 1}`);
    this.spare = random.chance(30) ? `n${this.nodes.length + 1}` : undefined;
    this.hasPreset = family === 'production' || family === 'atomic';
    this.busyUntil = 1000 * random.between(4, 8);
  }

  document(): Document {
    const { random, spare } = this;
    const hasStore = this.family !== 'membership';
    const faults = Array.from({ length: random.between(0, 4) }, () => ({
      at: this.time(500, this.busyUntil),
      ...this.fault(),
    }));
    return {
      tick: this.hasPreset ? '1ms' : '10ms',
      duration: `${this.busyUntil + random.pick([10, 1000, 8000, 20_000, 40_000])}ms`,
      cluster: {
        nodes: this.nodes.length + (spare === undefined ? 0 : 1),
        ...(spare !== undefined && { later: [spare] }),
        ...(this.hasPreset
          ? { preset: 'production', ring: { tokens: 4 } }
          : { membership: random.pick(['heartbeat', 'swim', 'lifeguard', 'phi']) }),
        ...(hasStore && this.store()),
      },
      network: {
        latency: { distribution: 'uniform', min: '10ms', max: this.time(10, 80) },
        ...random.maybe(25, { loss: random.pick(['2%', '20%']) }),
        ...random.maybe(15, { duplicate: '10%' }),
      },
      ...(hasStore && { workload: this.workload() }),
      faults: [
        ...(spare === undefined ? [] : [{ at: this.time(500, 2000), start: spare }]),
        ...faults,
        ...(hasStore ? this.ringChanges() : []),
      ],
    };
  }

  private store(): Document {
    const { random, family } = this;
    const n = random.pick([1, 2, 3, 3, 3]);
    const quorums = random.maybe(60, { n, r: random.between(1, n), w: random.between(1, n) });
    const storage = { kind: 'log', fsync: random.pick(['always', 'batch', 'never']) };
    if (family === 'atomic') return random.maybe(30, { storage });
    if (family === 'production')
      return { replication: { atomic: false, ...quorums }, ...random.maybe(30, { storage }) };
    const safeRing = { pending: 'slot', streamFrom: 'replaced', epochCheck: 'on' };
    const switches = [
      { ties: 'arrival' },
      { dedupe: false },
      { rebalance: false },
      { forgetUnheard: true, tombstoneGrace: '2s' },
      { hints: { countTowardW: true } },
    ];
    return {
      replication: {
        ...quorums,
        clock: family === 'vectors' ? 'vector' : random.pick(['wall', 'hybrid']),
        ...random.maybe(40, { readRepair: random.pick(['async', 'blocking']) }),
        ...random.maybe(40, { hints: {}, ...random.maybe(50, { quorum: 'sloppy' }) }),
        ...random.maybe(40, { antiEntropy: { kind: random.pick(['full', 'merkle']) } }),
        ...random.maybe(25, { tombstoneGrace: random.pick(['2s', '15s']) }),
        ...random.maybe(30, random.pick(switches)),
      },
      ring: random.pick(['auto', 'operator', safeRing, { hash: 'murmur3', tokens: 3 }]),
      ...random.maybe(20, { coordinator: random.pick(['client', 'server']) }),
      ...random.maybe(40, { storage }),
    };
  }

  private workload(): Document {
    const { random } = this;
    const plain = [
      { read: '50%', put: '50%' },
      { read: '40%', update: '20%', put: '20%', delete: '20%' },
    ];
    const atomic = [
      { read: '30%', delete: '10%', setIfAbsent: '20%', compareAndSet: '20%', increment: '20%' },
      { read: '30%', put: '20%', expire: '10%', persist: '10%', change: '20%', transaction: '10%' },
      { read: '10%', put: '10%', lock: '80%' },
    ];
    const cache = { policy: random.pick(['ttl', 'invalidate', 'validate']), ttl: '1s' };
    const clients = [{}, { libraryClients: 1 }, { grpcClients: 1 }, { libraryClients: 2, cache }];
    return {
      clients: random.between(2, 3),
      ...random.pick([{ thinkTime: '200ms' }, { ratePerClient: '4/s' }]),
      keys: random.between(1, 4),
      mix: random.pick<Document>(this.family === 'atomic' ? [...plain, ...atomic] : plain),
      from: '1s',
      to: this.time(3000, this.busyUntil),
      retries: random.pick([0, 1, 3]),
      ...random.maybe(25, { ttl: this.time(200, 6000) }),
      ...random.maybe(25, { stamp: 'client' }),
      ...(this.hasPreset && random.pick(clients)),
      operations: Array.from({ length: random.between(0, 4) }, (_, i) => this.operation(i + 1)),
    };
  }

  private operation(number: number): Document {
    const { random } = this;
    const operation = random.pick(['create', 'put', 'put', 'update', 'read', 'read', 'delete']);
    const isWrite = operation !== 'read' && operation !== 'delete';
    return {
      id: `op${number}`,
      at: this.time(1000, this.busyUntil),
      operation,
      key: random.pick(['k1', 'scripted']),
      ...(isWrite && { value: `${-number}`, ...random.maybe(20, { ttl: this.time(200, 6000) }) }),
      ...random.maybe(50, { coordinator: random.pick(this.nodes) }),
    };
  }

  private fault(): Document {
    const { random } = this;
    const one = random.pick(this.nodes);
    const other = random.pick(this.nodes);
    const nodes = random.chance(70) ? [one] : [...new Set([one, other])];
    const others = this.nodes.filter((node) => !nodes.includes(node));
    const length = this.time(10, random.pick([500, 3000, 12_000]));
    const ending = random.maybe(75, { for: length });
    const damage = random.pick([{ wipe: true }, { unsynced: random.pick(['lost', 'torn']) }]);
    return random.pick<Document>([
      { crash: { nodes } },
      { crash: { nodes, restartAfter: length } },
      { crash: { nodes: random.chance(25) ? this.nodes : nodes, restartAfter: length, ...damage } },
      { pause: { nodes, ...ending } },
      { partition: { groups: [nodes, others], ...random.maybe(25, { oneWay: true }), ...ending } },
      { link: { to: nodes, ...random.pick([{ loss: '60%' }, { latency: '700ms' }]), ...ending } },
      random.pick([
        { leave: one },
        { clock: { nodes, step: random.pick(['-2s', '300ms', '2s']) } },
        ...(this.hasPreset ? [{ stop: { nodes, restartAfter: length } }] : []),
      ]),
    ]);
  }

  private ringChanges(): Document[] {
    const { random, spare } = this;
    const at = () => this.time(2000, this.busyUntil);
    const replaces = random.maybe(30, { replaces: random.pick(this.nodes) });
    return [
      ...(spare === undefined ? [] : [{ at: at(), addOwner: { node: spare, ...replaces } }]),
      ...(random.chance(20) ? [{ at: at(), removeOwner: random.pick(this.nodes) }] : []),
    ];
  }

  /** Returns a whole number of ticks between two times in milliseconds. */
  private time(min: number, max: number): string {
    return `${10 * this.random.between(min / 10, max / 10)}ms`;
  }
}
