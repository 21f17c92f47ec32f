/**
 * Generates the settings that a user might choose for the ring, for a search to add faults to.
 * `tests/support/random-scenarios.ts` tries extreme values instead, for which nothing is promised.
 */

import { oneOf, someOf } from '../../../src/search/generate/random-choice';
import { RandomRoot, type Stream } from '../../../src/simulation/random';

type Settings = Record<string, unknown>;

interface Store {
  readonly isProduction: boolean;
  readonly isAtomic: boolean;
  readonly replicas: number;
  readonly isLsm: boolean;
}

const SAFE_RING = { pending: 'slot', streamFrom: 'replaced', epochCheck: 'on' };
const DISKS = [{ fsync: '2ms' }, { latency: '1ms', fsync: '8ms' }, { copyOnWrite: true }];
const PLAIN_WRITES = ['put', 'update', 'delete'];
const ATOMIC_WRITES = [...PLAIN_WRITES, 'setIfAbsent', 'compareAndSet', 'increment'];
const COMMANDS = [...ATOMIC_WRITES, 'expire', 'persist', 'change', 'lock', 'script', 'transaction'];

/** Returns the contents of a scenario file, in which unset keys are undefined. */
export function randomSettings(seed: number): Settings {
  const root = new RandomRoot(String(seed));
  return new SettingsGenerator(root.stream('settings'), root.stream('throttle')).scenario();
}

class SettingsGenerator {
  constructor(
    private readonly draw: Stream,
    private readonly throttleDraw: Stream,
  ) {}

  scenario(): Settings {
    const isProduction = this.chance(65);
    const storage = this.storage(isProduction);
    const store = {
      isLsm: storage['kind'] === 'lsm',
      isProduction,
      isAtomic: this.chance(isProduction ? 80 : 25),
      replicas: this.pick(1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5),
    };
    const initial = store.replicas + this.pick(0, 0, 1, 1, 2, 2, 3, 4);
    const later = this.chance(20) ? this.pick([1], [1, 2]).map((i) => `n${initial + i}`) : [];
    const zones = initial >= 3 ? this.maybe(25, 2, 3, 3) : undefined;
    const seconds = this.pick(8, 12, 16);
    return {
      duration: `${seconds}s`,
      cluster: {
        nodes: initial + later.length,
        later: later.length > 0 ? later : undefined,
        zones,
        storage,
        ...(isProduction ? this.productionCluster(store) : this.plainCluster(store)),
      },
      network: { latency: this.latency(), zoneLatency: zones && this.maybe(70, '2ms', '15ms') },
      disk: storage['kind'] === 'memory' ? undefined : this.maybe(30, ...DISKS),
      workload: { from: '1s', to: `${seconds - 2}s`, ...this.load(store) },
      faults: later.map((node) => ({ at: `${this.draw.integer(2, seconds / 2)}s`, start: node })),
      // The search adds every other check that the settings guarantee.
      expect: isProduction ? ['goesQuiet'] : [],
    };
  }

  private productionCluster(store: Store): Settings {
    const clock = store.isAtomic ? undefined : this.maybe(40, 'vector');
    return {
      preset: 'production',
      ring: this.maybe(25, { tokens: 1 }, { tokens: 8 }, { pending: 'inflate' }),
      replication: {
        ...this.quorums(store),
        atomic: store.isAtomic,
        clock,
        timeout: this.maybe(15, '2s', '8s'),
        hints: this.maybe(10, 'none'),
        streamThroughput: this.throughput(),
      },
    };
  }

  private plainCluster(store: Store): Settings {
    const membership = this.pick('heartbeat', 'swim', 'lifeguard', 'phi');
    const hash = this.pick({}, { hash: 'murmur3', tokens: this.pick(1, 8, 32) });
    const kind = store.isLsm ? 'merkle' : this.pick('merkle', 'full');
    const repair = {
      readRepair: store.replicas > 1 ? this.maybe(60, 'async', 'blocking') : undefined,
      hints: this.maybe(40, {}),
      antiEntropy: store.replicas > 1 ? this.maybe(50, { kind }) : undefined,
    };
    const replication = {
      ...this.quorums(store),
      ...repair,
      timeout: this.maybe(30, '1s', '2s'),
      streamThroughput: this.throughput(),
    };
    if (store.isAtomic) {
      const atomic = { ...replication, atomic: true, clock: 'hybrid' };
      return { membership, ring: { ...hash, ...SAFE_RING }, replication: atomic };
    }
    return {
      membership,
      ring: { ...hash, ...this.pick<Settings>({ policy: 'auto' }, {}, SAFE_RING) },
      replication: { ...replication, clock: this.pick('wall', 'hybrid', 'hybrid', 'vector') },
    };
  }

  /** Has its own stream, so that a setting keeps its other choices. */
  private throughput(): string | undefined {
    return oneOf(this.throttleDraw, [undefined, undefined, undefined, '5kB', '100kB', '25MB']);
  }

  /** Atomic operations need majorities. */
  private quorums({ replicas, isAtomic, isProduction }: Store): Settings {
    const majority = Math.floor(replicas / 2) + 1;
    if (this.chance(70)) return { n: replicas, r: majority, w: majority };
    const w = this.draw.integer(isAtomic ? majority : 1, replicas);
    const least = isAtomic ? majority : isProduction ? replicas - w + 1 : 1;
    return { n: replicas, r: this.draw.integer(least, replicas), w };
  }

  private storage(isProduction: boolean): Settings {
    const kind = this.pick('log', 'lsm', isProduction ? 'log' : 'memory');
    if (kind === 'memory') return { kind };
    return {
      kind,
      fsync: this.maybe(40, 'always', 'batch'),
      snapshotEvery: this.maybe(50, 10, 40, 200),
    };
  }

  private latency(): unknown {
    const ms = this.pick(2, 3, 5, 10, 20);
    return this.pick<unknown>(
      '1ms',
      `${ms}ms`,
      { distribution: 'uniform', min: '1ms', max: `${2 * ms}ms` },
      { distribution: 'exponential', floor: '1ms', mean: `${ms}ms` },
      { distribution: 'tail', min: '1ms', max: `${ms}ms`, slow: `${5 * ms}ms`, slowShare: '2%' },
    );
  }

  private load({ isProduction, isAtomic }: Store): Settings {
    const clients = this.draw.integer(1, 6);
    const libraryClients = isProduction ? this.draw.integer(0, clients) : 0;
    const grpcClients = isProduction ? this.draw.integer(0, clients - libraryClients) : 0;
    const perSecond = Math.ceil(this.pick(5, 10, 20, 40) / clients);
    const keys = this.pick(1, 2, 5, 20, 100);
    const distribution = this.maybe(25, 'zipf');
    // In an outage, an open loop piles up more writes of a hot key than `linearizable` can order.
    const pace =
      this.chance(60) && distribution === undefined && clients * perSecond <= 2 * keys
        ? { ratePerClient: `${perSecond}/s` }
        : { thinkTime: `${Math.round(1000 / perSecond)}ms` };
    return {
      clients,
      ...(isProduction && { libraryClients, grpcClients }),
      ...pace,
      keys: { count: keys, distribution },
      mix: this.mix(!isAtomic ? PLAIN_WRITES : isProduction ? COMMANDS : ATOMIC_WRITES),
      retries: libraryClients < clients ? this.pick(0, 0, 2) : undefined,
    };
  }

  /** Gives a tenth of the operations to each of a few writes, and the rest to reads and puts. */
  private mix(writes: readonly string[]): Settings {
    const others = writes.filter((write) => write !== 'put');
    const chosen = someOf(this.draw, others, this.draw.integer(1, 6));
    const put = this.pick(10, 20, 30);
    return {
      read: `${100 - put - 10 * chosen.length}%`,
      put: `${put}%`,
      ...Object.fromEntries(chosen.map((write) => [write, '10%'])),
    };
  }

  private chance(percent: number): boolean {
    return this.draw.below(100) < percent;
  }

  private pick<T>(...choices: T[]): T {
    return oneOf(this.draw, choices);
  }

  /** Returns one of the choices, or undefined for the default. */
  private maybe<T extends unknown[]>(percent: number, ...choices: T): T[number] | undefined {
    return this.chance(percent) ? oneOf(this.draw, choices) : undefined;
  }
}
