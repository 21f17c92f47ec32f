import { tombstone } from '../../../src/hash-table/data/record';
import { isAnswered } from '../../../src/history/operation-span';
import { ProductionCluster } from '../../support/production-cluster';

const NODES = [1, 2, 3];
const CLIENTS = 12;

/** Three nodes that handle 250 messages a second each. Their clients start after 5 s. */
function clusterAt(rate: number | 'closed loop', libraryClients = 0): ProductionCluster {
  return new ProductionCluster({
    nodes: NODES.length,
    cpu: { perMessage: '4ms' },
    workload: {
      clients: CLIENTS,
      libraryClients,
      ...(rate === 'closed loop'
        ? { thinkTime: '1ms' }
        : { ratePerClient: `${Math.ceil(rate / CLIENTS)}/s` }),
      keys: { count: 500, preload: true },
      mix: { read: '50%', put: '50%' },
      ...(libraryClients === 0 && { retries: 0 }),
    },
  }).wait(5);
}

/** Runs the cluster, and returns its successes per second and the reasons for its failures. */
function observe(cluster: ProductionCluster, seconds: number) {
  let successes = 0;
  const failures: string[] = [];
  cluster.application.kernel.subscribe({
    kinds: ['answered'],
    on: ({ data }) => {
      if (isAnswered(data)) successes++;
      else failures.push(data.reason);
    },
  });
  cluster.wait(seconds);
  return { rate: successes / seconds, failures: [...failures] };
}

describe.each([
  ['plain clients', 0],
  ['the client library', CLIENTS],
])('with %s', (_, libraryClients) => {
  test('a cluster at twice its capacity completes 80% of its peak, and rejects the rest', () => {
    const peak = observe(clusterAt('closed loop', libraryClients).wait(1), 5).rate;
    const { rate, failures } = observe(clusterAt(2 * peak, libraryClients).wait(10), 8);
    expect(rate).toBeGreaterThan(0.8 * peak);
    const rejections = failures.filter((reason) => reason === 'overloaded');
    expect(rejections.length).toBeGreaterThan(0.9 * failures.length);
  });

  test('no request fails from 5 s after a slowdown', () => {
    const cluster = clusterAt(48, libraryClients).wait(2);
    cluster.inject({ slow: { nodes: NODES }, factor: 4, for: 10_000 });
    expect(observe(cluster, 15).failures).toContain('overloaded');
    const { rate, failures } = observe(cluster, 8);
    expect(failures).toEqual([]);
    expect(rate).toBeGreaterThan(40);
  });
});

test.each([
  [[2], false],
  [[2, 3], true],
])('with the nodes %j saturated, an idle node limits its requests: %s', (nodes, isCongested) => {
  const cluster = clusterAt(36).inject({ slow: { nodes }, factor: 10 }).wait(3);
  expect(cluster.active(1)!.saturation).toMatchObject({ isSaturated: false, isCongested });
  cluster.inject({ crash: { nodes } }).wait(4);
  expect(cluster.active(1)!.saturation.isCongested).toBe(false);
});

test('requests that wait for slow disks and a dead node are not rejected', () => {
  const cluster = clusterAt(24);
  cluster.inject({ disk: { nodes: NODES }, slowSyncTicks: 400 }, { crash: { nodes: [3] } });
  const { rate, failures } = observe(cluster, 10);
  expect(failures).not.toContain('overloaded');
  expect(rate).toBeGreaterThan(12);
});

describe('a congested node', () => {
  function congestFirstNode() {
    const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
    const { saturation, store } = cluster.active(1)!;
    jest.spyOn(saturation, 'onRound').mockReturnValue();
    saturation.isCongested = true;
    const sent: unknown[] = [];
    cluster.application.kernel.subscribe({
      kinds: ['sent'],
      on: ({ data }) => sent.push(data?.kind),
    });
    const count = (kind: string) => sent.filter((each) => each === kind).length;
    const abandonPromises = (keys: number) =>
      cluster.await((done) => {
        for (let i = 0; i < keys; i++)
          store.store.promises!.add(
            `k${i}`,
            store.context.clock.stamp(),
            i === 0 ? done : jest.fn(),
          );
      });
    return { cluster, saturation, store, count, abandonPromises };
  }

  test('postpones the rounds that close promises, and resumes them gradually', () => {
    const { cluster, saturation, store, count, abandonPromises } = congestFirstNode();
    abandonPromises(50);
    cluster.wait(7);
    expect(count('keyPrepare')).toBe(0);
    saturation.isCongested = false;
    cluster.wait(1);
    expect(count('keyPrepare')).toBe(NODES.length * (1 + 2 + 3 + 4));
    cluster.wait(3);
    expect(store.store.promises!.size).toBe(0);
  });

  test('postpones anti-entropy and the resending of hints, but not forever', () => {
    const { cluster, store } = congestFirstNode();
    const sent = jest.spyOn(store.context.host, 'send');
    const kinds = () => new Set(sent.mock.calls.map(([, { kind }]) => kind));
    // Otherwise the node would answer the rounds that its peers start.
    jest.spyOn(store.repairs.antiEntropy!, 'onDigests').mockReturnValue();
    store.repairs.hints!.onMissed(2, 'k', tombstone(store.context.clock.stamp()));
    cluster.wait(29);
    for (const kind of ['copy', 'syncDigests']) expect(kinds()).not.toContain(kind);
    cluster.wait(12);
    for (const kind of ['copy', 'syncDigests']) expect(kinds()).toContain(kind);
  });

  test.each([
    [1_700, 1],
    [2_700, 2],
  ])('sends a write whose coordinator stalls for %i ms to %i nodes', (ticks, nodes) => {
    const { cluster, store, count } = congestFirstNode();
    const key = Array.from({ length: 50 }, (_, i) => `k${i}`).find(
      (each) => store.store.guard.replicasOf(each).join() === '2,3,1',
    )!;
    cluster.inject({ pause: { nodes: [2] }, for: ticks }).request(1, 'increment', key, '1');
    expect(count('keyCommand')).toBe(nodes);
  });

  test('does not repeat requests whose replies are merely late', () => {
    const { cluster, store, count } = congestFirstNode();
    const key = Array.from({ length: 20 }, (_, i) => `k${i}`).find(
      (each) => store.store.guard.replicasOf(each)[0] === 1,
    )!;
    cluster.inject({ pause: { nodes: [2, 3] }, for: 400 }).request(1, 'read', key);
    cluster.inject({ pause: { nodes: [2, 3] }, for: 800 }).request(1, 'increment', key, '1');
    expect([count('replicaRequest'), count('keyPrepare')]).toEqual([2, 3]);
  });
});
