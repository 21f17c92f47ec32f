import { forked, type Peer } from '../../../src/node/cluster/identity';
import { numberFor } from '../../../src/node/cluster/node-numbers';
import { NodeSession } from '../../../src/node/cluster/session';
import { RandomRoot } from '../../../src/simulation/random';
import { ProductionCluster } from '../../support/production-cluster';

const FIRST = { nodes: [1] };
const OTHERS = { nodes: [2, 3] };

describe('--bootstrap-expect', () => {
  test.each(['1', '2', '3', '4', '5', '6'])(
    'forms one cluster in any start order (seed %s)',
    (seed) => {
      const draw = new RandomRoot(seed).stream('order');
      const sim = new ProductionCluster(
        { nodes: 3, network: { latency: '5ms', loss: '10%' } },
        seed,
      );
      for (const node of [1, 2, 3])
        sim.inject({ crash: { nodes: [node] }, restartAfter: draw.integer(1, 5000) });
      sim.wait(12);
      expect(sim.reported('created')).toEqual([1]);
      for (const node of [1, 2, 3]) {
        expect(sim.active(node)!.status()).toMatchObject({
          ring: { owners: ['n1', 'n2', 'n3'] },
          store: { isRebuilding: false },
        });
      }
    },
  );

  test('a wiped first node waits for its peers and then rejoins', () => {
    const sim = new ProductionCluster({ nodes: 3 }).wait(3);
    sim.request(1, 'put', 'k', 'v');
    sim.inject({ crash: OTHERS }, { crash: FIRST, wipe: true, restartAfter: 1 }).wait(10);
    expect(sim.log.at(-1)!.text).toBe('waiting for n2:7000, n3:7000 before creating a cluster');
    sim.inject({ start: OTHERS }).wait(20);
    expect(sim.reported('created')).toEqual([1]);
    expect(sim.active(1)!.status().store).toMatchObject({ keys: 1, isRebuilding: false });
  });

  test('nodes that lose power before their first write has been synced have lost nothing', () => {
    const sim = new ProductionCluster({ nodes: 4, later: ['n4'], disk: { latency: '200ms' } });
    const running = new Set([2, 3]);
    for (; running.size > 0; sim.wait(0.01)) {
      const nodes = [...running].filter((node) => sim.active(node) !== undefined);
      for (const node of nodes) running.delete(node);
      if (nodes.length > 0) sim.inject({ crash: { nodes }, unsynced: 'lost', restartAfter: 10 });
    }
    expect(sim.wait(3).active(2)!.status().store).toMatchObject({ isRebuilding: false });
    sim.inject({ start: { nodes: [4] } }).wait(10);
    expect(sim.active(1)!.status().ring!.owners).toHaveLength(4);
  });

  test('two wiped nodes do not create a cluster while the third is down', () => {
    const sim = new ProductionCluster({ nodes: 3 }).wait(3);
    sim
      .inject({ crash: { nodes: [3] } }, { crash: { nodes: [1, 2] }, wipe: true, restartAfter: 1 })
      .wait(10);
    expect([sim.active(1), sim.active(2)]).toEqual([undefined, undefined]);
  });
});

describe('a wiped first node without --join', () => {
  function grown(): ProductionCluster {
    const sim = new ProductionCluster({ nodes: 3, later: ['n2', 'n3'] })
      .inject({ start: OTHERS })
      .wait(10);
    expect(sim.active(3)!.status().ring!.owners).toHaveLength(3);
    sim.request(1, 'put', 'old', 'v');
    return sim;
  }
  const wipedAlone = () =>
    grown().inject({ crash: OTHERS }, { crash: FIRST, wipe: true, restartAfter: 1 }).wait(3);

  test('rejoins if its peers are up', () => {
    const sim = grown().inject({ crash: FIRST, wipe: true, restartAfter: 5000 }).wait(25);
    expect(sim.reported('created')).toEqual([1]);
    expect(sim.request(1, 'read', 'old')).toBe('v');
  });

  test('discards its new cluster if that cluster is still empty', () => {
    const sim = wipedAlone().inject({ start: OTHERS }).wait(20);
    expect(sim.reported('reset')).toEqual([1]);
    expect(sim.request(1, 'read', 'old')).toBe('v');
  });

  test('stops if it has accepted writes, and stays stopped after a restart', () => {
    const sim = wipedAlone();
    sim.request(1, 'put', 'new', 'v');
    sim.inject({ start: { nodes: [2] } }).wait(2);
    expect(sim.log.at(-1)!.text).toContain('belongs to the cluster of n2:7000');
    sim.inject({ crash: OTHERS }, { start: FIRST }).wait(2);
    expect(sim.reported('halted')).toEqual([1, 1]);
  });

  test('once established, ignores one stray node but stops for a majority of its old cluster', () => {
    const sim = wipedAlone();
    sim.request(1, 'put', 'new', 'v');
    sim.inject({ crash: FIRST, restartAfter: 1 }, { start: { nodes: [2] } }).wait(10);
    expect(sim.request(1, 'read', 'new')).toBe('v');
    sim.inject({ start: OTHERS }).wait(2);
    expect(sim.reported('halted')).toEqual([1]);
  });

  test('keeps its new cluster after a fork', () => {
    const sim = wipedAlone().inject({ crash: FIRST, restartAfter: 10 });
    sim.directory(1).save(forked(sim.directory(1).identity!, 'drill'));
    expect(sim.inject({ start: OTHERS }).wait(5).request(1, 'read', 'old')).toBe('no such key');
  });

  test('keeps its new cluster once a second node has joined', () => {
    const sim = wipedAlone()
      .inject({ start: { nodes: [2] }, wipe: true })
      .wait(8);
    sim.inject({ start: OTHERS }).wait(10);
    expect(sim.request(1, 'put', 'new', 'v')).toBe('v');
    expect([...sim.reported('halted'), ...sim.reported('reset')]).toEqual([]);
  });
});

describe.each([undefined, 3])('a peer with the protocol revision %s', (protocol) => {
  const REFUSAL = /n3 runs a release before 0\.13; upgrade .* or stop all nodes/;
  const OLD = { nodes: [3] };

  function downgrade(): void {
    const profile = Reflect.get(NodeSession.prototype, 'profile');
    jest.spyOn(NodeSession.prototype, 'profile').mockImplementation(function (
      this: NodeSession,
      id,
    ) {
      return { ...profile.call(this, id), ...(this.options.id === 'n3' && { protocol }) };
    });
  }

  afterEach(() => jest.restoreAllMocks());

  test('is refused by the members, until it is upgraded', () => {
    const sim = new ProductionCluster({ nodes: 3 }).wait(3);
    const isConnected = () => sim.active(1)!.identityStore.peers.isConnected(3);
    downgrade();
    sim.inject({ crash: OLD, restartAfter: 10 }).wait(5);
    expect([isConnected(), sim.request(1, 'put', 'k', 'v')]).toEqual([false, 'v']);
    expect(JSON.stringify(sim.eventsOf('peerFailed'))).toMatch(REFUSAL);
    jest.restoreAllMocks();
    sim.inject({ crash: OLD, restartAfter: 10 }).wait(10);
    expect([isConnected(), sim.request(3, 'read', 'k')]).toEqual([true, 'v']);
  });

  test('keeps a cluster from being created', () => {
    downgrade();
    const sim = new ProductionCluster({ nodes: 3 }).wait(10);
    expect(sim.reported('created')).toEqual([]);
    expect(JSON.stringify(sim.eventsOf('peerFailed'))).toMatch(REFUSAL);
  });
});

describe('node numbers', () => {
  const peer: Peer = { number: 1, id: 'node1', host: 'h', port: 1, boot: 1 };

  test('differ for ids that join concurrently', () => {
    const ids = ['node1', 'kv-0', 'alpha', 'eu-1', 'us-1', 'db.example.com'];
    expect(new Set(ids.map((id) => numberFor(id, []))).size).toBe(ids.length);
  });

  test.each(['n1', 'alpha'])('avoid the number of %s if it is taken', (id) => {
    const number = numberFor(id, []);
    expect(numberFor(id, [{ ...peer, number }])).not.toBe(number);
  });
});
