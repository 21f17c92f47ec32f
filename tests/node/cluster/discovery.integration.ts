/** `--join` with DNS names and port ranges, in the simulator. */

import type { Discovery } from '../../../src/application/simulated-server/deployment';
import type { Address } from '../../../src/host/base/address';
import type { JoinTarget } from '../../../src/node/cluster/cluster-host';
import { addressOf } from '../../../src/host/base/contact';
import { SeedList, seedsOf } from '../../../src/node/cluster/seeds';
import { RandomRoot } from '../../../src/simulation/random';
import { ProductionCluster } from '../../support/production-cluster';
import { trialSeeds } from '../../support/trials';

const NAME: JoinTarget = { host: 'kv', port: 7000, isName: true };
const only = (...nodes: Address[]) => ({ nodes });

/** Each node resolves the name to its entry in `views`, which a test may change. */
function byName(views: Record<Address, Address[]>, join = [NAME]): Discovery {
  return {
    flags: () => ({ join, bootstrapExpect: 3 }),
    lookup: (node, name) => (name === 'kv' ? (views[node] ?? []).map((each) => `n${each}`) : []),
  };
}

function sameView(nodes: Address[], view = nodes): Record<Address, Address[]> {
  return Object.fromEntries(nodes.map((node) => [node, view]));
}

const ownersOf = (sim: ProductionCluster, node: Address) => sim.active(node)?.status().ring!.owners;
const lastMessageOf = (sim: ProductionCluster, node: Address) =>
  sim.log.findLast((event) => event.node === node)!.text;

describe('a DNS name', () => {
  test('is resolved again until it lists enough nodes', () => {
    const views: Record<Address, Address[]> = {};
    const sim = new ProductionCluster({ nodes: 3 }, '1', byName(views)).wait(2);
    expect(lastMessageOf(sim, 1)).toBe('waiting for kv:7000 before creating a cluster');
    Object.assign(views, sameView([1, 2, 3], [3]));
    expect(sim.wait(6).reported('created')).toEqual([]);
    Object.assign(views, sameView([1, 2, 3]));
    expect(sim.wait(6).reported('created')).toEqual([1]);
    expect(ownersOf(sim, 3)).toEqual(['n1', 'n2', 'n3']);
  });

  test('blocks the creation of a cluster while it lists a silent address', () => {
    const views = sameView([1, 2, 3], [1, 2, 3, 4]);
    const sim = new ProductionCluster({ nodes: 4, later: ['n4'] }, '1', byName(views)).wait(12);
    expect(lastMessageOf(sim, 1)).toBe('waiting for n4:7000 before creating a cluster');
    Object.assign(views, sameView([1, 2, 3]));
    expect(sim.wait(6).reported('created')).toEqual([1]);
  });

  test('with overlapping partial answers creates no cluster until the creators meet', () => {
    const views = { 1: [1, 3, 4], 2: [2, 4, 5], 3: [1, 3], 4: [4], 5: [2, 5] };
    const sim = new ProductionCluster({ nodes: 5, later: ['n1', 'n2'] }, '1', byName(views));
    sim.wait(1).inject({ link: { cut: true }, from: only(3, 5), for: 1000 });
    sim.inject({ start: only(1, 2) }).wait(4);
    expect(sim.reported('created')).toEqual([]);
    expect(lastMessageOf(sim, 1)).toContain('waiting for n2 (seen earlier, or by other nodes)');
    Object.assign(views, sameView([1, 2, 3, 4, 5]));
    expect(sim.wait(6).reported('created')).toEqual([1]);
  });

  test.each(trialSeeds(150))(
    'with random answers and loss creates one cluster (seed %s)',
    (seed) => {
      const draw = new RandomRoot(seed).stream('dns');
      const nodes = [1, 2, 3, 4, 5];
      const views = sameView(nodes);
      const network = { latency: '1ms..200ms', loss: '10%' } as const;
      const sim = new ProductionCluster({ nodes: 5, network }, seed, byName(views));
      for (const node of nodes) {
        views[node] = nodes.filter((each) => each === node || draw.integer(0, 2) === 0);
        sim.inject({ crash: only(node), restartAfter: draw.integer(1, 1500) });
      }
      sim.wait(4);
      Object.assign(views, sameView(nodes));
      const clusters = () => nodes.map((node) => sim.directory(node).identity?.cluster);
      for (let i = 0; i < 30 && clusters().includes(undefined); i++) sim.wait(1);
      expect(sim.reported('created')).toHaveLength(1);
      expect([...new Set(clusters())]).toEqual([expect.any(String)]);
    },
  );

  test('does not let wiped nodes create a cluster while it lists only them', () => {
    const views = sameView([1, 2, 3]);
    const sim = new ProductionCluster({ nodes: 3 }, '1', byName(views)).wait(2);
    sim.request(1, 'put', 'k', 'v');
    Object.assign(views, sameView([1, 2]));
    sim.inject({ crash: only(3) }, { crash: only(1, 2), wipe: true, restartAfter: 1 }).wait(12);
    expect(lastMessageOf(sim, 1)).toContain('found 2 of 3 expected nodes');
    sim.inject({ start: only(3) }).wait(20);
    expect(sim.reported('created')).toEqual([1]);
    expect(sim.request(1, 'read', 'k')).toBe('v');
  });
});

describe('two groups of founders that DNS keeps apart', () => {
  function apart(join?: JoinTarget[]) {
    const views = { ...sameView([1, 2, 3]), ...sameView([4, 5, 6]) };
    const sim = new ProductionCluster({ nodes: 7, later: ['n7'] }, '1', byName(views, join));
    return { sim: sim.wait(2), views };
  }

  test('are both reported once DNS lists all nodes, and a new node joins neither', () => {
    const { sim, views } = apart();
    expect(sim.reported('created').sort()).toEqual([1, 4]);
    Object.assign(views, sameView([1, 2, 3, 4, 5, 6, 7]));
    sim.inject({ start: only(7) }).wait(10);
    expect(sim.active(1)!.foreignNodes().sort()).toEqual(['n4:7000', 'n5:7000', 'n6:7000']);
    expect(sim.active(6)!.foreignNodes()).toHaveLength(3);
    expect(lastMessageOf(sim, 7)).toContain('belong to different clusters');

    sim.inject({ crash: only(4, 5, 6) }).wait(21);
    expect(sim.active(1)!.foreignNodes()).toEqual([]);
    expect(ownersOf(sim, 7)).toEqual(['n1', 'n2', 'n3', 'n7']);
  });

  test('create one cluster if --join also names a founder', () => {
    const { sim } = apart([NAME, { host: 'n1', port: 7000 }]);
    expect(sim.wait(8).reported('created')).toEqual([1]);
  });
});

describe('a port range', () => {
  const join = [1, 2, 3, 4].map((node) => ({ host: `n${node}`, port: 6998, lastPort: 7003 }));
  const start = (...later: `n${number}`[]) =>
    new ProductionCluster({ nodes: 4, later }, '1', byName({}, join));

  test('may have unused ports, and finds nodes that start later or change their port', () => {
    const sim = start('n1').wait(9);
    expect(sim.reported('created')).toEqual([]);
    sim
      .wait(3)
      .inject({ start: only(1) })
      .wait(10);
    expect(sim.reported('created')).toEqual([2]);
    expect(ownersOf(sim, 1)).toHaveLength(4);
    const all = only(1, 2, 3, 4);
    sim.inject({ changeAddress: all }, { crash: all, restartAfter: 1 }).wait(8);
    expect(sim.request(1, 'put', 'k', 'v')).toBe('v');
  });

  test('does not count the port of a founder that was seen and then stopped as unused', () => {
    const sim = start()
      .wait(2)
      .inject({ crash: only(1) })
      .wait(15);
    expect(lastMessageOf(sim, 2)).toContain('waiting for n1 (seen earlier');
    expect(
      sim
        .inject({ start: only(1) })
        .wait(12)
        .reported('created'),
    ).toEqual([1]);
  });
});

describe('seeds', () => {
  test.each([
    [[], 'kv:7000'],
    [['::1', '127.0.0.1', '127.0.0.1'], 'kv:7000'],
    [['127.0.0.3', '::1', '127.0.0.2'], '127.0.0.2:7000 127.0.0.3:7000'],
    [['fd00::1', 'fd00::2'], 'fd00::1:7000 fd00::2:7000'],
  ])('of a name that resolves to %j are %s', (answer, expected) => {
    expect(seedsOf(NAME, answer).map(addressOf).join(' ')).toBe(expected);
  });

  test('are bounded, and a slow lookup is not repeated', () => {
    const resolve = jest.fn();
    const list = new SeedList({ resolve, monotonicNow: () => 0 }, [{ ...NAME, lastPort: 7127 }]);
    for (let round = 0; round < 100; round++) list.onRound();
    expect(resolve).toHaveBeenCalledTimes(1);
    const answer = Array.from({ length: 9 }, (_, i) => `127.0.0.${i + 1}`);
    expect([list.onResolved('kv', answer.slice(1)), list.all.length]).toEqual([true, 1024]);
    expect([list.onResolved('kv', answer), list.all.length]).toEqual([false, 128]);
  });
});
