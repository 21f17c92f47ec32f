// Tests of the built-in ring, to copy and adapt. Each acts, waits for the effect, and looks inside
// a node. Time is virtual, so a long `duration` costs nothing.
require('ringsim/jest');
const { cluster, simulation } = require('ringsim');

// The first two groups of tests also pass with a correct store of your own, if it is `transparent`.
const store = undefined;

/** Starts a cluster and waits until it has formed. Returns the simulation, and then its nodes. */
function start(seed, options) {
  const scenario = cluster({ duration: '10min', replication: store && {}, ...options }, { store });
  const sim = simulation(scenario, { seed }).settle();
  return [sim, ...Array.from({ length: options.nodes }, (_, i) => sim.node(`n${i + 1}`))];
}

// Each test runs once for each seed. Raise the number to try more timings.
const each = test.seeds(1);

describe('membership', () => {
  each('a new node joins, and everyone learns of it', ({ seed }) => {
    const [sim, n1, , n3] = start(seed, { nodes: 3, later: ['n3'] });
    expect(n1.view().n3).toBeUndefined();

    sim.start('n3');
    sim.settle();

    expect(n1.view().n3.state).toBe('alive');
    expect(Object.keys(n3.view())).toEqual(['n1', 'n2', 'n3']);
  });

  each('a crashed node is suspected, and then removed', ({ seed }) => {
    const [sim, n1] = start(seed, { nodes: 3 });

    sim.crash('n3');
    sim.runUntil(() => n1.view().n3.state === 'suspected');
    sim.settle();

    expect(sim).toHaveRemoved('n3', { by: 'all' });
    expect(sim).not.toHaveFalseRemovals();
  });

  each('a suspected node refutes the suspicion', ({ seed }) => {
    const [sim, n1] = start(seed, { nodes: 3, membership: 'lifeguard' });
    const { incarnation } = n1.view().n3;

    sim.pause('n3');
    sim.runUntil(() => n1.view().n3.state === 'suspected');
    sim.resume('n3');
    sim.settle();

    expect(n1.view().n3.incarnation).toBeGreaterThan(incarnation);
    expect(sim).not.toHaveRemoved('n3');
  });
});

describe('reads and writes', () => {
  each('a key is stored on its three replicas, and nowhere else', ({ seed }) => {
    const [sim, ...nodes] = start(seed, { nodes: 5, replication: { n: 3 } });

    sim.result(nodes[0].put('pear', 'green'));
    sim.settle();

    const holders = nodes.filter((node) => node.stored('pear')).map(({ name }) => name);
    expect(holders).toEqual(sim.replicasOf('pear').sort());
  });

  each('a key is created, updated, read and deleted while a replica is down', ({ seed }) => {
    const [sim, n1, n2] = start(seed, { nodes: 3, replication: { n: 3, r: 2, w: 2 } });
    sim.crash('n3');

    expect(sim.result(n1.create('pear', 'green')).outcome).toBe('ok');
    expect(sim.result(n2.update('pear', 'yellow')).outcome).toBe('ok');
    expect(sim.result(n1.read('pear')).value).toBe('yellow');
    expect(sim.result(n1.delete('pear')).outcome).toBe('ok');
    expect(sim.result(n2.read('pear')).reason).toBe('no such key');
  });

  each('only the majority side of a partition accepts writes', ({ seed }) => {
    const [sim, n1, , n3] = start(seed, { nodes: 3, replication: {} });

    const partition = sim.partition([['n1', 'n2'], ['n3']]);
    expect(sim.result(n1.put('pear', 'green')).outcome).toBe('ok');
    expect(sim.result(n3.put('plum', 'blue')).reason).toBe('no quorum');

    sim.heal(partition);
    expect(sim.result(n3.read('pear')).value).toBe('green');
  });
});

describe('repair', () => {
  each('a read repairs the replica that lacks the value', ({ seed }) => {
    const [sim, , , n3] = start(seed, { nodes: 3, replication: { readRepair: 'blocking' } });
    sim.inject({ plant: { nodes: ['n1', 'n2'], key: 'pear', value: 'green' } });
    // The read then has to use the replies of n2 and n3.
    sim.inject({ link: { from: 'n3', to: 'n1', operations: ['read'], cut: true } });

    expect(sim.result(n3.read('pear')).value).toBe('green');

    expect(n3.stored('pear').value).toBe('green');
  });

  each('a replica that missed a write gets it from a hint', ({ seed }) => {
    const [sim, n1, , n3] = start(seed, { nodes: 3, replication: { hints: {} } });
    // After a crash, n3 would also get the key from re-replication.
    const partition = sim.partition([['n1', 'n2'], ['n3']]);
    sim.result(n1.put('pear', 'green'));
    sim.runUntil(() => sim.events.where({ kind: 'hinted', home: 'n3' }));

    sim.heal(partition);
    sim.settle();

    expect(n3.stored('pear').value).toBe('green');
    expect(sim.events.where({ kind: 'hintDelivered', home: 'n3' })).not.toHaveLength(0);
  });

  each('anti-entropy copies a key that nobody reads', ({ seed }) => {
    const [sim, , n2, n3] = start(seed, {
      nodes: 3,
      replication: { antiEntropy: { every: '1h' } },
    });
    sim.inject({ plant: { nodes: ['n1'], key: 'pear', value: 'green' } });

    sim.inject({ repair: 'n1' });
    sim.settle();

    expect([n2.stored('pear').value, n3.stored('pear').value]).toEqual(['green', 'green']);
  });

  each('a tombstone keeps an outdated replica from reviving a key', ({ seed }) => {
    const [sim, n1, , n3] = start(seed, {
      nodes: 3,
      replication: { antiEntropy: { every: '1h' } },
    });
    sim.result(n1.put('pear', 'green', { quorum: 3 }));
    sim.inject({ plant: { nodes: ['n1', 'n2'], key: 'pear', tombstone: true } });

    sim.inject({ repair: 'n3' });
    sim.settle();

    expect(n3.stored('pear').deleted).toBe(true);
    expect(sim.result(n3.read('pear')).reason).toBe('no such key');
  });
});

describe('ring changes', () => {
  each('a new owner receives exactly the keys that it now replicates', ({ seed }) => {
    const [sim, n1, , , n4] = start(seed, { nodes: 4, later: ['n4'], replication: {} });
    const keys = Array.from({ length: 20 }, (_, i) => `key${i}`);
    for (const key of keys) sim.result(n1.put(key, 'value'));

    sim.start('n4');
    sim.inject({ addOwner: 'n4' });
    sim.settle();

    const owned = keys.filter((key) => n1.replicasOf(key).includes('n4'));
    expect(owned).not.toHaveLength(0);
    expect(Object.keys(n4.stored()).sort()).toEqual(owned.sort());
  });

  each('the production node keeps a counter through a rolling restart', ({ seed }) => {
    const [sim, n1, , n3] = start(seed, { nodes: 3, preset: 'production' });
    expect(sim.result(n1.increment('visits')).value).toBe('1');

    sim.rollingRestart();
    sim.settle();

    expect(sim.result(n3.increment('visits')).value).toBe('2');
  });
});
