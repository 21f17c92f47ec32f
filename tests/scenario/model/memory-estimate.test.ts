import { requireMemory, requireResultMemory } from '../../../src/cli/process/memory-check';
import { cluster } from '../../../src/scenario/builder/cluster';
import { estimatedMemory } from '../../../src/scenario/model/memory-estimate';
import { scenarioOf } from '../../support/yaml-files';

const swim = (nodes: number) =>
  cluster({ nodes, start: 'converged', membership: { protocol: 'swim' } });
const MILLION = swim(1_000_000);
const heartbeat = (nodes: number) => cluster({ nodes });

test('memory grows quadratically with per-node views and linearly with a shared view', () => {
  const growth = (of: typeof swim) =>
    estimatedMemory(of(200_000)).total / estimatedMemory(of(100_000)).total;
  expect(growth(swim)).toBeLessThan(2.05);
  expect(growth(heartbeat)).toBeGreaterThan(3.9);
});

test('a comparison is refused if its results do not fit in the heap', () => {
  const memory = { all: 4e9, objects: 5e8 };
  expect(() => {
    requireResultMemory(100, 10_000, memory);
  }).not.toThrow();
  expect(() => {
    requireResultMemory(2, 1_000_000, memory);
  }).toThrow('--seeds: the results of 1000000 runs need a heap of about 4.0 GB, but');
});

test('a million converged SWIM nodes fit in 4 GB, but 20,000 heartbeat nodes do not', () => {
  const memory = { all: 4e9, objects: 4e9 };
  expect(() => {
    requireMemory(MILLION, { memory });
  }).not.toThrow();
  expect(() => {
    requireMemory(heartbeat(20_000), { memory });
  }).toThrow(/^nodes: 20000 nodes running heartbeat need about 18 GB; this machine has 4.0 GB$/);
});

test('suggests raising the Node.js heap limit if that is the only obstacle', () => {
  expect(() => {
    requireMemory(MILLION, { memory: { all: 4e9, objects: 5e8 } });
  }).toThrow(
    'nodes: 1000000 nodes running swim need about 0.98 GB, but the Node.js heap limit is 0.50 GB; use fewer, or set NODE_OPTIONS=--max-old-space-size=980',
  );
});

test("parallel runs share the machine's memory but have separate heaps", () => {
  const memory = { all: 4e9, objects: 1e9 };
  const run = (atOnce: number) => {
    requireMemory(MILLION, { concurrentRuns: atOnce, memory });
  };
  expect(() => {
    run(2);
  }).not.toThrow();
  expect(() => {
    run(3);
  }).toThrow(
    /^nodes: 1000000 nodes running swim need about 1\.5 GB per run; 3 parallel runs do not fit in memory \(this machine has 4\.0 GB\); use --jobs 2$/,
  );
});

/** Builds a scenario whose clients run `operations` operations on a million keys. */
function clients(operations: number) {
  const keys = { count: 1_000_000, distribution: 'uniform' } as const;
  const mix = { read: 0.5, update: 0.5, delete: 0 };
  const pace = { count: 1000, loop: 'open', intervalTicks: 10, timeoutTicks: 500 } as const;
  const time = { retries: 0, backoffTicks: 1, firstTick: 0, lastTick: operations / 100 - 1 };
  return cluster({
    nodes: 5,
    durationTicks: 100_000,
    store: true,
    workload: { announcements: [], operations: [], clients: { keys, mix, ...pace, ...time } },
    expect: [{ check: 'replicated' }],
  });
}

test('counts only the keys that clients are expected to use', () => {
  const [few, many] = [clients(10_000), clients(10_000_000)].map((each) => estimatedMemory(each));
  expect(few!.keys).toBeGreaterThan(9900);
  expect(few!.keys).toBeLessThanOrEqual(10_000);
  expect(many!.keys).toBeGreaterThan(999_900);
  expect(many!.objects - few!.objects).toBeGreaterThan(2e9);
});

test('blames the workload if its keys need too much memory', () => {
  const require = (objects: number) => () => {
    requireMemory(clients(1_000_000), { memory: { all: 16e9, objects } });
  };
  expect(require(2e9)).not.toThrow();
  expect(require(1e9)).toThrow(
    /^workload: keys: 632\d{3} workload keys need about 1\.5 GB, but the Node\.js heap limit is 1\.0 GB; use fewer, or set NODE_OPTIONS=--max-old-space-size=\d{4}$/,
  );
});

describe('values of 1 MB for 100,000 preloaded keys', () => {
  const require = (storage: string, mix: string, faults = '') => {
    const scenario = scenarioOf(`duration: 100s
cluster: { nodes: 5, replication: {}, storage: { kind: ${storage} } }
workload: { clients: 1, ratePerClient: 500/s, keys: { count: 100000, preload: true }, valueSize: 1MB, mix: { ${mix}: 100% } }
faults: [${faults}]`);
    return () => {
      requireMemory(scenario, { memory: { all: 8e9, objects: 4e9 } });
    };
  };

  test.each(['memory', 'log'])('fit in %s storage if they are only read', (storage) => {
    expect(require(storage, 'read')).not.toThrow();
  });

  test.each([
    ['memory', 'put', '', 38],
    ['lsm', 'read', '', 300],
    ['log', 'read', '{ at: 9s, crash: { nodes: n1, restartAfter: 1s } }', 63],
  ])('do not fit in %s storage with a mix of %s and faults [%s]', (storage, mix, faults, size) => {
    expect(require(storage, mix, faults)).toThrow(
      `workload: valueSize: 100000 workload keys with values of up to 1000000 bytes need about ${size} GB; this machine has 8.0 GB`,
    );
  });
});
