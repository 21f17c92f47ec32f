import { requireMemory } from '../../../src/cli/process/memory-check';
import { cluster } from '../../../src/scenario/builder/cluster';
import { estimatedMemory } from '../../../src/scenario/model/memory-estimate';

const swim = (nodes: number) =>
  cluster({ nodes, start: 'converged', membership: { protocol: 'swim' } });
const heartbeat = (nodes: number) => cluster({ nodes });

test('a view of all members in each node takes the square, one that is shared does not', () => {
  const growth = (of: typeof swim) =>
    estimatedMemory(of(200_000)).total / estimatedMemory(of(100_000)).total;
  expect(growth(swim)).toBeLessThan(2.05);
  expect(growth(heartbeat)).toBeGreaterThan(3.9);
});

test('a million converged nodes fit 4 GB, 20,000 with a table each do not', () => {
  const memory = { all: 4e9, objects: 4e9 };
  expect(() => {
    requireMemory(swim(1_000_000), 1, memory);
  }).not.toThrow();
  expect(() => {
    requireMemory(heartbeat(20_000), 1, memory);
  }).toThrow(/^nodes: 20000 nodes of heartbeat take about 18 GB; this machine has 4.0 GB$/);
});

test('where only the limit of Node.js is in the way, it is said how to raise it', () => {
  expect(() => {
    requireMemory(swim(1_000_000), 1, { all: 4e9, objects: 5e8 });
  }).toThrow(
    'more than Node.js takes here (0.50 GB): NODE_OPTIONS=--max-old-space-size=980 lets it',
  );
});

test('runs that go on at once need it all at once, each with objects of its own', () => {
  const memory = { all: 4e9, objects: 1e9 };
  const run = (atOnce: number) => {
    requireMemory(swim(1_000_000), atOnce, memory);
  };
  expect(() => {
    run(2);
  }).not.toThrow();
  expect(() => {
    run(3);
  }).toThrow(
    /^nodes: 1000000 nodes of swim take about 1\.5 GB, and 3 such runs go on at once; this machine has 4\.0 GB: --workers 2 fits$/,
  );
});

/** Clients that choose among a million keys, so often in all. */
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

test('keys count as far as clients choose them', () => {
  const [few, many] = [clients(10_000), clients(10_000_000)].map(estimatedMemory);
  expect(few!.keys).toBeGreaterThan(9900);
  expect(few!.keys).toBeLessThanOrEqual(10_000);
  expect(many!.keys).toBeGreaterThan(999_900);
  expect(many!.objects - few!.objects).toBeGreaterThan(2e9);
});

test('too many keys are refused by what there are too many of', () => {
  const require = (objects: number) => () => {
    requireMemory(clients(1_000_000), 1, { all: 16e9, objects });
  };
  expect(require(2e9)).not.toThrow();
  expect(require(1e9)).toThrow(
    /^workload: keys: 632\d{3} keys that clients choose take about 1\.5 GB, more than Node\.js takes here \(1\.0 GB\): NODE_OPTIONS=--max-old-space-size=\d{4} lets it$/,
  );
});
